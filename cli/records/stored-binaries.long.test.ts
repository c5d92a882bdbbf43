// What the releases from 0.3.0 on stored about runs on a binary, Debian's 3.3.25 or a build of 3.7.5, opens whole and replays.

import {execFileSync} from 'node:child_process';
import {appendFileSync, cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync} from 'node:fs';
import {delimiter, join} from 'node:path';
import {afterEach, beforeEach, describe, expect, test, vi} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {BINARIES_VARIABLE, sha256Of} from '../../cluster/engines/binary/build-file.ts';
import {readFound} from '../../runs/causes/found.ts';
import {readManifest} from '../../runs/output/manifest.ts';
import {readState} from '../../runs/state/state.ts';
import {readStoredPlans} from '../../runs/state/stored-plans.ts';
import {resultsIn, startEtcdsim} from '../testing/campaigns.ts';
import {
  contentsOf,
  etcdsim,
  jsonIn,
  STORED_EXPERIMENT,
  STORED_OF_BINARIES,
  unpackArchive,
  unpackStored,
} from '../testing/stored.ts';

vi.setConfig({testTimeout: 600_000});
const folder = findRealBinaries().get('3.3.25');
const VERSIONS = ['0.3.0', '0.4.0'];
const OLD_CAUSE = {name: 'case-wrong-step-2', scenarios: [{runCount: 4}]};
const current = findCurrentBinaries().get('3.6.18');
const newest = findCurrentBinaries().get('3.7.5');

/** That etcd is linked dynamically, and a digest is promised only with the C library of the recording. */
const RECORDED_C_LIBRARY = 'glibc 2.36';

function hasRecordedCLibrary(): boolean {
  const library = execFileSync('getconf', ['GNU_LIBC_VERSION'], {encoding: 'utf8'}).trim();
  if (library === RECORDED_C_LIBRARY) return true;
  console.warn(`SKIPPED: the digests of stored runs on binaries; they need ${RECORDED_C_LIBRARY}, not ${library}`);
  return false;
}

test.each([
  ['0.3.0/campaign-of-binary.tar', 5, [OLD_CAUSE]],
  ['0.4.0/campaign-of-binary.tar', 5, [OLD_CAUSE]],
  ['0.4.0/campaign-of-change.tar', 2, []],
])(
  '%s has a baseline, is read whole, and its merge has the same causes and runs',
  async (archive, planCount, causes) => {
    const at = unpackArchive(archive);
    expect(readManifest(at('campaign'))).toMatchObject(contentsOf(at('campaign/campaign.json')));
    expect(readFound(at('campaign'))).toMatchObject(contentsOf(at('campaign/causes.json')));
    expect(readState(at('state'))).toMatchObject(contentsOf(at('state/state.json')));
    expect(readStoredPlans(at('state'))).toHaveLength(planCount);
    expect(readStoredPlans(at('state'))).toMatchObject(jsonIn(at('state/plans.json')).plans);
    const {stdout} = await etcdsim('campaign', 'merge', at('campaign'), '--out', at('out'), '--json');
    expect(JSON.parse(stdout).causes).toMatchObject(causes);
    expect(resultsIn(at('out'))).toEqual(resultsIn(at('campaign')));
    if (causes.length > 0) expect(readdirSync(at('out/runs'))).toEqual(readdirSync(at('campaign/runs')));
  },
);

test.each([
  ['0.5.0/campaign-of-experiments.tar', 'runs', 1],
  ['0.5.0/campaign-of-costs.tar', 'cost', 44],
])('%s is read whole, and its merge has the same results, and the files in %s/', async (archive, kept, count) => {
  const at = unpackArchive(archive);
  expect(readManifest(at('campaign'))).toMatchObject(contentsOf(at('campaign/campaign.json')));
  expect(readFound(at('campaign'))).toMatchObject(contentsOf(at('campaign/causes.json')));
  expect(readState(at('state'))).toMatchObject(contentsOf(at('state/state.json')));
  const {status} = await etcdsim('campaign', 'merge', at('campaign'), '--state', at('state'), '--out', at('out'));
  // The campaign was written to ex/campaign, and its commands must now lead to the merged files.
  const moved = JSON.stringify(resultsIn(at('campaign'))).replaceAll('ex/campaign/runs/', `${at('out/runs')}/`);
  expect([status, resultsIn(at('out'))]).toEqual([0, JSON.parse(moved)]);
  expect(readdirSync(at(`out/${kept}`))).toHaveLength(count);
  expect(readdirSync(at(`out/${kept}`))).toEqual(readdirSync(at(`campaign/${kept}`)));
});

