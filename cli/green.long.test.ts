// No command is green for something that it has not tested. A new command must get a row here, or say that it gives no verdict.

import {mkdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findRealBinaries} from '../base/testing/outside.ts';
import {sampled} from '../base/testing/sample.ts';
import {makeProgram} from './program.ts';
import {CHEAP_RUNS, newFolder, startEtcdsim} from './testing/campaigns.ts';

const cwd = newFolder();
afterAll(() => rmSync(cwd, {recursive: true}));
const etcdsim = (line) => startEtcdsim(line.split(' '), cwd, {PULL_BASE_SHA: '', GITHUB_EVENT_PATH: ''}).end();
const etcd = findRealBinaries().has('3.5.16') ? join(findRealBinaries().get('3.5.16'), 'etcd') : undefined;
const CHEAP = CHEAP_RUNS.join(' ');

writeFileSync(join(cwd, 'nemesis.edn'), '{:type :info, :f :start, :value nil, :process :nemesis}\n');
writeFileSync(join(cwd, 'idle.case.yaml'), 'title: idle\ncluster: {members: 1}\nsteps:\n  - sleep: 1ms\n');
mkdirSync(join(cwd, 'm1/member/wal'), {recursive: true});
writeFileSync(join(cwd, 'm1/member/wal/0000000000000000-0000000000000000.wal'), 'no log');
if (etcd !== undefined)
  writeFileSync(join(cwd, 'longer'), Buffer.concat([readFileSync(etcd), Buffer.of(0)]), {mode: 0o755});

/** `before`: a command that makes its input. */
const ROWS = [
  {command: 'run', rest: 'power-loss --for 1s', code: 2, says: /no fault in so short a time.*use at least 3s/},
  {command: 'campaign', rest: `${CHEAP} --seeds 1..1 --min-runs 2`, code: 3, says: /NOT ENOUGH .*raise --time/},
  {
    before: `campaign ${CHEAP} --seeds 1..2 --shard 1/2 --out shard`,
    command: 'campaign merge',
    rest: 'shard --out merged',
    code: 3,
    says: /shard 2 is missing; give the folder of every shard/,
  },
  {command: 'bisect', rest: '19557 --releases 3.0', code: 2, says: /none of these releases; change --releases/},
  {command: 'known-bugs verify', rest: '19557 --releases 3.0', code: 2, says: /none of these releases/},
  {command: 'known-bugs find', rest: '19557 --release 3.0', code: 3, says: /has no learners/},
  {
    command: 'upgrade',
    rest: '--from 3.6.17 --to 3.6.18 --members 1 --cluster-history fresh --use plain --was none --flags=--max-concurrent-streams=1',
    code: 3,
    says: /^UNDECIDED/,
  },
  {command: 'recover', rest: 'm1', code: 3, says: /NO RECOVERY/},
  {command: 'serve', rest: '--members 1 --json -- true', code: 3, says: /no client sent a request.*let your program/},
  {
    before: `run ${CHEAP} --seed 1 --out one`,
    command: 'replay',
    rest: 'one/healthy-1 --until-event 5',
    code: 3,
    says: /stopped after event/,
  },
  {command: 'check', rest: 'nemesis.edn --format jepsen', code: 2, says: /no operation/},
  {command: 'disk-faults', rest: '--only nothing', code: 2, says: /no part has this/},
  {command: 'compare', rest: `--binary ${etcd} --ops 0`, code: 2, says: /--ops 0/},
];

const ON_BINARY = [
  {
    command: 'run',
    rest: `idle.case.yaml --real-time 3.5.16=${etcd} --compare`,
    code: 3,
    says: /no call that can be compared/,
  },
  {command: 'pull-request', rest: `--binary ${etcd} --baseline ${etcd}`, code: 3, says: /not tested, .* the same file/},
  {
    command: 'pull-request',
    rest: `healthy --members 1 --for 100ms --set traffic.workloads={} --seeds 1..1 --binary longer --baseline ${etcd}`,
    code: 3,
    says: /UNDECIDED {2}your change was not tested, because no function and no run differs; check that/,
  },
];

/** They list, convert or explain. `stress` needs Go, and has its rows in its own test. `demo` ends with `run`, and the verdict of a `worker` is that of its campaign. */
const WITHOUT_VERDICT =
  /^(demo|init|new|worker|scenarios|explain|bug-report|logs|debug|stress|report|data-dir|diagnose|completion|known-bugs( show| cause| accept)?$)/;

test('every command that gives a verdict has a row', () => {
  const names = makeProgram().commands.flatMap((one) => [
    one.name(),
    ...one.commands.map((sub) => `${one.name()} ${sub.name()}`),
  ]);
  // `real` is the old form of `run --compare`.
  const judging = names.filter((name) => !WITHOUT_VERDICT.test(name) && !name.startsWith('real'));
  expect(judging.toSorted()).toEqual([...new Set([...ROWS, ...ON_BINARY].map(({command}) => command))].toSorted());
});

async function expectNotGreen({before, command, rest, code, says}) {
  if (before !== undefined) expect(await etcdsim(before)).toMatchObject({code: 0});
  const {stdout, stderr, ...end} = await etcdsim(`${command} ${rest}`);
  expect([end.code, stdout + stderr]).toEqual([code, expect.stringMatching(says)]);
  expect(stdout + stderr).not.toMatch(/PASSED|: ok\b|^ok\b|"verdict":"ok"|NO PROBLEM/m);
}

test.each(sampled(ROWS, 6))('$command $rest', expectNotGreen);
test.runIf(etcd !== undefined).each(ON_BINARY)('$command on a binary', expectNotGreen);
