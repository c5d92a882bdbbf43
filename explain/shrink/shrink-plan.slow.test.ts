// A failing plan becomes small and still fails for the same reason; limits end the search.

import {expect, test} from 'vitest';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {parsePlan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {UNLIMITED} from '../repeat/budget.ts';
import type {ShrinkLimits} from './best-plan.ts';
import {shrinkPlan} from './shrink-plan.ts';

const LIMITS: ShrinkLimits = {trialsMax: 100, budget: UNLIMITED};
const SHORT = [
  {path: 'safetyUs', value: 2_000_000},
  {path: 'cluster.flags', value: {}},
];

/** Fails as long as reads are not linearizable. */
const failing = (plan: Plan, seed: number, untilEvent?: number) => {
  const {record} = runPlan(plan, {seed, plant: 'stale-read', untilEvent});
  return record.findings.some(({check}) => check === 'linearizability') ? record : undefined;
};

test('a stale read needs no fault and few clients', () => {
  const plan = parsePlan(
    {
      planVersion: 1,
      scenario: 'healthy',
      cluster: {memberCount: 3, release: '3.6.0'},
      world: {linkLatencyUsMin: 100, linkLatencyUsSpread: 100, fsyncUsSpread: 150_000},
      traffic: {clientCount: 6, keyCount: 1, operationsPerSecond: 200, workloads: {compactors: 1}},
      safetyUs: 3_000_000,
      faults: [{kind: 'pause', atUs: 500_000, durationUs: 100_000, target: {who: 'all'}}],
    },
    'test',
  );
  const small = shrinkPlan(plan, 4, failing, LIMITS);
  expect(small?.record.findings[0]?.check).toBe('linearizability');
  expect(small?.plan.faults).toEqual([]);
  expect(small?.plan.traffic.clientCount).toBeLessThanOrEqual(3);
  expect(small?.plan.traffic.workloads).toEqual({});
  expect(small?.record.statistics.eventCount).toBeLessThan(failing(plan, 4)?.statistics.eventCount ?? 0);
  // The record shows the failure by itself.
  const again = small && runPlan(parsePlan(small.plan, 'small'), {seed: small.seed, plant: 'stale-read'});
  expect(again?.record.digest).toBe(small?.record.digest);
});

test('steps that the failure does not need are removed, and plans that cannot work are not tried', () => {
  const plan = parsePlan(
    {
      planVersion: 1,
      cluster: {release: '3.5.16', memberCount: 3},
      steps: [
        {kind: 'wait', us: 1_000},
        {kind: 'add', member: 'm4', release: '3.5.16', learner: true},
        {kind: 'start', member: 'm4'},
        {kind: 'wait', us: 2_000},
      ],
    },
    'test',
  );
  let invalid = 0;
  const small = shrinkPlan(
    plan,
    1,
    (changed) => {
      if (!changed.steps.some(({kind}) => kind === 'start')) return undefined;
      // A start without the member before it is no valid plan, so it never gets here.
      if (!changed.steps.some(({kind}) => kind === 'add')) invalid++;
      const {record} = runPlan({...changed, steps: [], safetyUs: 1, livenessUs: 1}, {seed: 1});
      return record;
    },
    {...LIMITS, trialsMax: 300},
  );
  expect(small?.plan.steps.map(({kind}) => kind)).toEqual(['add', 'start']);
  expect(invalid).toBe(0);
});

test('a run that no longer fails is not shrunk, and a limit ends the search', () => {
  const plan = planOf('healthy', {seed: 1, overrides: SHORT});
  expect(shrinkPlan(plan, 1, () => undefined, LIMITS)).toBeUndefined();
  const {record} = runPlan(plan, {seed: 1});
  const early = shrinkPlan(plan, 1, () => record, {...LIMITS, trialsMax: 5});
  expect([early?.trials, early?.isEarly]).toEqual([5, true]);
});

/** The smallest plan for which `fails` holds. Each trial returns the same short run. */
function smallest(fields: object, fails: (plan: Plan) => boolean, operationCount = 1): Plan | undefined {
  const plan = parsePlan({planVersion: 1, cluster: {release: '3.6.0', memberCount: 1}, ...fields}, 'test');
  const {record} = runPlan({...plan, safetyUs: 1, livenessUs: 1, faults: []}, {seed: 1});
  const statistics = {...record.statistics, operationCount};
  const failed = {...record, findings: [], statistics};
  return shrinkPlan(plan, 1, (one) => (fails(one) ? failed : undefined), {...LIMITS, trialsMax: 1_000})?.plan;
}

test('a power cut becomes kill -9 if the failure needs no more', () => {
  const faults = [{kind: 'power-off', atUs: 0, durationUs: 100_000, target: {who: 'all'}}];
  expect(smallest({faults}, (plan) => plan.faults.length > 0)?.faults[0]?.kind).toBe('kill');
  expect(smallest({faults}, (plan) => plan.faults[0]?.kind === 'power-off')?.faults[0]?.kind).toBe('power-off');
});

test('each workload that the failure does not need is removed', () => {
  const names = [
    'compactors',
    'leaseHolders',
    'lockers',
    'users',
    'informers',
    'maintainers',
    'watchCrowds',
    'largeWriters',
  ];
  const workloads = Object.fromEntries(names.map((name) => [name, 2]));
  const small = smallest(
    {traffic: {workloads}},
    ({traffic}) => 'users' in traffic.workloads && 'lockers' in traffic.workloads,
  );
  expect(small?.traffic.workloads).toEqual({lockers: 1, users: 1});
});

test('a failure that needs minutes gets less than one request per second', () => {
  const small = smallest({}, () => true, 500);
  expect(small?.traffic.operationsPerSecond).toBe(0.01);
  const traffic = {clientCount: 1, operationsPerSecond: 0.1};
  const plan = parsePlan(
    {planVersion: 1, cluster: {release: '3.6.0', memberCount: 1}, traffic, safetyUs: 100e6},
    'test',
  );
  const {verdict, statistics} = runPlan(plan, {seed: 1}).record;
  expect(verdict).toBe('ok');
  expect(statistics.operationCount).toBeGreaterThan(5);
  expect(statistics.operationCount).toBeLessThan(25);
});

test('a restore that the failure does not need is removed, and its members become the initial ones', () => {
  const steps = [
    {kind: 'snapshot-save', member: 'm1'},
    {kind: 'snapshot-restore', members: ['m7', 'm8'], release: '3.6.0'},
    {kind: 'defragment', member: 'm8'},
  ];
  const small = smallest({steps}, (plan) => plan.steps.some(({kind}) => kind === 'defragment'));
  expect([small?.cluster.memberCount, small?.steps]).toEqual([2, [{kind: 'defragment', member: 'm2'}]]);
});