test('the differential test of 0.6.0 is read whole, and its merge has the same cause and changes', async () => {
  const at = unpackArchive('0.6.0/campaign-of-differential-test.tar');
  expect(readManifest(at('campaign'))).toMatchObject(contentsOf(at('campaign/campaign.json')));
  expect(readFound(at('campaign'))).toMatchObject(contentsOf(at('campaign/causes.json')));
  expect(readState(at('state'))).toMatchObject(contentsOf(at('state/state.json')));
  expect(await etcdsim('campaign', 'merge', at('campaign'), '--state', at('state'), '--out', at('out'))).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('FAILED  1 new cause in 16 runs; 6 changes of behaviour'),
  });
  const moved = JSON.stringify(resultsIn(at('campaign'))).replaceAll('d/campaign/runs/', `${at('out/runs')}/`);
  expect(resultsIn(at('out'))).toEqual(JSON.parse(moved));
  expect(readdirSync(at('out/causes'))).toHaveLength(1);
});

/** Another release of Go builds another binary from the same modules. */
function isRecordedBuild(): boolean {
  if (newest === undefined) return false;
  if (sha256Of(join(newest, 'etcd')).startsWith('1c62137fe1daf539')) return true;
  console.warn('SKIPPED: the replay of the stored experiment; it needs the 3.7.5 that Go 1.26.8 builds');
  return false;
}

test.runIf(isFullSweep && isRecordedBuild())(
  'the experiment of 0.5.0 has its digests, from its record and from its plan',
  async () => {
    const at = unpackStored();
    symlinkSync(newest, at('3.7.5'));
    const resultOf = async (...args: string[]) => {
      const {stdout, stderr} = await startEtcdsim([...args, '--json'], at('.'), {XDG_STATE_HOME: at('named')}).end();
      expect(stdout, stderr).not.toBe('');
      return JSON.parse(stdout);
    };
    const {digest, verdict, operations} = jsonIn(at(STORED_EXPERIMENT.record));
    const run = ['run', '--plan', STORED_EXPERIMENT.plan, '--seed', '6385168928000004', '--no-explain'];
    expect(await resultOf(...run, '--binary', '/proc/self/cwd/3.7.5')).toMatchObject({digest: '123c5afff2389e01'});
    expect(await resultOf('replay', STORED_EXPERIMENT.record)).toMatchObject({digest, verdict, operations});
  },
);

test.runIf(isRecordedBuild())('the minimal reproduction of 0.6.0 has its digest on the changed build', async () => {
  const at = unpackStored();
  cpSync(newest, at('3.7.5b'), {recursive: true, dereference: true});
  const binary = readFileSync(at('3.7.5b/etcd'));
  binary.write('etcdserver: key is NOT provided', binary.indexOf('etcdserver: key is not provided'));
  writeFileSync(at('3.7.5b/etcd'), binary);
  const record = at('0.6.0/differential-run.json');
  const named = readdirSync(at('3.7.5b')).map((name) => at(`3.7.5b/${name}`));
  const variables = {[BINARIES_VARIABLE]: named.join(delimiter), XDG_STATE_HOME: at('named')};
  const {stdout, stderr} = await startEtcdsim(['replay', record, '--json'], at('.'), variables).end();
  expect(stdout, stderr).not.toBe('');
  const {digest, verdict, operations} = jsonIn(record);
  expect(JSON.parse(stdout)).toMatchObject({digest, verdict, operations});
});

