// Some of our cases are named after advisories, so a public job must not say which test a withheld run was.

import {existsSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {generateIdentity} from 'age-encryption';
import {expect, onTestFinished, test} from 'vitest';
import {isFullSweep} from '../../base/testing/sample.ts';
import {shippedCaseFiles} from '../../runs/shipped-cases.ts';
import {newFolder, resultsIn, start, startEtcdsim} from '../testing/campaigns.ts';

const ADVISORY = /CVE-|GHSA-/;
const CASES = shippedCaseFiles()
  .filter((file) => ADVISORY.test(file))
  .map((file) => join(process.cwd(), file));
const CAMPAIGN = ['campaign', '--release', '3.5.5', '--jobs', '1', '--id', 'night 1'];

function publicJob(secret = '') {
  const cwd = newFolder();
  onTestFinished(() => rmSync(cwd, {recursive: true}));
  const env = {ETCDSIM_REPOSITORY: 'public', ETCDSIM_SECRET: secret, GITHUB_ACTIONS: 'true'};
  return {cwd, env, etcdsim: (...words) => startEtcdsim(words, cwd, env).end()};
}

/** The manifest and the command of the job list all tests, whether or not they have failed. */
function placesThatTell(cwd, {stdout, stderr}, telling = ADVISORY) {
  const files = readdirSync(cwd, {recursive: true, withFileTypes: true})
    .filter((entry) => entry.isFile() && entry.name !== 'campaign.json')
    .map((entry) => join(entry.parentPath, entry.name));
  const texts = [['the log', stdout + stderr], ...files.map((path) => [path, path + readFileSync(path, 'latin1')])];
  return texts.flatMap(([place, text]) => (telling.test(text.replace(/"command":"[^"]*"/g, '')) ? place : []));
}

test('with a secret, nothing names the cases that have failed, and their names accept them', async () => {
  const {cwd, etcdsim} = publicJob(await generateIdentity());
  const night = await etcdsim(...CAMPAIGN, ...CASES, '--seeds', '1..1', '--out', 'out');
  expect([night.code, resultsIn(join(cwd, 'out')).map(({rule}) => rule)]).toEqual([1, CASES.map(() => 'withheld')]);
  expect(CASES.length).toBeGreaterThan(4);
  expect(placesThatTell(cwd, night)).toEqual([]);
  expect(readFileSync(join(cwd, 'out/junit.xml'), 'utf8')).not.toContain('permissions are enforced');

  writeFileSync(join(cwd, 'accept.txt'), (await etcdsim('known-bugs', 'accept', 'out')).stdout);
  const merge = await etcdsim('campaign', 'merge', 'out', '--accept', 'accept.txt', '--require-all', '--out', 'merged');
  expect([merge.code, placesThatTell(cwd, merge)]).toEqual([0, []]);
  expect(readdirSync(join(cwd, 'merged/runs'))).toEqual(CASES.map((_, at) => `withheld-${at}`));
});

const call = (rpc, request, as) => ({op: 'call', rpc, request, as});

/** CVE-2026-33343: a nested transaction needs no permission. */
const NESTED_PUT = {
  planVersion: 1,
  cluster: {release: '3.5.16', memberCount: 1},
  safetyUs: 2_500_000,
  traffic: {clientCount: 1, operationsPerSecond: 0.001, watcherCount: 0, leaseHolderCount: 0},
  requests: [
    {
      atUs: 2_000_000,
      target: {who: 'leader'},
      calls: [
        ...['root', 'alice'].map((name) => call('Auth/UserAdd', {name, password: 'pw'})),
        call('Auth/RoleAdd', {name: 'root'}),
        call('Auth/UserGrantRole', {user: 'root', role: 'root'}),
        call('Auth/AuthEnable'),
        call('KV/Txn', {success: [{request_txn: {success: [{request_put: {key: 'hidden-key'}}]}}]}, 'alice'),
      ],
    },
  ],
};

test('a withheld cause is replayed from its encrypted record, and resolved by the release with the fix', async () => {
  const {cwd, etcdsim} = publicJob(await generateIdentity());
  const night = async (plan, release) => {
    writeFileSync(join(cwd, 'plan.json'), JSON.stringify(plan));
    const given = ['--release', release, '--seeds', '1..1', '--jobs', '1', '--state', 'state', '--out', release];
    const {code, stdout, stderr} = await etcdsim('campaign', 'plan.json', ...given, '--json');
    rmSync(join(cwd, 'plan.json'));
    const told = plan === NESTED_PUT ? [] : placesThatTell(cwd, {stdout, stderr}, /hidden-key|without-permission|CVE-/);
    const {causes} = JSON.parse(stdout);
    const records = causes.flatMap(({withheld}) => withheld?.record ?? []);
    const hasRecord = records.some((one) => existsSync(join(cwd, release, one)));
    rmSync(join(cwd, release), {recursive: true});
    return [code, causes.map(({status}) => status), hasRecord, told];
  };
  const quiet = {...NESTED_PUT, requests: []};
  expect(await night(NESTED_PUT, '3.5.16')).toEqual([1, ['new'], true, []]);
  expect(await night(quiet, '3.5.17')).toEqual([1, ['open'], true, []]);
  expect(await night(quiet, '3.5.37')).toEqual([0, ['resolved'], false, []]);
});

test.runIf(isFullSweep)(
  'without a secret, the merge has a command that repeats all shards, and shows the cause',
  async () => {
    const {cwd, env, etcdsim} = publicJob();
    const words = [...CAMPAIGN, 'CVE-2026-33343', '--seeds', '1..2', '--state', 'state'];
    for (const index of [1, 2]) await etcdsim(...words, '--shard', `${index}/2`, '--out', `shard-${index}`);
    const merge = await etcdsim(
      'campaign',
      'merge',
      'shard-1',
      'shard-2',
      '--state',
      'merged',
      '--out',
      'out',
      '--json',
    );
    const [{command, scenarios, runs}] = JSON.parse(merge.stdout).causes;
    expect([merge.code, scenarios, runs]).toEqual([1, [{scenario: '(withheld)', runCount: 2}], []]);
    const again = await start('sh', ['-c', `${command} --out again --json`], cwd, env).end();
    expect(JSON.parse(again.stdout).causes).toMatchObject([{name: 'CVE-2026-33343', scenarios: [{runCount: 2}]}]);
  },
);
