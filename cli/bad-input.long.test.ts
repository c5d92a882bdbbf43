// A user's mistake gives one line with the place and the solution, and exit code 2; a finding gives exit code 1, and nothing else does.

import {spawnSync} from 'node:child_process';
import {mkdirSync, mkdtempSync, readFileSync, realpathSync, symlinkSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {basename, dirname, join, resolve} from 'node:path';
import {describe, expect, test} from 'vitest';
import {decodeRunRecord} from '../history/record-text.ts';
import {planOf} from '../scenarios/run-scenario.ts';
import {LAGGING_FOLLOWERS, planText} from '../scenarios/testing/plans.ts';
import {NEWEST_35} from '../server-core/release/testing/newest.ts';
import {nameIn} from './program-name.ts';
import {SHORT_OPTIONS, seedOfShortOptions} from './testing/stale-read.ts';
import {etcdsim as inThisProcess} from './testing/stored.ts';

const PROGRAM = resolve(import.meta.dirname, '../bin/etcdsim');
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'etcdsim-')));
process.chdir(folder);
/** The program in printed commands; depends on the folder. */
const PRINTED = nameIn({checkout: resolve(import.meta.dirname, '..'), folder, env: process.env});

function etcdsim(args: readonly string[], {cwd = folder, program = PROGRAM} = {}) {
  const {status, stdout, stderr} = spawnSync(program, args, {
    cwd,
    encoding: 'utf8',
  });
  return {status, stdout, stderr};
}

const file = (name: string, content: string | Uint8Array): string => {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
};

const folderOf = (name: string): string => {
  mkdirSync(join(folder, name), {recursive: true});
  return join(folder, name);
};

const jepsen = (lines: readonly string[]) => lines.map((line) => `INFO  jepsen.util - ${line}\n`).join('');

const OLD_PLAN = file('old.json', JSON.stringify(planOf('v2-clients', {seed: 2})));
const OLD_CASE = file('old.case.yaml', 'title: old\ncluster: {release: 3.0.17}\nsteps:\n  - get: {key: a}\n');

/** The command for a run that restores a snapshot with these options. */
function restoring(options: {readonly release: string; readonly bumpRevision: number; readonly markCompacted?: true}) {
  const steps = [
    {kind: 'snapshot-save', member: 'm1'},
    {kind: 'snapshot-restore', members: ['m8'], ...options},
  ];
  return ['run', 'healthy', '--seed', '1', '--release', options.release, '--set', `steps=${JSON.stringify(steps)}`];
}

