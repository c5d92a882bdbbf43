// What 0.8.0 stored about a Go client, a proxy, TLS and leaks opens whole without its binaries.

import {readdirSync, readFileSync} from 'node:fs';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {sampled} from '../../base/testing/sample.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {readFound} from '../../runs/causes/found.ts';
import {readManifest} from '../../runs/output/manifest.ts';
import {parseAccepted} from '../../runs/results/accepted-failures.ts';
import {readState} from '../../runs/state/state.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {resultsIn} from '../testing/campaigns.ts';
import {contentsOf, etcdsim, jsonIn, STORED_OF_PROCESSES, unpackArchive, unpackStored} from '../testing/stored.ts';

const RECORDS = STORED_OF_PROCESSES.filter((name) => /(run|small)\.json$/.test(name));
const PLANS = STORED_OF_PROCESSES.filter((name) => name.includes('plan-'));
const binary = findRealBinaries().get('3.5.16');

test('all of them are tested', () => expect([RECORDS.length, PLANS.length]).toEqual([6, 2]));

test.each(RECORDS)('%s is read whole, keeps its verdict, and has a page', async (name) => {
  const at = unpackStored();
  const stored = jsonIn(at(name));
  expect(decodeRunRecord(readFileSync(at(name), 'utf8'), name)).toMatchObject(stored);
  expect((await etcdsim('check', at(name))).status).toBe(stored.verdict === 'violation' ? 1 : 0);
  expect((await etcdsim('report', at(name), '--out', at('page.html'))).status).toBe(0);
  expect(readFileSync(at('page.html'), 'utf8')).toContain(stored.digest);
});

test.each(PLANS)('%s is read whole', (name) => {
  const stored = jsonIn(unpackStored()(name));
  expect(parsePlan(stored)).toMatchObject(stored);
});

test('the accept file has the lines that its records give', async () => {
  const at = unpackStored();
  const lineOf = async (name, ...more) => (await etcdsim('known-bugs', 'accept', at(`0.8.0/${name}`), ...more)).stdout;
  const lines = [
    await lineOf('leak-run.json'),
    await lineOf('tls-failing-run.json'),
    await lineOf('leak-run.json', '--hash'),
  ];
  const stored = readFileSync(at('0.8.0/accept.txt'), 'utf8');
  expect(parseAccepted(lines.join(''), 'lines')).toEqual(parseAccepted(stored, 'accept.txt'));
});

test.each([
  ['campaign-of-search.tar', 'night-1', 'state', 'PASSED  2 runs, no failure'],
  ['campaign-of-leak.tar', 'night-2', 'state-leak', 'PASSED  1 run, no failure except 1 accepted one'],
])('%s is read whole, and its merge has the same runs', async (archive, night, state, verdict) => {
  const at = unpackArchive(`0.8.0/${archive}`);
  expect(readState(at(state))).toMatchObject(contentsOf(at(`${state}/state.json`)));
  expect(readManifest(at(night))).toMatchObject(contentsOf(at(`${night}/campaign.json`)));
  expect(readFound(at(night))).toMatchObject(contentsOf(at(`${night}/causes.json`)));
  const options = ['--state', at(state), '--accept', at('../0.8.0/accept.txt'), '--out', at('merged')];
  const merge = await etcdsim('campaign', 'merge', at(night), ...options);
  expect(merge).toMatchObject({status: 0, stdout: expect.stringContaining(verdict)});
  const runsIn = (folder) => resultsIn(at(folder)).map(({scenario, seed, digest}) => [scenario, seed, digest]);
  expect(runsIn('merged')).toEqual(runsIn(night));
  expect(readdirSync(at('merged'))).toContain('index.html');
});

// The leak is a race during the examination, which is no part of the digest. So a replay may need another seed for it.
test.runIf(binary !== undefined).each(sampled(['leak-run.json', 'leak-small.json'], 1))(
  'the seed of %s gives its digest, and a replay its leak',
  async (name) => {
    const at = unpackStored();
    const path = at(`0.8.0/${name}`);
    const {seed, digest, findings} = jsonIn(path);
    await etcdsim('run', '--plan', path, '--seed', `${seed}`, '--binary', binary, '--no-explain', '--out', at('again'));
    expect(resultsIn(at('again'))).toMatchObject([{digest}]);
    const {status, stdout} = await etcdsim('replay', path, '--binary', binary, '--json');
    expect([status, JSON.parse(stdout)]).toMatchObject([1, {findings: [{rule: findings[0].rule}]}]);
  },
);
