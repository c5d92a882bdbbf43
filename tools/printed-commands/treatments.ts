// tools/printed-commands/treatments.ts: what executes each kind of command that etcdsim prints, or why nothing can.
// treatments.test.ts demands an entry for each kind that kinds.ts finds in the sources.
import {EXIT_OK, EXIT_VIOLATION} from '../../cli/exit-code.ts';

export interface Executed {
  /** What prints the command: a line for the shell, or another printed command. Several kinds share one. */
  readonly report: string | Executed;
  /** The first command in that output whose arguments match is taken. */
  readonly like: RegExp;
  /** What the user adds or fills in, and what makes a long command short. */
  readonly complete?: (command: string) => string;
  readonly exitCode: number;
  readonly prints: RegExp;
}

export type Treatment = Executed | {readonly executedBy: string} | {readonly reason: string};

const adding = (words: string) => (command: string) => `${command} ${words}`;
const filling = (word: string, value: string) => (command: string) => command.replace(word, () => value);

// The folder has plan.json, which fails with every seed. Folders of output have a space in their name, which commands must quote.
const RUN = "etcdsim run --plan plan.json --seed 1 --out 'one run'; cat 'one run'/*/*.html";
const SEEDS = "etcdsim run --plan plan.json --seeds 1..2 --out 'two runs'; cat 'two runs'/*.html";
const CAMPAIGN = "etcdsim campaign healthy --members 1 --for 100ms --release 3.5 --seeds 1..1 --out 'a night'";
const NIGHT = `${CAMPAIGN}; etcdsim campaign merge 'a night' --out merged; cat 'a night'/index.html merged/index.html`;
const UPGRADE = `etcdsim upgrade --from 3.5.16 --to 3.6.4 --members 2 --cluster-history promoted-learner --use plain --was none --steps --out change.html; cat change-problem-1.html`;
const ONE_CLUSTER = '--members 1 --cluster-history fresh --use plain --was none';
const INIT = 'etcdsim init --yaml';
const NEW = "etcdsim new 'my case' --yaml";

const FAILS_AGAIN = {exitCode: EXIT_VIOLATION, prints: /never received the deletion of a/};
const REPLAYS = {exitCode: EXIT_VIOLATION, prints: /as recorded/};
const SERVES = {exitCode: EXIT_OK, prints: /for reading/};

const EXPLAIN_CASE: Executed = {
  report: "etcdsim run 18667 --release 3.5.16 --no-explain --out 'a case'",
  like: /^explain /,
  exitCode: EXIT_VIOLATION,
  prints: /#18667/,
};
const EXPLAIN_SERVED: Executed = {
  report: "etcdsim serve --members 1 --out 'a service' -- false",
  like: /^explain /,
  exitCode: EXIT_VIOLATION,
  prints: /Your program failed/,
};
const FIND_BUG: Executed = {
  report: 'etcdsim known-bugs show 18667',
  like: /^known-bugs find/,
  complete: adding('--json'),
  exitCode: EXIT_VIOLATION,
  prints: /"verdict":"violation"/,
};

