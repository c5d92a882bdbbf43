// Only an experiment gives a run the number of a bug, and no list of ours accepts a run.
import {expect, test} from 'vitest';
import {ALL_SCENARIOS} from '../../scenarios/catalog.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {LAGGING_FOLLOWERS, LOST_WRITE, runStored, runUntil} from '../../scenarios/testing/plans.ts';
import {attribute, causeToAccept} from './attribute.ts';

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

test('no scenario accepts findings by itself', () => {
  for (const {name} of ALL_SCENARIOS) expect([name, planOf(name, {seed: 1}).accept ?? []]).toEqual([name, []]);
});
