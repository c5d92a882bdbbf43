// The stages of .ci/run, in a folder in which every command is a stand-in that writes down its call.
import {execFileSync, spawnSync} from 'node:child_process';
import {cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {delimiter, dirname, join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {ROOT} from '../source-files.ts';

const STAGES =
  'checks quick slow commands pages old-etcd new-etcd go services nights known-bugs mutants newcomer site arm64 fidelity upgrades outages'.split(
    ' ',
  );
const INSTALLERS = [
  'etcd',
  'go-programs',
  'newest-go',
  'delve',
  'npm',
  'workflow-checks',
  'kubernetes',
  'arm64-machine',
];
const STAND_INS = [
  'bin/npm',
  'bin/etcdsim',
  'bin/micromamba',
  '.ci/check-driver',
  ...INSTALLERS.map((name) => `.ci/install-${name}`),
];
const STAND_IN = `#!/bin/sh
call="\${0##*/} $*"
echo "$call" >>calls
! echo "$call" | grep -Eq "$FAILING" || { echo "error of $call" >&2; exit 7; }
`;
const LONG_TESTS = 'npm exec --no -- vitest run --project long';
const NPM_CI = 'npm ci --no-audit --no-fund';

const lockOf = (version: string): string => JSON.stringify({packages: {'node_modules/a': {version}}});

/** `failing`: the calls that fail, as a regular expression. `before`: a script that runs in the folder first. */
function run(args: readonly string[], failing = '^$', files: Readonly<Record<string, string>> = {}, before = '') {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-ci-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const all = {
    ...Object.fromEntries(STAND_INS.map((path) => [path, STAND_IN])),
    // For a user other than root, the script installs nothing in the system.
    'bin/id': '#!/bin/sh\necho 1000\n',
    'package-lock.json': lockOf('1.0.0'),
    calls: '',
    ...files,
  };
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, path)), {recursive: true});
    writeFileSync(join(folder, path), text, {mode: 0o755});
  }
  cpSync(join(ROOT, '.ci/run'), join(folder, '.ci/run'));
  symlinkSync(process.execPath, join(folder, 'bin/node'));
  const PATH = [join(folder, 'bin'), process.env['PATH']].join(delimiter);
  const env = {PATH, HOME: folder, ETCDSIM_ORACLES: folder, FAILING: failing};
  execFileSync('bash', ['-ec', before], {cwd: folder, env});
  const {status, stdout, stderr} = spawnSync('bash', ['.ci/run', ...args], {cwd: folder, env, encoding: 'utf8'});
  const summary = stdout.split('CI: all stages')[1] ?? '';
  const outcomes = Object.fromEntries(
    [...summary.matchAll(/^CI: (\S+) +\d+ s +\d+ CPU s {2}(.*)$/gm)].map((one) => one.slice(1)),
  );
  const calls = readFileSync(join(folder, 'calls'), 'utf8').match(/.*\S/g) ?? [];
  return {status, stdout, stderr, outcomes, calls};
}

const PASSED = Object.fromEntries(STAGES.map((name) => [name, 'passed']));

test('without arguments, every listed stage runs, and everything is installed once', () => {
  expect(run(['--list']).stdout.match(/^\S+/gm)).toEqual(STAGES);
  const {status, outcomes, calls} = run([]);
  expect([status, outcomes]).toEqual([0, PASSED]);
  const installed = calls.flatMap((call) => /^install-(\S+)/.exec(call)?.[1] ?? []);
  expect(installed.sort()).toEqual([...INSTALLERS].sort());
  // The stage `nights` runs beside it, so only the six stages before that have a fixed order.
  const before = calls.slice(0, calls.indexOf('npm run tool -- newcomer'));
  expect(before.filter((call) => call === LONG_TESTS).length).toBeGreaterThanOrEqual(6);
});

test('the first command that fails ends its stage, the other stages go on, and the end names each failure', () => {
  const {status, stdout, outcomes, calls} = run([], '^npm start|^etcdsim known-bugs|fidelity.*--seeds 1');
  const failed = 'FAILED with exit code 7';
  expect([status, outcomes]).toEqual([1, {...PASSED, checks: failed, 'known-bugs': failed, fidelity: failed}]);
  expect(calls.filter((call) => /types|fidelity/.test(call))).toHaveLength(1);
  expect(stdout).toMatch(/To repeat: \.ci\/run checks known-bugs fidelity\n$/);
});

