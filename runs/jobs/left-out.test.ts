// An ok says which checks did not apply and which traffic was not sent, in its record and in the summary of a campaign.

import {expect, test} from 'vitest';
import {must} from '../../base/assert.ts';
import {checkHistory} from '../../checkers/check-history.ts';
import {leftOutLines, leftOutOf, leftOutSummary} from '../../history/left-out.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {bisect} from '../../library/file/bisect.ts';
import {loadData} from '../../library/file/load-case.ts';
import {runCase} from '../../library/run/simulate.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {undrawnTraffic} from '../../scenarios/search/undrawn.ts';
import {lineOf} from '../output/result-line.ts';
import {fakeResults} from '../testing/fake-shards.ts';
import {runJob} from './run-job.ts';

function run(release: string, watcherCount: number) {
  const overrides = Object.entries({
    'cluster.release': release,
    safetyUs: 2_000_000,
    'traffic.watcherCount': watcherCount,
    'traffic.workloads': {leaseHolders: 1},
  }).map(([path, value]) => ({path, value}));
  return runJob({scenario: 'healthy', seed: 1, overrides, twice: false, wantRecord: true});
}

const namesIn = (parts: readonly {name: string}[] = []) => parts.map(({name}) => name);

test('the record has what this run skipped, and a campaign counts it', async () => {
  const [old, recent] = [await run('3.4.19', 0), await run('3.7.1', 1)];
  expect([old.verdict, recent.verdict]).toEqual(['ok', 'ok']);
  const {leftOut} = decodeRunRecord(old.record ?? '', 'the record');
  expect(leftOut).toContainEqual({kind: 'check', name: 'watches'});
  expect(leftOut).toContainEqual({kind: 'traffic', name: 'negative-lease-ids', bugs: ['#12535']});
  expect(recent.leftOut).toEqual([]);
  const {tally} = fakeResults(['healthy']);
  for (const result of [old, old, recent, {...old, verdict: 'unknown' as const}]) tally.add(lineOf(result), {result});
  expect(tally.leftOut).toContainEqual({kind: 'check', name: 'watches', runCount: 2});
});

test('plans with steps have no users', () => {
  expect(undrawnTraffic(planOf('replace-all-members', {seed: 1}))).toContain('users-with-steps');
});

test('a case that ends broken says that progress was not demanded', async () => {
  const body = async () => undefined;
  expect(namesIn((await runCase({members: 1}, body)).leftOut)).toEqual(['watches', 'leases']);
  expect(namesIn((await runCase({members: 1, endsBroken: 'a test'}, body)).leftOut)).toContain('progress');
});

test('bisect has it for the releases that pass, and check has that of the record', async () => {
  const [one] = loadData('a.case.yaml', 'title: t\ncluster: {members: 1}\nsteps: [{put: {key: k, value: v}}]');
  const rows = await bisect(must(one, 'a case'), '3.6.0-3.6.1');
  expect(rows.map(({leftOut}) => namesIn(leftOut))).toEqual([['watches', 'leases']]);
  const {record = '', leftOut} = await run('3.4.19', 0);
  expect(checkHistory(record, {place: 'run.json'}).leftOut).toEqual(leftOut);
});

test('the summary is one clause for each kind, and the details are one line for each', () => {
  expect([leftOutLines([]), leftOutSummary([])]).toEqual([[], undefined]);
  const parts = leftOutOf(['paused-leader', 'leases', 'watches', 'negative-lease-ids']);
  expect(leftOutSummary(parts)).toBe(
    'no watches or leases were used; 1 kind of request was left out to avoid known bugs; 1 known bug was tolerated',
  );
  expect(leftOutLines(parts)).toEqual([
    'not checked: watches, leases (none in the run)',
    'not sent, to avoid known bugs: negative lease ids (#12535)',
    'tolerated as a known bug: a lease ended early after its leader was paused (#15247)',
  ]);
});