/** These need only the clone. */
export const ON_MODEL: Readonly<Record<string, Executed>> = {
  'reports/reproduce.ts: run --seed': {report: RUN, like: /^run /, complete: adding('--no-explain'), ...FAILS_AGAIN},
  'reports/reproduce.ts: replay': {report: RUN, like: /^replay /, ...REPLAYS},
  'reports/reproduce.ts: serve --at': {report: RUN, like: /^serve /, complete: adding('1s -- true'), ...SERVES},
  'reports/reproduce.ts: replayLine --trace': {report: RUN, like: /--trace$/, ...REPLAYS},
  'cli/records/record-command.ts: run --seed': {
    report: `etcdsim run --plan plan.json --seed 1 --no-explain --out kept; etcdsim run kept/*/run.json --as-case | tee plan.yaml`,
    like: /^run FILE/,
    complete: filling('FILE', 'plan.yaml --no-explain'),
    ...FAILS_AGAIN,
  },
  'cli/run/run-seeds.ts: run --guided': {
    report: SEEDS,
    like: /--seeds/,
    complete: adding('--no-explain'),
    ...FAILS_AGAIN,
  },
  'cli/campaign/campaign-command.ts: the same command': {
    report: NIGHT,
    like: /^campaign healthy/,
    exitCode: EXIT_OK,
    prints: /PASSED {2}1 run/,
  },
  'cli/campaign/campaign-merge.ts: the same command': {
    report: NIGHT,
    like: /^campaign merge/,
    exitCode: EXIT_OK,
    prints: /PASSED {2}1 run/,
  },
  'cli/run/print-run.ts: explain': EXPLAIN_CASE,
  'explain/explain-case.ts: run': {
    report: EXPLAIN_CASE,
    like: /small\.case/,
    complete: adding('--no-explain'),
    exitCode: EXIT_VIOLATION,
    prints: /violation/,
  },
  'cli/serve/serve-output.ts: explain': EXPLAIN_SERVED,
  'explain/explain-served-program.ts: serveLine': {
    report: EXPLAIN_SERVED,
    like: /^serve /,
    complete: adding('-- true'),
    ...SERVES,
  },
  'cli/campaign/init-command.ts: run': {report: INIT, like: /^run /, exitCode: EXIT_OK, prints: /seed 1: ok/},
  'cli/campaign/init-command.ts: init --ci': {
    report: INIT,
    like: /^init /,
    exitCode: EXIT_OK,
    prints: /created .*nightly/,
  },
  'cli/case/new-command.ts: run': {report: NEW, like: /^run /, exitCode: EXIT_OK, prints: /seed 1: ok/},
  'cli/case/new-command.ts: bisect': {
    report: NEW,
    like: /^bisect /,
    complete: adding('--releases 3.5.16'),
    exitCode: EXIT_OK,
    prints: /passes +3\.5\.16/,
  },
  'cli/known-bugs/known-bugs-report.ts: bisect': {
    report: 'etcdsim known-bugs show 18267',
    like: /^bisect /,
    complete: adding('--releases 3.5.16'),
    exitCode: EXIT_OK,
    prints: /fails +3\.5\.16/,
  },
  'cli/known-bugs/known-bugs-list.ts: known-bugs': FIND_BUG,
  'cli/diagnose/diagnosis.ts: known-bugs': {
    report: "etcdsim diagnose 'membership: too many learner members in cluster'",
    like: /^known-bugs find/,
    exitCode: EXIT_VIOLATION,
    prints: /too many learner members/,
  },
  'cli/diagnose/diagnosis.ts: known-bugs --release': {
    report: "etcdsim diagnose 'no line of etcd' --release 3.5.16",
    like: /^known-bugs --release/,
    exitCode: EXIT_OK,
    prints: /18667/,
  },
  'commands/upgrade/document/problems.ts: known-bugs': {
    report: UPGRADE,
    like: /^known-bugs show/,
    exitCode: EXIT_OK,
    prints: /19557/,
  },
  'commands/upgrade/document/scope.ts: upgrade': {
    report: UPGRADE,
    like: /--data-dir/,
    complete: (command) =>
      'etcdsim run healthy --seed 1 --members 1 --for 1s --release 3.5.16 --out healthy && ' +
      `etcdsim data-dir export healthy/*/run.json data && ${command.replace('COPY', 'data')}`,
    exitCode: EXIT_OK,
    prints: /NO PROBLEM FOUND/,
  },
  'commands/upgrade/plan/rollback.ts: upgrade --from --to --steps': {
    report: UPGRADE,
    like: /^upgrade --from 3\.6/,
    complete: adding(ONE_CLUSTER),
    exitCode: EXIT_OK,
    prints: /NO PROBLEM FOUND/,
  },
  'commands/upgrade/page/write-page.ts: upgrade --from --to': {
    report: UPGRADE,
    like: /^upgrade --from 3\.5\S+ --to \S+$/,
    complete: adding(ONE_CLUSTER),
    exitCode: EXIT_OK,
    prints: /NO PROBLEM FOUND/,
  },
};

// bin/ has a copy of 3.4.23, which is stripped. $FIXED is the folder of 3.5.16.
export const FAILURE_OF_BINARY = "etcdsim run --plan plan.json --seed 1 --binary bin/etcd --out 'one run'";

/** These need Debian's releases. */
export const ON_BINARY: Readonly<Record<string, Executed>> = {
  'reports/reproduce.ts: bug-report': {
    report: FAILURE_OF_BINARY,
    like: /^bug-report /,
    exitCode: EXIT_OK,
    prints: /\.md/,
  },
  'reports/reproduce.ts: replayLine': {report: FAILURE_OF_BINARY, like: /^replay .* --binary/, ...REPLAYS},
  'reports/reproduce.ts: fix --bisect': {report: FAILURE_OF_BINARY, like: /--bisect$/, ...REPLAYS},
  'cli/records/debug-command.ts: run --binary --seeds': {
    report: 'etcdsim run --plan plan.json --seed 1 --no-explain --out model; etcdsim debug model/*/run.json',
    like: /BUILD/,
    complete: (command) => `${command.replace('BUILD', 'bin/etcd')} --max-failures 1 --no-explain`,
    ...FAILS_AGAIN,
  },
  'cli/compare/compare-command.ts: compare --release --members --seed --ops': {
    report: 'etcdsim compare --real-time bin --release 3.5.16 --seed 3 --ops 2',
    like: /^compare /,
    exitCode: EXIT_VIOLATION,
    prints: /unknown method AuthStatus/,
  },
  'cli/diagnose/diagnosis.ts: diagnose --reproduce --binary': {
    report: "etcdsim diagnose 'mvcc: database space exceeded' --release 3.5.16",
    like: /^diagnose --reproduce/,
    complete: filling('3.5.16', '"$FIXED"'),
    exitCode: EXIT_OK,
    prints: /The logs are in/,
  },
};

