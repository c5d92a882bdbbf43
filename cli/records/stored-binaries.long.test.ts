// What 0.3.0 stored about runs on a binary, Debian's 3.3.25, opens whole and replays.
import {execFileSync} from 'node:child_process';
import {readdirSync} from 'node:fs';
import {delimiter, join} from 'node:path';
import {afterEach, beforeEach, describe, expect, test, vi} from 'vitest';
import {findCurrentBinaries, findRealBinaries} from '../../base/testing/outside.ts';
import {BINARIES_VARIABLE, sha256Of} from '../../cluster/binary/build-file.ts';
import {readFound} from '../../commands/campaign/causes/found.ts';
import {readManifest} from '../../commands/campaign/output/manifest.ts';
import {readState} from '../../commands/campaign/state/state.ts';
import {readStoredPlans} from '../../commands/campaign/state/stored-plans.ts';
import {resultsIn, startEtcdsim} from '../testing/campaigns.ts';
import {contentsOf, etcdsim, jsonIn, STORED_OF_BINARIES, unpackArchive, unpackStored} from '../testing/stored.ts';

vi.setConfig({testTimeout: 600_000});
const folder = findRealBinaries().get('3.3.25');
const current = findCurrentBinaries().get('3.6.18');

/** That etcd is linked dynamically, and a digest is promised only with the C library of the recording. */
const RECORDED_C_LIBRARY = 'glibc 2.36';

function hasRecordedCLibrary(): boolean {
  const library = execFileSync('getconf', ['GNU_LIBC_VERSION'], {encoding: 'utf8'}).trim();
  if (library === RECORDED_C_LIBRARY) return true;
  console.warn(`SKIPPED: the digests of stored runs on binaries; they need ${RECORDED_C_LIBRARY}, not ${library}`);
  return false;
}

test('a campaign with a baseline is read whole, and its merge has the same cause and runs', async () => {
  const at = unpackArchive('0.3.0/campaign-of-binary.tar');
  expect(readManifest(at('campaign'))).toMatchObject(contentsOf(at('campaign/campaign.json')));
  expect(readFound(at('campaign'))).toMatchObject(contentsOf(at('campaign/causes.json')));
  expect(readState(at('state'))).toMatchObject(contentsOf(at('state/state.json')));
  expect(readStoredPlans(at('state'))).toHaveLength(5);
  expect(readStoredPlans(at('state'))).toMatchObject(jsonIn(at('state/plans.json')).plans);
  const {stdout} = await etcdsim('campaign', 'merge', at('campaign'), '--out', at('out'), '--json');
  expect(JSON.parse(stdout).causes).toMatchObject([{name: 'case-wrong-step-2', scenarios: [{runCount: 4}]}]);
  expect(resultsIn(at('out'))).toEqual(resultsIn(at('campaign')));
  expect(readdirSync(at('out/runs'))).toEqual(readdirSync(at('campaign/runs')));
});

describe.runIf(folder !== undefined)('with that binary', () => {
  beforeEach(
    () => void vi.stubEnv(BINARIES_VARIABLE, ['etcd', 'etcdctl'].map((name) => join(folder, name)).join(delimiter)),
  );
  afterEach(() => void vi.unstubAllEnvs());

  test('it is the one of the records', () => expect(sha256Of(join(folder, 'etcd'))).toMatch(/^80b3bfff84c0ffe2/));

  test.each([
    ...STORED_OF_BINARIES.map((name) => [name, name]),
    ['0.3.0/binary-served-journal.jsonl', '0.3.0/binary-served-run.json'],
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

test.runIf(current !== undefined)('the plan of `clients`, which is for 3.6, runs with a program', async () => {
  const plan = ['0.3.0/plan-clients.json', '--seed', '1', '--set', 'cluster.release=3.6.18', '--binary', current];
  const args = ['run', ...plan, '--no-explain', '--json', '--', join(current, 'etcdctl'), 'get', 'a'];
  const {stdout, stderr} = await startEtcdsim(args, unpackStored()('.')).end();
  expect(stdout, stderr).not.toBe('');
  // One request is over before the first fault.
  expect(JSON.parse(stdout)).toMatchObject({program: {exitCode: 0}, findings: [{rule: 'program-without-faults'}]});
});
