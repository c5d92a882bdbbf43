// Only an experiment gives a run the number of a bug, and no list of ours accepts a run.
import {expect, test} from 'vitest';
import {ALL_SCENARIOS} from '../../scenarios/catalog.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {NO_WEIGHTS} from '../../scenarios/search/draw.ts';
import {LAGGING_FOLLOWERS, LOST_WRITE, runStored, runUntil} from '../../scenarios/testing/plans.ts';
import {attribute, causeToAccept, hasOtherThan} from './attribute.ts';

test('a run is accepted for its own bug, and not for another one of its release', async () => {
  const record = runUntil(LOST_WRITE, ({verdict}) => verdict === 'violation');
  const causes = [await causeToAccept(record, ['15271']), await causeToAccept(record, ['15271', '14370'])];
  expect(causes).toEqual([{}, {cause: '14370'}]);
});

test('a new defect with the symptom of an accepted bug does not get its number', async () => {
  const plan = {...LAGGING_FOLLOWERS, cluster: {memberCount: 3, release: '3.4.20'}, safetyUs: 1_000_000};
  const record = runStored(plan, {seed: 1, plant: 'stale-read'});
  const given = {changes: [], accepted: ['14370']};
  const {diagnosis} = await attribute(record, 'the run', given);
  expect([record.verdict, diagnosis.cure]).toEqual(['violation', {kind: 'no-defect'}]);
});

/**
 * The fix of #18089 brings #19179, which the catalogue does not list for 3.5.0, so it stands for a new bug. It needs a
 * restart just after the compaction. The links are so slow that members repeat their reads, which makes #20418 act.
 */
const HIDDEN_BUG = {
  cluster: {release: '3.5.0+18089', memberCount: 3},
  exemptions: false,
  world: {linkLatencyUsMin: 130_000, linkLatencyUsSpread: 20_000},
  traffic: {clientCount: 6, keyCount: 2, operationsPerSecond: 20, weights: {...NO_WEIGHTS, get: 2, put: 1}},
  faults: [{kind: 'kill', atUs: 9_000_000, durationUs: 100_000, target: {who: 'followers', count: 1}}],
  requests: [
    {
      atUs: 7_000_000,
      target: {who: 'leader'},
      calls: [
        {op: 'call', rpc: 'KV/Put', request: {key: 'a', value: '1'}},
        {op: 'call', rpc: 'KV/DeleteRange', request: {key: 'a'}},
        {op: 'sleep', us: 1},
        {op: 'call', rpc: 'KV/Compact', request: {revision: {$: 'rev', from: 'head', plus: 0}}},
      ],
    },
  ],
  safetyUs: 10_000_000,
};

test('a bug whose fix only moves the timing does not accept the failure of another one', async () => {
  const passesByLuck = (seed: number) => runStored(HIDDEN_BUG, {seed, fixes: ['20418']}).verdict === 'ok';
  const record = runUntil(HIDDEN_BUG, ({verdict, seed}) => verdict === 'violation' && passesByLuck(seed), 7);
  expect(await causeToAccept(record, ['20418'])).toEqual({});
  expect((await attribute(record, 'the run', {changes: [], accepted: ['20418']})).diagnosis.cure).toBeUndefined();
  const cure = {kind: 'fixes', ids: ['20418'], needs: [], evidence: 'likely'} as const;
  expect(await hasOtherThan({cure, certainty: 'proven'}, record, 'the run')).toBe(true);
});

test('no scenario accepts findings by itself', () => {
  for (const {name} of ALL_SCENARIOS) expect([name, planOf(name, {seed: 1}).accept ?? []]).toEqual([name, []]);
});