describe.runIf(folder !== undefined)('with that binary', () => {
  beforeEach(
    () => void vi.stubEnv(BINARIES_VARIABLE, ['etcd', 'etcdctl'].map((name) => join(folder, name)).join(delimiter)),
  );
  afterEach(() => void vi.unstubAllEnvs());

  test('it is the one of the records', () => expect(sha256Of(join(folder, 'etcd'))).toMatch(/^80b3bfff84c0ffe2/));

  test.each([
    ...STORED_OF_BINARIES.map((name) => [name, name]),
    ...VERSIONS.map((version) => [`${version}/binary-served-journal.jsonl`, `${version}/binary-served-run.json`]),
  ])('%s is replayed with its digest', async (name, recordName) => {
    const at = unpackStored();
    const {digest, verdict, operations} = jsonIn(at(recordName));
    const replayed = JSON.parse((await etcdsim('replay', at(name), '--json')).stdout);
    expect(replayed.operations.length).toBeGreaterThan(0);
    if (hasRecordedCLibrary()) expect(replayed).toMatchObject({digest, verdict, operations});
  });

  test.each(STORED_OF_BINARIES)('%s has a page, and its failure can be accepted', async (name) => {
    const at = unpackStored();
    expect((await etcdsim('report', at(name), '--out', at('page.html'))).status).toBe(0);
    const isFailed = jsonIn(at(name)).verdict === 'violation';
    expect((await etcdsim('known-bugs', 'accept', at(name), '--hash')).status).toBe(isFailed ? 0 : 2);
  });
});

// The stored paths of binaries begin with /proc/self/cwd.
describe.runIf(folder !== undefined)('with that binary in its stored place', () => {
  test('the files that were named to 0.4.0 need not be named again', async () => {
    const at = unpackArchive('0.4.0/named-files.tar');
    symlinkSync(folder, at('3.3.25'));
    const replay = (state: string) =>
      startEtcdsim(['replay', '../0.4.0/program-run.json', '--json'], at('.'), {XDG_STATE_HOME: at(state)}).end();
    expect(await replay('empty')).toMatchObject({code: 2, stderr: expect.stringContaining('named only by the record')});
    const {code, stdout, stderr} = await replay('.');
    expect(code, stderr).toBe(1);
    expect(JSON.parse(stdout).program).toMatchObject({
      exitCode: jsonIn(at('../0.4.0/program-run.json')).program.exitCode,
    });
  });

  test('the next campaign of a change takes the state of 0.4.0, and keeps its results', async () => {
    const at = unpackArchive('0.4.0/campaign-of-change.tar');
    symlinkSync(folder, at('3.3.25'));
    cpSync(folder, at('3.3.25b'), {recursive: true, dereference: true});
    appendFileSync(at('3.3.25b/etcd'), '\n');
    const [results, plans] = [resultsIn(at('campaign')), readStoredPlans(at('state'))];
    const earlier = jsonIn(at('campaign/campaign.json')).startedAt.slice(0, 19).replaceAll(':', '-');
    const runs = 'healthy --members 1 --for 2s --binary ./3.3.25b --baseline ./3.3.25 --seeds 4..4';
    const args = `campaign ${runs} --id night-5 --jobs 1 --out campaign --state state`.split(' ');
    const {code, stdout, stderr} = await startEtcdsim(args, at('.'), {XDG_STATE_HOME: at('named')}).end();
    expect(code, stdout + stderr).toBe(0);
    expect(readState(at('state')).nights.map(({id}) => id)).toEqual(['night-4', 'night-5']);
    expect(readStoredPlans(at('state')).map(({plan}) => plan)).toEqual(
      expect.arrayContaining(plans.map(({plan}) => plan)),
    );
    expect(resultsIn(at(`campaign/earlier/${earlier}`))).toEqual(results);
  });
});

test.runIf(current !== undefined).each(VERSIONS)(
  'the plan of `clients` of %s, which is for 3.6, runs with a program',
  async (version) => {
    const plan = [
      `${version}/plan-clients.json`,
      '--seed',
      '1',
      '--set',
      'cluster.release=3.6.18',
      '--binary',
      current,
    ];
    const args = ['run', ...plan, '--no-explain', '--json', '--', join(current, 'etcdctl'), 'get', 'a'];
    const {stdout, stderr} = await startEtcdsim(args, unpackStored()('.')).end();
    expect(stdout, stderr).not.toBe('');
    // One request is over before the first fault.
    expect(JSON.parse(stdout)).toMatchObject({program: {exitCode: 0}, findings: [{rule: 'program-without-faults'}]});
  },
);
