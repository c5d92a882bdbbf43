import {expect, test} from 'vitest';
import {Transcript} from '../../cluster/control/members/transcript.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {UNLIMITED} from '../repeat/budget.ts';
import {failedRunIn} from './failure.ts';
import {passingVariations} from './nearest-variations.ts';

test('the wrong count of 3.0.4 needs the limit of its range, and no other field', () => {
  const puts = ['a', 'b', 'c'].map((key) => ({op: 'call', rpc: 'KV/Put', request: {key, value: 'v'}}));
  const range = {op: 'call', rpc: 'KV/Range', request: {key: 'a', range_end: 'd', limit: 1, keys_only: true}};
  const plan = parsePlan(
    {
      planVersion: 1,
      cluster: {release: '3.0.4', memberCount: 1},
      traffic: {clientCount: 1, operationsPerSecond: 0.001},
      exemptions: false,
      requests: [{atUs: 2_500_000, target: {who: 'named', names: ['m1']}, calls: [...puts, range]}],
      safetyUs: 3_000_000,
    },
    'test',
  );
  const transcript = new Transcript();
  const run = failedRunIn(runPlan(plan, {seed: 1, transcript}).record, plan);
  expect(passingVariations(run, {transcript, rpc: 'KV/Range'}, UNLIMITED)).toBe('Passes without limit');
});
