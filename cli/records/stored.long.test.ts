// Stored failures with every command that repeats them, stored plans and cases, and the folders of runs that could collide.

import {mkdirSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {expect, test, vi} from 'vitest';
import {isFullSweep, sampled} from '../../base/testing/sample.ts';
import {etcdsim, jsonIn, STORED_NAMES, unpackStored} from '../testing/stored.ts';

vi.setConfig({testTimeout: 600_000});
// Records of a checkout with changed files are never treated as those of the same code.
vi.mock('node:child_process', async (original) => {
  const real = await original<typeof import('node:child_process')>();
  const spawnSync = (command, args, options) =>
    command === 'git'
      ? {status: 0, stdout: args.includes('status') ? '' : 'abc1234\n'}
      : real.spawnSync(command, args, options);
  return {...real, spawnSync};
});

const linesIn = (path: string) =>
  readFileSync(path, 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));

test.each(
  sampled(
    STORED_NAMES.filter((name) => /failing|small/.test(name)),
    5,
  ),
)('%s is a violation', async (name) => {
  const at = unpackStored();
  const {status, stdout} = await etcdsim('run', at(name), '--json', '--no-explain', '--out', at('out'));
  const {verdict, digest, repeated} = JSON.parse(stdout);
  expect([status, verdict, repeated === undefined]).toEqual([1, 'violation', digest === jsonIn(at(name)).digest]);
});

test.runIf(isFullSweep)('a failure that its seed has lost is found with another one, by every command', async () => {
  const at = unpackStored();
  const stored = at('format-1/failing-run-passes-now.json');
  const replay = await etcdsim('replay', stored, '--json');
  const found = JSON.parse(replay.stdout);
  expect([replay.status, found.repeated]).toMatchObject([1, {failure: 'found', recordedSeed: 15}]);
  // Each command would make the same long search. In this copy it begins with the last seed that lacks the failure.
  const {seed} = found;
  const path = at('nearer.json');
  writeFileSync(path, JSON.stringify({...jsonIn(stored), seed: seed - 1}));
  const {repeated} = JSON.parse((await etcdsim('replay', path, '--json')).stdout);
  expect(repeated).toMatchObject({failure: 'found', recordedSeed: seed - 1});
  const stderr = expect.stringContaining(`but seed ${seed} has it`);
  for (const args of [
    ['logs', path],
    ['data-dir', 'export', path, at('m1')],
    ['run', path, '--as-case'],
  ])
    expect(await etcdsim(...args)).toMatchObject({status: 1, stderr});
  const cause = await etcdsim('known-bugs', 'cause', path, '--json');
  expect([cause.status, JSON.parse(cause.stdout)]).toMatchObject([0, {ids: ['14370'], repeated}]);
});

test.runIf(isFullSweep)(
  'explain keeps the files of another run, and its command repeats the run that it explains',
  async () => {
    const at = unpackStored();
    const path = at('format-2/run.json');
    writeFileSync(path, readFileSync(at('format-1/failing-run.json')));
    const kept = () => [readFileSync(path, 'utf8'), readFileSync(at('format-2/small.json'), 'utf8')];
    const before = kept();
    const {status, stdout} = await etcdsim('explain', path);
    expect([status, kept()]).toEqual([1, before]);
    const [, folder = ''] = /open +(\S+\/power-loss-\d+-[0-9a-f]{8})\/index\.html/.exec(stdout) ?? [];
    expect(dirname(folder)).toBe(at('format-2'));
    expect(stdout).toMatch(new RegExp(`original +\\S+ replay ${path}`));
    expect((await etcdsim('replay', join(folder, 'small.json'))).stdout).toContain(', as recorded');
  },
);

test('accept prints the cause of the minimal reproduction next to a run, and then that of the run', async () => {
  const at = unpackStored();
  await etcdsim('run', '19557', '--release', '3.5.16', '--no-explain', '--out', at('out'));
  const folder = at('out/kubeadm-learners-19557-1');
  writeFileSync(join(folder, 'small.json'), readFileSync(at('0.4.0/small.json')));
  const {stdout} = await etcdsim('known-bugs', 'accept', folder);
  expect(stdout.match(/^\S+/gm)).toEqual(['14370', '19557']);
});

test.runIf(isFullSweep)('a failure that no seed has is unknown, also in the record of that result', async () => {
  const at = unpackStored();
  const stored = jsonIn(at('format-2/small.json'));
  stored.plan.cluster.release = '3.5.16';
  writeFileSync(at('fixed.json'), JSON.stringify(stored));
  const {status, stdout} = await etcdsim('run', at('fixed.json'), '--json', '--out', at('out'));
  expect([status, JSON.parse(stdout)]).toMatchObject([3, {verdict: 'unknown', repeated: {failure: 'not-found'}}]);
  expect((await etcdsim('replay', at('out/power-loss-6/run.json'))).status).toBe(3);
});

