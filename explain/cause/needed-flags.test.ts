// A title names a flag only if the failure needs it.

import {expect, test} from 'vitest';
import {must} from '../../base/assert.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {PLAN_VERSION} from '../../scenarios/plan/plan-schema.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {Budget, UNLIMITED} from '../repeat/budget.ts';
import {failedRunIn} from './failure.ts';
import {neededFlags} from './needed-flags.ts';

test('#13508 needs lease checkpoints, and no limit of transactions', () => {
  const needed = {'experimental-enable-lease-checkpoint': 'true'};
  const cluster = {release: '3.5.1', memberCount: 1, flags: {...needed, 'max-txn-ops': '100'}};
  const steps = [{kind: 'wait-healthy'}, {kind: 'audit', part: 'leases', rounds: 1}];
  const plan = parsePlan({planVersion: PLAN_VERSION, cluster, steps, safetyUs: 1_000_000}, 'plan');
  const run = must(failedRunIn(runPlan(plan, {seed: 1}).record, plan), 'the run fails');
  expect(neededFlags(run, UNLIMITED)).toEqual(needed);
  expect(neededFlags(run, new Budget(0))).toEqual({});
});