test.each([
  [['run', 'swam'], "unknown scenario 'swam'; nearest: swarm"],
  [['run', 'healthy', '--json', 'r.json'], "unknown scenario 'r.json'; --plan takes a file, --json does not (all:"],
  [['run', 'my.case.ts', '--members', '3'], '--members is for scenarios; a case has its own cluster and steps'],
  [['run', file('empty.case.yaml', '')], 'empty.case.yaml: there is no case in this file'],
  [['bisect', file('none.case.js', 'export default [];')], 'none.case.js: there is no case in this file'],
  [
    [
      'bisect',
      file('only-3.4.case.yaml', "title: old\nappliesTo: '3.4'\nsteps:\n  - put: {key: a, value: b}\n"),
      '--releases',
      '3.6',
    ],
    'old: it applies to none of these releases',
  ],
  [['run', 'healthy', '--for', '13h'], '--for 13h: give at most 12'],
  [['run', 'my.case.ts'], 'my.case.ts: there is no such file'],
  [['run', 'healthy', '--seeds', '1..2', '--junit', folder], 'is a folder; name a file'],
  [['run', 'lying-disks', '--release', '0.4.9'], 'damages the WAL, which etcd 0.4 does not have'],
  [['run', 'grow-with-learners', '--release', '2.3.8'], '--release: etcd 2.3.8 has no v3 API'],
  [['run', 'upgrade-from-2', '--release', '2.3.8'], 'as in --path 2.'],
  [['run', 'healthy', '--release', '2.3.8', '--robustness-report', 'r'], 'cannot read the log of 2.3.8'],
  [['run', 'healthy', '--release', '3.0.17', '--robustness-report', 'r'], 'cannot read the log of 3.0.17'],
  [['run', 'v2-clients', '--seed', '2', '--robustness-report', 'r'], 'log of 3.0.17, a release of seed 2 (choose'],
  [['run', OLD_PLAN, '--robustness-report', 'r'], 'log of 3.0.17, a release of the plan'],
  [['run', OLD_CASE, '--robustness-report', 'r'], 'log of 3.0.17, a release of the case'],
  [['check', file('results.jsonl', '{}\n{}\n')], 'check the run.json of one of them'],
  [['check', dirname(file(join(basename(folderOf('client-1')), 'operations.json'), '{}'))], 'check the whole report'],
  [['run', 'xyz'], "unknown scenario 'xyz' (all:"],
  [['run', 'healthy', '--seed', 'x'], '--seed x: a seed is a whole number'],
  [['run', 'healthy', '--seed', '99999999999999999999'], 'a seed is a whole number from 0 to 9007199254740991'],
  [['run', 'healthy', '--seeds', '1-5'], '--seeds 1-5: write it as 1..5'],
  [['run', 'healthy', '--seeds', '7..'], '--seeds 7..: write it as 1..500'],
  [['run', 'healthy', '--seeds', '9..3'], 'the last seed is below the first'],
  [['run', 'healthy', '--seeds', '1..2', '--seed', '1'], 'give --seed or --seeds, not both'],
  [['run', 'healthy', '--plant', 'weed'], "unknown plant 'weed'; there are ack-before-fsync"],
  [['run', 'healthy', '--set', 'traffic.nothing=1'], 'there is no such setting'],
  [['run', 'healthy', '--set', 'traffic'], 'write it as path=value'],
  [['run', 'healthy', '--for', '5 minutes'], '--for 5 minutes: takes a duration such as 500ms'],
  [
    ['run', 'healthy', '--release', '9.9.9'],
    "--release: this etcdsim has no etcd release '9.9.9'; the nearest is 3.7.",
  ],
  [['run'], 'no scenario given: pass a name'],
  [['run', '--plan', file('two-lines.json', '# a\nb')], 'two-lines.json: not JSON: '],
  [['run', '--plan', file('no-plan.json', '{"planVersion":1}')], 'no-plan.json: '],
  [['run', '--plan', 'no-such-file.json'], 'no-such-file.json: cannot read it'],
  [['run', 'healthy', '--release', '0.4.6'], '--release: of etcd 0.4, only 0.4.9 is supported'],
  [
    ['run', 'healthy', '--set', 'cluster.release="3.5.99"'],
    `this etcdsim has no etcd release '3.5.99'; the nearest is ${NEWEST_35}`,
  ],
  [['run', 'healthy', '--seed', '1', '--trace', '--json'], '--trace and --json cannot be combined'],
  [['run', 'healthy', '--max-failures', '3'], '--max-failures needs a number of seeds or a time limit'],
  [['run', 'healthy', '--accept', file('hashes.txt', '')], '--accept takes more than one seed'],
  [['run', 'healthy', '--seed', '1', '--guided'], '--guided takes more than one seed'],
  [['run', OLD_CASE, '--seeds', '1..4', '--guided'], 'not cases, plan files or --real-time'],
  [restoring({release: '3.6.14', bumpRevision: 9}), 'set both bumpRevision and markCompacted, or neither'],
  [restoring({release: '3.4.20', bumpRevision: 9, markCompacted: true}), 'etcd 3.4.20 has no --bump-revision'],
  [
    ['run', 'healthy', '--seeds', '1..2', '--accept', file('words.txt', '# a\nb')],
    'words.txt, line 2: not the number of a known bug, ',
  ],
  [['run', 'healthy', '--time', '30d'], '--time 30d: takes a duration such as'],
  [['run', 'healthy', '--time', '900h'], '--time 900h: takes at most 500h'],
  [['run', 'healthy', '--out', '/proc/x/y'], '--out /proc/x/y: cannot write there'],
  [['run', 'healthy', '--out', file('taken.txt', '')], 'taken.txt: is not a folder'],
  [['run', 'healthy', '--seeds', '1..2', '--junit', '/proc/x/j.xml'], '--junit: folder /proc/x: cannot write there'],
  [['run', 'healthy', '--jobs', '0'], '--jobs 0: takes a whole number from 1'],
  [['replay', 'nothing.json', '--json', '--trace'], '--trace and --json cannot be combined'],
  [['replay', 'nothing.json'], 'nothing.json: cannot read it: there is no such file'],
  [['replay', file('text.json', 'hello')], 'text.json: not JSON'],
  [['replay', file('other.json', '{"format":"x"}')], '"format" must be "etcdsim-run"'],
  [['check', 'nothing.log'], 'nothing.log: there is no such file or folder'],
  [['check', folder, '--format', 'edn'], '--format edn: takes one of auto, jepsen'],
  [['check', file('empty.log', '')], 'empty.log: line 1: empty file'],
  [['check', file('binary.log', new Uint8Array([0, 1, 2, 255, 10, 7]))], 'binary.log: not UTF-8'],
  [['check', file('cut.log', jepsen(['0\t:invoke\t:read\tnil', '0\t:ok\t:re']).slice(0, -1))], 'line 2:'],
  [['check', file('orphan.log', jepsen(['0\t:invoke\t:read\tnil', '1\t:ok\t:read\t3']))], 'line 2:'],
  [['check', file('type.log', jepsen(['0\t:invoke\t:write\tabc']))], 'line 1:'],
  [['check', folderOf('empty')], 'empty: no history in it'],
  [['check', folderOf('cut/client-0')], 'client-0: no history in it'],
  [['check', join(folder, 'cut')], 'cut: the report has no server-NAME/member/wal'],
  [
    ['check', join(folder, 'cut'), '--model', 'kv'],
    "cut: is a report of etcd's robustness tests: --format and --model",
  ],
  [['run', 'healthy', '--seeds', '1..2', '--robustness-report', 'r'], '--robustness-report takes one scenario'],
  [['run', 'healthy', '--seed', '1', '--robustness-report', folder], 'already exists and is not an empty folder'],
  [['report', file('half.json', '{"format":"etcdsim-run","formatVersion":1')], 'half.json: not JSON'],
])('etcdsim %j', async (args, message) => {
  // A process for each would spend nearly all its time loading the code.
  const {status, stdout, stderr} = await inThisProcess(...args);
  expect(stderr).toContain(message);
  expect([status, stdout, stderr.trim().split('\n').length]).toEqual([2, '', 1]);
});