test('another digest is an error only if the same code wrote the record as it is', async () => {
  const at = unpackStored();
  const {withCommit} = await import('../../explain/repeat/code-commit.ts');
  const made = JSON.parse((await etcdsim('replay', at('format-2/passing-run.json'), '--json')).stdout);
  const replay = async (record: object) => {
    writeFileSync(at('run.json'), JSON.stringify(record));
    const {status, stdout} = await etcdsim('replay', at('run.json'), '--json');
    return [status, JSON.parse(stdout).repeated?.reason];
  };
  expect(await replay(made)).toEqual([0, undefined]);
  expect(await replay({...made, seed: 2})).toEqual([0, 'changed-record']);
  expect(await replay({...made, plan: {...made.plan, safetyUs: 1_000_000}})).toEqual([0, 'changed-record']);
  expect(await replay(withCommit({...made, digest: '0'.repeat(16)}))).toEqual([4, 'not-deterministic']);
});

// The plan of `clients` needs a program, so stored-binaries.long.test.ts runs it.
test.each(
  sampled(
    STORED_NAMES.filter((name) => /plan-(?!clients)|case\.yaml|format-2\/(passing|case)-run/.test(name)),
    4,
  ),
)('%s runs', async (name) => {
  const at = unpackStored();
  expect((await etcdsim('run', at(name), '--seed', '1', '--out', at('out'))).status).toBe(0);
});

test('results.jsonl is continued with all its fields, and --accept takes the stored file', async () => {
  const at = unpackStored();
  const [failed, passed] = linesIn(at('format-2/results.jsonl'));
  const {seed} = JSON.parse((await etcdsim('replay', at('format-2/failing-run.json'), '--json')).stdout);
  const seeds = ['--seeds', `${seed}..${seed + 1}`, '--accept', at('format-2/accept.txt'), '--jobs', '1'];
  await etcdsim('run', at('format-2/failing-run.json'), ...seeds, '--no-explain', '--out', at('format-2'));
  await etcdsim('run', at('format-2/passing-run.json'), '--out', at('format-2'));
  const lines = linesIn(at('format-2/results.jsonl'));
  expect(lines.slice(0, 2)).toEqual([failed, passed]);
  expect(lines[3]).toMatchObject({accepted: true, folder: `power-loss-${seed}`});
  expect(Object.keys(lines[3])).toEqual(expect.arrayContaining(Object.keys(failed)));
  expect(Object.keys(lines[5])).toEqual(expect.arrayContaining(Object.keys(passed)));
});

test('a passing run keeps the failure of its seed, each page names its own record, and a repeated run its folder', async () => {
  const at = unpackStored();
  const failure = readFileSync(at('format-2/failing-run.json'), 'utf8');
  mkdirSync(at('out/power-loss-37'), {recursive: true});
  writeFileSync(at('out/power-loss-37/run.json'), failure);
  const args = ['run', 'power-loss', '--seed', '37', '--members', '1', '--release', '3.5.16', '--out', at('out')];
  for (const _ of [1, 2]) expect((await etcdsim(...args)).status).toBe(0);
  const [{folder}, second] = linesIn(at('out/results.jsonl'));
  expect([second.folder, readdirSync(at('out'))]).toEqual([folder, ['power-loss-37', folder, 'results.jsonl']]);
  expect(readFileSync(at('out/power-loss-37/run.json'), 'utf8')).toBe(failure);
  expect(readFileSync(at(`out/${folder}/run.html`), 'utf8')).toContain(`${folder}/run.json`);
  for (const out of ['out/power-loss-37/run.html', 'out/power-loss-37/run.json'])
    expect((await etcdsim('report', at(`out/${folder}/run.json`), '--out', at(out))).status).toBe(2);
});

test.runIf(isFullSweep)('cases with one name get a folder each, and campaigns a page each', async () => {
  const at = unpackStored();
  const files = ['format-1/case.yaml', 'format-2/case.yaml'].map(at);
  for (const file of files)
    writeFileSync(file, 'title: wrong\ncluster: {members: 1}\nsteps:\n  - {get: {key: a}, expect: {count: 1}}\n');
  for (const seeds of ['1..1', '2..2', '1..1'])
    await etcdsim('run', ...files, '--seeds', seeds, '--jobs', '2', '--no-explain', '--out', at('out'));
  const lines = linesIn(at('out/results.jsonl'));
  expect(new Set(lines.map(({folder}) => folder)).size).toBe(4);
  for (const {run, folder} of lines) expect(jsonIn(at(`out/${folder}/run.json`)).scenario).toBe(dirname(run));
  expect(readdirSync(at('out')).filter((name) => name.startsWith('campaign'))).toHaveLength(2);
});
