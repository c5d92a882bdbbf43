// What 0.9.0 stored about withheld causes and regressions opens whole, and its accept file keeps its meaning.
import {readFileSync, writeFileSync} from 'node:fs';
import {Decrypter} from 'age-encryption';
import {expect, onTestFinished, test, vi} from 'vitest';
import {readFound} from '../../runs/causes/found.ts';
import {readManifest} from '../../runs/output/manifest.ts';
import {readKeptBuilds} from '../../runs/state/kept-builds.ts';
import {readState} from '../../runs/state/state.ts';
import {readStoredPlans} from '../../runs/state/stored-plans.ts';
import {resultsIn} from '../testing/campaigns.ts';
import {contentsOf, etcdsim, jsonIn, unpackArchive} from '../testing/stored.ts';

const ACCEPT = '../0.9.0/accept.txt';

function inPublicJob() {
  const at = unpackArchive('0.9.0/campaign-withheld.tar');
  const secret = readFileSync(at('test-secret.key'), 'utf8');
  vi.stubEnv('ETCDSIM_REPOSITORY', 'public');
  vi.stubEnv('ETCDSIM_SECRET', secret);
  onTestFinished(() => void vi.unstubAllEnvs());
  const night = (...options) => etcdsim('campaign', at('plan-cve.json'), '--jobs', '1', '--out', at('out'), ...options);
  return {at, secret, night};
}

test.each([
  ['campaign-withheld.tar', 'night-1', 'state'],
  ['campaign-of-regression.tar', 'night-regression', 'state-regression'],
])('%s is read whole', (archive, night, state) => {
  const at = unpackArchive(`0.9.0/${archive}`);
  expect(readState(at(state))).toMatchObject(contentsOf(at(`${state}/state.json`)));
  expect(readManifest(at(night))).toMatchObject(contentsOf(at(`${night}/campaign.json`)));
  expect(readFound(at(night))).toMatchObject(contentsOf(at(`${night}/causes.json`)));
});

test('an encrypted record has its vulnerability', async () => {
  const {at, secret} = inPublicJob();
  const decrypter = new Decrypter();
  decrypter.addIdentity(/^AGE-\S+/m.exec(secret)[0]);
  writeFileSync(at('run.json'), await decrypter.decrypt(readFileSync(at('night-1/runs/mine-1/run.json.age'))));
  const {seed, findings} = jsonIn(at('run.json'));
  expect([seed, findings[0].rule]).toEqual([7488594568233969, 'access-without-permission']);
  expect((await etcdsim('check', at('run.json'))).status).toBe(1);
});

test('the merge of a withheld cause has its runs and records, and needs the secret', async () => {
  const {at} = inPublicJob();
  const merge = () =>
    etcdsim('campaign', 'merge', at('night-1'), '--state', at('state'), '--fail-on', 'new', '--out', at('merged'));
  expect(await merge()).toMatchObject({status: 1, stdout: expect.stringContaining('FAILED  1 cause in 2 runs')});
  expect(resultsIn(at('merged'))).toEqual(resultsIn(at('night-1')));
  const record = 'runs/mine-1/run.json.age';
  expect(readFileSync(at(`merged/${record}`))).toEqual(readFileSync(at(`night-1/${record}`)));
  vi.stubEnv('ETCDSIM_SECRET', '');
  expect(await merge()).toMatchObject({status: 2, stderr: expect.stringContaining('needs the secret')});
});

test('the next night knows the withheld cause by its alias', async () => {
  const {at, night} = inPublicJob();
  const {status, stdout} = await night('--seeds', '3..3', '--fail-on', 'new', '--state', at('state'), '--json');
  expect([status, JSON.parse(stdout).causes]).toMatchObject([0, [{name: 'withheld.f4ce86d4', status: 'open'}]]);
});

test.each([
  ['the alias', 0, 0],
  ['the hash', 1, 0],
  ['the name of another cause', 2, 1],
])('%s in the accept file keeps its meaning', async (_, place, status) => {
  const {at, night} = inPublicJob();
  writeFileSync(at('line.txt'), readFileSync(at(ACCEPT), 'utf8').split('\n')[place]);
  expect(await night('--seeds', '1..1', '--state', at('empty'), '--accept', at('line.txt'))).toMatchObject({status});
});

test('a regression fails its merge until it is accepted', async () => {
  const at = unpackArchive('0.9.0/campaign-of-regression.tar');
  const state = at('state-regression');
  expect(readKeptBuilds(state)).toEqual(jsonIn(at('state-regression/builds.json')).builds);
  expect(readStoredPlans(state)).toMatchObject(jsonIn(at('state-regression/plans.json')).plans);
  const merge = (...options) =>
    etcdsim('campaign', 'merge', at('night-regression'), '--state', state, '--fail-on', 'regression', ...options);
  const [{regression}] = jsonIn(at('state-regression/state.json')).causes;
  expect(await merge('--out', at('m1'))).toMatchObject({
    status: 1,
    stdout: expect.stringContaining('FAILED  1 regression in 1 run'),
  });
  expect(JSON.parse((await merge('--out', at('m3'), '--json')).stdout).causes).toMatchObject([{regression}]);
  expect(await merge('--out', at('m2'), '--accept', at(ACCEPT))).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('PASSED  no regression in 1 run'),
  });
});

test('the stored plan of the search gives its digest', async () => {
  const at = unpackArchive('0.9.0/campaign-withheld.tar');
  const plan = at('../0.9.0/plan-search.json');
  const {stdout} = await etcdsim('run', '--plan', plan, '--seed', '7', '--json', '--out', at('out'));
  expect(JSON.parse(stdout).digest).toBe('cc8ab7ca18b0d7c8');
});