test('a process prints such a message as its only line', () => {
  const stderr = expect.stringMatching(/^etcdsim: unknown scenario 'swam'; nearest: swarm.*\n$/);
  expect(etcdsim(['run', 'swam'])).toEqual({status: 2, stdout: '', stderr});
});

test.each([
  [['replay'], 'missing required argument'],
  [['run', 'healthy', '--members', '10'], '--members 10'],
  [['run', 'healthy', '--nonsense'], 'unknown option'],
  [['dance'], 'unknown command'],
])('bad usage: etcdsim %j', (args, message) => {
  const {status, stderr} = etcdsim(args);
  expect([status, stderr.includes(message), stderr.includes('    at ')]).toEqual([2, true, false]);
});

test.each([
  ['ok', 0, 2],
  ['violation', 1, 1],
])('a run without a robustness report still prints its verdict: %s', (verdict, count, code) => {
  const steps = [
    {put: {key: 'a', value: '1'}},
    {deleteRange: {key: 'a', rangeEnd: 'z'}},
    {get: {key: 'a'}, expect: {count}},
  ];
  const path = file(`${verdict}.case.yaml`, JSON.stringify({title: verdict, cluster: {members: 1}, steps}));
  const {status, stdout, stderr} = etcdsim(['run', path, '--robustness-report', 'r']);
  expect(stderr).toContain('a write in its log has deletions of a range');
  expect(stdout).toContain(`seed 1: ${verdict}`);
  expect(status).toBe(code);
});

// `data-dir` and `help` have no action of their own.
const COMMANDS = [...etcdsim(['--help']).stdout.matchAll(/^ {2}([a-z][a-z-]*)/gm)]
  .map(([, command = '']) => command)
  .filter((command) => !['data-dir', 'help'].includes(command));

test.each(COMMANDS)('%s --help has an example', (command) => {
  const {status, stdout} = etcdsim([command, '--help']);
  expect([status, stdout.includes(`Example: ${PRINTED} `)]).toEqual([0, true]);
});

test("the user's own plan: its steps are executed, and the command to reproduce it contains its file", () => {
  const shown = etcdsim(['scenarios', 'show', 'rolling-upgrade', '--path', '3.5.19,3.6.14', '--json']);
  const {plan} = JSON.parse(shown.stdout);
  const steps = [
    {kind: 'wait-healthy'},
    {kind: 'downgrade', action: 'cancel', to: '3.5', refused: 'not an error of etcd'},
  ];
  const own = file('own.json', JSON.stringify({plan: {...plan, faults: [], steps, safetyUs: 1_000_000}}));
  const {status, stdout} = etcdsim(['run', '--plan', own, '--seed', '3', '--no-explain']);
  expect(status).toBe(1);
  expect(stdout).toMatch(/cluster-life at .*step 1 \(downgrade cancel 3\.5\)/);
  expect(stdout).toContain(`reproduce: ${PRINTED} run --seed 3 --plan ${own}`);
  const unknown = file('unknown.json', JSON.stringify({...plan, steps: [{kind: 'stop', member: 'm9'}]}));
  expect(etcdsim(['run', '--plan', unknown])).toMatchObject({
    status: 2,
    stderr: expect.stringContaining('no member m9'),
  });
  expect(etcdsim(['run', 'healthy', '--plan', own]).stderr).toBe('etcdsim: give a scenario or --plan, not both\n');
});