test('the end repeats the last lines of each stage that has failed, and of no other', () => {
  const {stdout} = run(['checks', 'quick', 'go', 'outages'], '^npm test|vitest');
  expect(stdout.slice(stdout.indexOf('CI: the last lines'), stdout.indexOf('CI: all stages'))).toBe(
    `CI: the last lines of quick:\nerror of npm test\nCI: the last lines of go:\nerror of ${LONG_TESTS}\n`,
  );
});

test('a failed installation fails the stages that need it, and no others', () => {
  const {status, outcomes, calls} = run(['quick', 'go', 'arm64'], '^install-etcd');
  expect([status, outcomes]).toEqual([1, {quick: 'passed', go: 'FAILED: could not install etcd', arm64: 'passed'}]);
  expect(calls).not.toContain(LONG_TESTS);
});

test.each([
  ['quick', ['npm test']],
  ['slow', ['npm exec --no -- vitest run --project slow --maxWorkers 2']],
  ['commands', [LONG_TESTS]],
  ['old-etcd', ['install-etcd 3.3.25 3.4.23 3.5.16', LONG_TESTS]],
  ['newcomer', ['install-etcd 3.3.25', 'install-npm', 'npm run tool -- newcomer']],
  ['arm64', ['install-arm64-machine', 'npm run test:arm64 -- supervisor']],
])('%s alone installs only what it needs', (stage, expected) => {
  const {status, outcomes, calls} = run([stage]);
  expect([status, outcomes, [...calls].sort()]).toEqual([0, {[stage]: 'passed'}, [NPM_CI, ...expected].sort()]);
});

test.each([
  ['1.0.0', ['npm test']],
  ['0.9.0', [NPM_CI, 'npm test']],
])('with the installed version %s of a package that is locked at 1.0.0, it calls %j', (version, expected) => {
  expect(run(['quick'], undefined, {'node_modules/.package-lock.json': lockOf(version)}).calls).toEqual(expected);
});

test.each(['fast', 'quick long', ''])('%j is no stage, and nothing runs', (name) => {
  const stderr = expect.stringContaining(`unknown stage '${name}'; the stages are: checks quick`);
  expect(run(['checks', name])).toMatchObject({status: 2, stderr, calls: []});
});

/** A branch with a committed, a moved and a new file. Only the choice of stages is no stand-in. */
function runChanged(newFile: string, ...args: string[]) {
  const choose = `case $* in *affected-main*) exec node '${join(ROOT, 'tools/ci/affected-main.ts')}' ;; esac`;
  const files = {
    'bin/npm': STAND_IN.replace('\n', () => `\n${choose}\n`),
    '.gitignore': 'calls',
    'driver/a.go': 'package main',
  };
  const branch = `git init -q -b main; git config user.name a; git config user.email a@example.com
    git add .; git commit -qm base; git switch -qc change
    mkdir -p docs/contributors tools/site; git mv driver/a.go docs/contributors; git commit -qm move
    touch ${newFile}`;
  return run(['--changed', ...args], undefined, files, branch);
}

test.each([
  ['tools/site/a.ts', [], ['checks', 'quick', 'go', 'nights', 'site']],
  ['tools/site/a.ts', ['HEAD'], ['checks', 'quick', 'site']],
  ['unknown.ts', [], STAGES],
])('with the new file %s, --changed %j runs %j', (newFile, args, stages) => {
  const {status, outcomes} = runChanged(newFile, ...args);
  expect([status, Object.keys(outcomes)]).toEqual([0, stages]);
});

test('--changed with an unknown branch runs no stage', () => {
  const stderr = expect.stringContaining('cannot tell what has changed');
  expect(runChanged('a.ts', 'nowhere')).toMatchObject({status: 2, stderr, calls: [NPM_CI]});
});

test('--release makes whole sweeps', () => {
  const callsOf = (...args) =>
    run([...args, 'known-bugs', 'outages']).calls.filter((call) => /verify|truth/.test(call));
  const [short, whole] = [callsOf(), callsOf('--release')];
  expect([short.length, whole.length]).toEqual([2, 3]);
  expect([short, whole].map((calls) => calls.some((call) => call.includes('verify --all')))).toEqual([false, true]);
});
