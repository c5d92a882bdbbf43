// runs/baseline/experiments/lab.ts: makes experiments on one build. Those that need the same cluster share one run, for as long as they
// leave it usable.
import {must} from '../../../base/assert.ts';
import type {GoFrame} from '../../../base/go-process.ts';
import {InputError} from '../../../base/input-error.ts';
import {EXPERIMENTS, type Experiment, type Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import type {ReachedLine} from '../../../cluster/probes/experiments/line-traps.ts';
import type {Outcome} from '../../../cluster/probes/experiments/outcome.ts';
import type {ExperimentRun} from '../../../cluster/probes/experiments/trial.ts';
import {onBuilds, type VirtualEngine} from '../../../history/engine.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {withBinaryFlags} from '../../../scenarios/plan/binary-flags.ts';
import {type Plan, parseRecordedPlan, releasesOf} from '../../../scenarios/plan/plan.ts';
import {runPlan} from '../../../scenarios/plan/run-plan.ts';
import {callFilter} from '../../../scenarios/search/constraints.ts';
import {pause} from '../../../scenarios/search/space/moves.ts';
import {clusterFieldsOf, nameOfSetting, timerUsOf} from '../../../scenarios/search/space/settings.ts';
import {numberedBuild, versionOf} from '../../../server-core/release/release.ts';
import {problemsOf, timeOf} from '../runs/judge-pair.ts';
import {SNAPSHOT_LIMITS} from './actions/events.ts';
import {AUTHENTICATION} from './actions/histories.ts';
import {type Draft, experimentOf, needsOwnCluster, subjectsOf, throughOf} from './draft.ts';
import {type LabOptions, OTHER_BINARIES, type OtherBinary, type Side, type Subject} from './task.ts';

/** A start and the checks at the end cost as much as ten experiments. A longer run would only lose more when it breaks. */
const BATCH_MAX = 120;
/** Locks write without a response, and the check of a long history with many such writes takes longer than the run. */
const LOCK_BATCH_MAX = 8;
/** Short elections make the experiments with faults cheap, and a hold still fits between two heartbeats that count. */
const ELECTION_TICKS = 5;
/** Each experiment compacts, so what the table forbids together with that is never sent. */
const USED_RPCS = ['KV/Compact'];
/** Higher than that of any binary of the user. */
const BASELINE_NUMBER = 99;

export interface Result {
  /** Empty if the run has ended during it. */
  readonly outcome: Outcome;
  /** What the checks and the model have found in its time. */
  readonly problems: readonly Finding[];
  /** Of the goroutine that was held. */
  readonly stack: readonly GoFrame[] | undefined;
  readonly reached: readonly (readonly ReachedLine[])[];
  /** Why its cluster could not be set up. That says nothing about etcd. */
  readonly obstacle?: string;
}

export interface RunOptions {
  readonly seed: number;
  /** The lines to trace. */
  readonly lines?: readonly string[];
  /** The rest is not made, and has no result. */
  readonly isEnough?: (outcome: Outcome) => boolean;
}

const hasUsers = (draft: Draft): boolean => subjectsOf(draft).has('users');
const hasLocks = (draft: Draft): boolean => subjectsOf(draft).has('locks');
const needsSnapshots = ({actions}: Draft): boolean => actions.some((one) => one.needsSnapshots === true);
const clusterOf = (draft: Draft): string =>
  `${draft.site.memberCount} ${hasUsers(draft)} ${hasLocks(draft)} ${needsSnapshots(draft)} ${nameOfSetting(draft.site.setting)} ${otherBinariesOf(draft)}`;

/** The drafts that can share a cluster, in their order. */
const byCluster = (drafts: readonly Draft[]): Draft[][] =>
  [...Map.groupBy(drafts, (draft) => (needsOwnCluster(draft) ? draft : clusterOf(draft))).values()].sort(
    ([a], [b]) => Number(needsOwnCluster(a as Draft)) - Number(needsOwnCluster(b as Draft)),
  );

/** `run` makes some drafts in one new cluster, and returns results for at least the first. The others get another cluster. */
export function inClusters<T>(
  drafts: readonly Draft[],
  run: (batch: readonly Draft[]) => T[],
  isEnough: (result: T) => boolean = () => false,
): (T | undefined)[] {
  const results = new Map<Draft, T>();
  for (const rest of byCluster(drafts)) {
    while (rest.length > 0) {
      const made = run(rest.slice(0, rest.some(hasLocks) ? LOCK_BATCH_MAX : BATCH_MAX));
      for (const result of made) results.set(rest.shift() as Draft, result);
      if (made.some(isEnough)) return drafts.map((one) => results.get(one));
    }
  }
  return drafts.map((draft) => results.get(draft));
}

const isOtherBinary = (release: string): release is OtherBinary => OTHER_BINARIES.some((one) => one === release);

function otherBinariesOf({site, moves}: Draft): OtherBinary[] {
  const named = moves.map((move) => (move.do === 'step' && 'release' in move.step ? move.step.release : ''));
  return [...new Set([site.firstBinary ?? '', ...named].filter(isOtherBinary))];
}

export class Lab {
  readonly side: Side;
  /** Of all its runs. */
  readonly totals = {experimentCount: 0, eventCount: 0, simulatedUs: 0, operationCount: 0};
  private readonly options: LabOptions;
  private readonly clusters = new Map<
    string,
    {readonly plan: Plan; readonly allowed: (moves: readonly Move[]) => Move[]}
  >();

  constructor(side: Side, options: LabOptions) {
    this.side = side;
    this.options = options;
  }

  get plant(): string | undefined {
    return this.options.plant;
  }

  /** The results have the order of the drafts. */
  run(drafts: readonly Draft[], options: RunOptions): (Result | undefined)[] {
    const isEnough = ({outcome}: Result): boolean => options.isEnough?.(outcome) === true;
    return inClusters(drafts, (batch) => this.runBatch(batch, options), isEnough);
  }

  alone(draft: Draft, options: RunOptions): Result {
    return must(this.runBatch([draft], options)[0], 'a batch has a result');
  }

  /** `changed`: what the first experiment gets in addition. */
  planOf(drafts: readonly Draft[], changed: Partial<Experiment> = {}): Plan {
    const first = must(drafts[0], 'a plan has an experiment');
    const {plan, allowed} = this.clusterFor(first);
    const list = drafts.map((draft, at) => {
      const experiment = experimentOf(draft);
      const {past, moves, looks} = experiment;
      return {
        ...experiment,
        past: allowed(past),
        moves: allowed(moves),
        looks: allowed(looks),
        ...(at === 0 && changed),
      };
    });
    // A timer that has never fired behaves differently.
    const timerUs = timerUsOf(first.site.setting);
    const aged = timerUs > 0 ? [pause(2 * timerUs)] : [];
    const through = throughOf(first);
    return {
      ...plan,
      ...(through && {through}),
      experiments: {opening: [...(hasUsers(first) ? AUTHENTICATION : []), ...aged], list},
    };
  }

  record(plan: Plan, {seed, lines = [], isEnough}: RunOptions, made: ExperimentRun[] = []): RunRecord {
    const experiments = {lines, made, isEnough: ({outcome = {}}: ExperimentRun) => isEnough?.(outcome) === true};
    const {record} = runPlan(plan, {
      engine: this.engineOf(plan),
      seed,
      plant: this.plant,
      experiments,
    });
    const {totals} = this;
    totals.experimentCount += made.length;
    for (const name of ['eventCount', 'simulatedUs', 'operationCount'] as const)
      totals[name] += record.statistics[name];
    return record;
  }

  /** With the binaries that the plan names. */
  engineOf(plan: Plan): VirtualEngine {
    const sides = [...OTHER_BINARIES.map((name) => this.sideOf(name)), this.side];
    const used = sides.filter(({release}) => release === this.side.release || releasesOf(plan).includes(release));
    return onBuilds(Object.fromEntries(used.map(({release, build}) => [release, build])));
  }

  /** The baseline mostly has the release of the build, so it needs a number. */
  private sideOf(name: string | undefined): Side {
    const {side, options} = this;
    const other = name !== undefined && isOtherBinary(name) ? options.others?.[name] : undefined;
    if (other === undefined || other.build.sha256 === side.build.sha256) return side;
    return other.release === side.release
      ? {...other, release: numberedBuild(versionOf(side.release), BASELINE_NUMBER)}
      : other;
  }

  /** At least one. */
  private runBatch(drafts: readonly Draft[], options: RunOptions): Result[] {
    const made: ExperimentRun[] = [];
    const nothing = {outcome: {}, problems: [], stack: undefined, reached: []};
    let record: RunRecord;
    try {
      record = this.record(this.planOf(drafts), options, made);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      return [{...nothing, obstacle: error.message}];
    }
    const failure = record.findings.find(({kind}) => kind === 'error');
    const problems = problemsOf(record).map((finding) => {
      const atUs = timeOf(finding, record);
      return {
        finding,
        index: Math.max(
          0,
          made.findLastIndex(({fromUs}) => fromUs <= atUs),
        ),
      };
    });
    const problemsAt = (at: number): Finding[] =>
      problems.flatMap(({finding, index}) => (index === at ? [finding] : []));
    const results: Result[] = (made.length === 0 ? [nothing] : made).map(({outcome = {}, stack, reached}, at) => ({
      outcome,
      stack,
      reached,
      problems: problemsAt(at),
    }));
    return failure === undefined ? results : results.with(-1, {...nothing, obstacle: failure.message});
  }

  private clusterFor(draft: Draft): {readonly plan: Plan; readonly allowed: (moves: readonly Move[]) => Move[]} {
    const known = this.clusters.get(clusterOf(draft));
    if (known !== undefined) return known;
    const {memberCount, setting, firstBinary} = draft.site;
    const cluster = {
      release: this.sideOf(firstBinary).release,
      memberCount,
      electionTicks: ELECTION_TICKS,
      ...(needsSnapshots(draft) && SNAPSHOT_LIMITS),
      ...clusterFieldsOf(setting, [this.side, ...otherBinariesOf(draft).map((name) => this.sideOf(name))]),
    };
    const traffic = {clientCount: 1, operationsPerSecond: 100, valueSizeBytes: 8};
    const exemptions = this.options.hasExemptions ? {} : {exemptions: false};
    const given = {planVersion: 1, scenario: EXPERIMENTS, cluster, traffic, safetyUs: 1, ...exemptions};
    const plan = parseRecordedPlan(withBinaryFlags(given), 'the plan of an experiment');
    const filter = callFilter(plan, new Set([...USED_RPCS, ...(hasUsers(draft) ? ['Auth/AuthEnable'] : [])]));
    const filtered = new WeakMap<Move, Move>();
    // A hold counts the moves, so one that may not be sent becomes a short pause.
    const allowedMove = (move: Move): Move => {
      if (move.do === 'step' && 'release' in move.step)
        return {...move, step: {...move.step, release: this.sideOf(move.step.release).release}};
      if (move.do !== 'requests') return move;
      const calls = move.calls.flatMap((call) => filter(call) ?? []);
      return calls.length === 0 ? pause(1_000) : {...move, calls};
    };
    const allowed = (moves: readonly Move[]): Move[] =>
      moves.map((move) => {
        return filtered.getOrInsertComputed(move, () => allowedMove(move));
      });
    this.clusters.set(clusterOf(draft), {plan, allowed});
    return {plan, allowed};
  }
}

export interface Labs {
  readonly build: Lab;
  readonly baseline: Lab | undefined;
}

/** A planted defect is only in the build. */
export const labsOf = (subject: Subject): Labs => ({
  build: new Lab(subject.build, {...subject, others: {...subject.others, baseline: subject.baseline}}),
  baseline: subject.baseline && new Lab(subject.baseline, {...subject, plant: undefined}),
});