/** It needs PostgreSQL, at $QUEUE. */
export const ON_QUEUE: Readonly<Record<string, Executed>> = {
  'cli/campaign/campaign-queue.ts: worker --queue': {
    report: `${CAMPAIGN} --time 5m --queue "$QUEUE" >log 2>&1 & until grep -s ' worker ' log || ! kill -0 $!; do sleep 0.1; done`,
    like: /^worker /,
    exitCode: EXIT_OK,
    prints: /made 1 run/,
  },
};

const OF_OUTPUT: Treatment = {executedBy: 'cli/output/printed-commands.long.test.ts'};
const OF_STRESS: Treatment = {executedBy: 'cli/stress/stress.long.test.ts'};

const likeExplain = (when: string): Treatment => ({
  reason: `it is printed only ${when}; its words are those of the \`explain\` in cli/run/print-run.ts`,
});
const IN_REFUSAL: Treatment = {
  reason: 'it is the advice of a refusal, not a part of a report, and the user must add files or builds of their own',
};
const OF_OTHER_PROCESSOR: Treatment = {
  reason: 'it needs a record from another processor, and the same etcd for this one',
};
const OF_HALF_WAY: Treatment = {
  reason: 'it is no whole command: the user must add the inputs of a cluster that is half-way through a change',
};

export const OTHERS: Readonly<Record<string, Treatment>> = {
  'cli/run/demo-command.ts: run --release --seeds': OF_OUTPUT,
  'cli/run/demo-command.ts: upgrade --from --to': OF_OUTPUT,
  'cli/run/reproduce.ts: replayLine --until-event --trace': OF_OUTPUT,
  'cli/stress/stress-command.ts: stress --plan': OF_STRESS,
  'reports/reproduce.ts: debug': OF_STRESS,
  'commands/serve/session/served-cluster.ts: replay': {executedBy: 'cli/run/set-up.long.test.ts'},
  'cli/stress/stress-command.ts: stress --': {
    reason: 'it needs a build of the user with DWARF; with `go test`, the same `stress --plan` is executed',
  },
  'reports/run/view-model.ts: debug --at': {
    reason: 'the browser adds the time of a click; cli/records/debug.long.test.ts runs `debug --at` with Delve',
  },
  'runs/causes/describe.ts: explain': likeExplain('if the time ends before the explanation'),
  'cli/run/run-causes.ts: explain': likeExplain('for a sixth cause, or after Ctrl-C'),
  'cli/records/replay-fix.ts: explain': likeExplain('for a failure of a binary that is too rare to tell'),
  'cli/records/replay-bisect.ts: explain': likeExplain('for a failure of a binary that is too rare to tell'),
  'explain/save-explanation.ts: explain --out': {
    reason: 'it is printed only after shrinking has used its whole budget, which takes minutes',
  },
  'commands/serve/session/judge-served.ts: serve --at': {
    reason: 'it is printed only for a served run that is too long for a record, which takes minutes',
  },
  'cli/compare/compare-command.ts: run --compare': {
    reason: 'it is printed only if a release differs from its own model, which the stage `fidelity` rules out',
  },
  'cluster/engines/binary/binary-cache.ts: run --binary': {reason: 'it downloads a release'},
  'commands/upgrade/half-way.ts: upgrade --to --steps': OF_HALF_WAY,
  'deployment/examination/states/of-releases.ts: upgrade --to --steps': OF_HALF_WAY,
  'deployment/examination/states/of-releases.ts: upgrade --to --steps --to --steps': OF_HALF_WAY,
  'explain/repeat/other-processor.ts: run --seeds': OF_OTHER_PROCESSOR,
  'explain/repeat/other-processor.ts: serve': OF_OTHER_PROCESSOR,
  'cli/data-dir/data-dir-program.ts: recover': IN_REFUSAL,
  'cli/records/debug-command.ts: serve --binary': IN_REFUSAL,
  'cli/records/debug-command.ts: stress --plan': IN_REFUSAL,
  'cli/records/debug-command.ts: run --plan --seed': IN_REFUSAL,
  'cli/records/replay-bisect.ts: run --plan --binary --seeds': IN_REFUSAL,
  'cli/records/bisect-records.ts: run --plan --binary --seeds': IN_REFUSAL,
  'scenarios/scenario.ts: campaign --binary --baseline': IN_REFUSAL,
};