describe('runs', () => {
  test('--json is one record, and a replay of it gives the same digest', () => {
    const {status, stdout} = etcdsim(['run', 'healthy', '--seed', '1', '--for', '2s', '--json']);
    const record = decodeRunRecord(stdout, 'standard output');
    expect([status, record.verdict, record.plan['safetyUs']]).toEqual([0, 'ok', 2_000_000]);
    const path = file('run.json', stdout);
    const again = etcdsim(['replay', path]);
    expect([again.status, again.stdout.includes(`digest ${record.digest}, as recorded`)]).toEqual([0, true]);
    const part = etcdsim(['replay', path, '--until-event', '1000', '--trace']);
    expect([part.status, part.stdout]).toEqual([3, expect.stringContaining('stopped after event 1000')]);
    expect(part.stdout.split('\n').length).toBeGreaterThan(100);
  });

  test('a deliberate defect is found: exit code 1, the command that reproduces it, record and page', () => {
    const seed = seedOfShortOptions();
    const command = `run healthy --seed ${seed} --plant stale-read ${SHORT_OPTIONS}`;
    const {status, stdout} = etcdsim([...command.split(' '), '--no-explain', '--out', 'found']);
    expect(status).toBe(1);
    expect(stdout).toContain(`reproduce: ${PRINTED} ${command}`);
    const run = join(folder, `found/healthy-${seed}-stale-read`);
    const record = decodeRunRecord(readFileSync(join(run, 'run.json'), 'utf8'), 'record');
    expect(record.findings[0]?.check).toBe('linearizability');
    expect(readFileSync(join(run, 'run.html'), 'utf8')).toContain('<!doctype html>');
    expect(etcdsim(['check', join(run, 'run.json')]).status).toBe(1);
    const other = seedOfShortOptions({path: 'traffic.keyCount', value: 2});
    const changed = `run healthy --seed ${other} --plant stale-read ${SHORT_OPTIONS} --set traffic.keyCount=2`;
    const line = `${PRINTED} ${changed}`;
    expect(etcdsim([...changed.split(' '), '--no-explain', '--out', 'changed']).stdout).toContain(`reproduce: ${line}`);
    expect(readFileSync(join(folder, `changed/healthy-${other}-stale-read/run.html`), 'utf8')).toContain(line);
  });

  test('one and two threads give the same digests, from any directory and through a link', () => {
    const args = ['run', 'healthy', 'swarm', '--seeds', '1..2', '--for', '2s', '--digests', '--out', join(folder, 'd')];
    const link = join(folder, 'linked');
    symlinkSync(PROGRAM, link);
    const digests = (text: string) => text.split('\n').filter((line) => /^\w+ \d+ [0-9a-f]{16}$/.test(line));
    const one = digests(etcdsim([...args, '--jobs', '1']).stdout);
    const two = digests(etcdsim([...args, '--jobs', '2'], {cwd: '/', program: link}).stdout);
    expect([one.length, two]).toEqual([4, one]);
  });

  test('JUnit has suites, failures and the command to reproduce them', () => {
    const junit = join(folder, 'deep/junit.xml');
    writeFileSync(join(folder, 'lagging.json'), planText(LAGGING_FOLLOWERS));
    const {status} = etcdsim([
      'run',
      'lagging.json',
      '--seeds',
      '2..3',
      '--plant',
      'stale-read',
      '--no-explain',
      '--junit',
      junit,
      '--out',
      'j',
    ]);
    const xml = readFileSync(junit, 'utf8');
    expect(status).toBe(1);
    expect(xml).toMatch(/<testsuite name="healthy" tests="\d+" failures="[12]"/);
    expect(xml).toContain('--plant stale-read --plan lagging.json</failure>');
  });

  test('a folder that cannot be written is a mistake of the user, and is named', () => {
    mkdirSync(join(folder, 'taken'));
    const {status, stderr} = etcdsim([
      'report',
      file('x.json', etcdsim(['run', 'healthy', '--seed', '1', '--members', '1', '--for', '100ms', '--json']).stdout),
      '--out',
      'taken',
    ]);
    expect([status, stderr.includes('taken')]).toEqual([2, true]);
  });
});
