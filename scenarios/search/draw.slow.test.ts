// What a user fixes takes part in the drawing: faults last as long as the phase, hit members that exist, and are as dense as usual.
import {describe, expect, test} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {SCENARIOS} from '../catalog.ts';
import type {Plan} from '../plan/plan.ts';
import {parsePlan} from '../plan/plan.ts';
import {planOf, runScenario} from '../run-scenario.ts';

const MINUTE_US = 60_000_000;
const seedsTo = (last: number) => Array.from({length: last}, (_, index) => index + 1);
const SEEDS = seedsTo(20);
/** Few runs have a storm of faults, so 20 seeds say little about how dense faults are. */
const MANY_SEEDS = seedsTo(60);

const plansOf = (scenario: string, overrides: PlanOverride[] = [], seeds = SEEDS): Plan[] =>
  seeds.map((seed) => planOf(scenario, {seed, overrides}));

const lasting = (us: number): PlanOverride => ({path: 'safetyUs', value: us});

describe('--for', () => {
  test.each(['swarm', 'crash-restart', 'power-loss', 'partition-leader', 'pause-leader', 'slow-disk'])(
    '%s: ten minutes have faults to the end, as many a minute as the usual length',
    (scenario) => {
      const usual = plansOf(scenario, [], MANY_SEEDS);
      const long = plansOf(scenario, [lasting(10 * MINUTE_US)], MANY_SEEDS);
      const perMinute = (plans: readonly Plan[]) => {
        const faultCount = plans.reduce((sum, {faults}) => sum + faults.length, 0);
        return (faultCount * MINUTE_US) / plans.reduce((sum, {safetyUs}) => sum + safetyUs, 0);
      };
      expect(perMinute(long) / perMinute(usual)).toBeGreaterThan(0.7);
      expect(perMinute(long) / perMinute(usual)).toBeLessThan(1.5);
      for (const [index, {faults, safetyUs}] of long.entries()) {
        expect(safetyUs).toBe(10 * MINUTE_US);
        expect(faults.at(-1)?.atUs).toBeGreaterThan(9 * MINUTE_US);
        // The phase starts as it does without the option.
        const first = usual[index];
        expect(faults.filter(({atUs}) => atUs < (first?.safetyUs ?? 0))).toEqual(first?.faults);
      }
    },
  );

  test('scenarios with steps have faults after the usual minute as well', () => {
    const late = plansOf('rolling-upgrade', [lasting(10 * MINUTE_US)]).flatMap(({faults}) =>
      faults.filter(({atUs}) => atUs > 2 * MINUTE_US),
    );
    expect(late.length).toBeGreaterThan(20);
    expect(Math.max(...late.map(({atUs}) => atUs))).toBeGreaterThan(9 * MINUTE_US);
  });

  test('a short phase has no faults after its end, and half a day still fits into memory', () => {
    for (const {faults} of plansOf('swarm', [lasting(5_000_000)])) {
      expect(faults.filter(({atUs}) => atUs >= 5_000_000)).toEqual([]);
    }
    const long = planOf('swarm', {seed: 1, overrides: [lasting(12 * 60 * MINUTE_US)]});
    expect(parsePlan(long, 'half a day')).toEqual(long);
  });
});

test('large values lower the rate of operations, unless the user fixed it', () => {
  const value: PlanOverride = {path: 'traffic.valueSizeBytes', value: 1_000_000};
  const rate: PlanOverride = {path: 'traffic.operationsPerSecond', value: 100};
  for (const {traffic} of plansOf('healthy', [value])) expect(traffic.operationsPerSecond).toBeLessThan(50);
  expect(() => planOf('healthy', {seed: 1, overrides: [value, rate]})).toThrow('do not fit into memory');
});

test('what few runs have is not added to what the user fixed', () => {
  const keyCount = {path: 'traffic.keyCount', value: 5};
  const steps = {path: 'steps', value: [{kind: 'wait-healthy'}]};
  const seeds = Array.from({length: 100}, (_, seed) => seed);
  const plans = (overrides: PlanOverride[]) => seeds.map((seed) => planOf('grow-with-learners', {seed, overrides}));
  expect(plans([]).some(({traffic}) => traffic.keyCount > 12)).toBe(true);
  for (const plan of plans([keyCount, steps])) {
    expect([plan.traffic.keyCount, plan.steps]).toEqual([keyCount.value, steps.value]);
  }
});

test('other steps are not those of the history that was drawn', () => {
  const overrides = [{path: 'steps', value: [{kind: 'wait-healthy'}]}];
  const histories = SEEDS.map((seed) => planOf('rolling-upgrade', {seed}).history);
  expect(new Set(histories).size).toBeGreaterThan(1);
  for (const {history} of plansOf('rolling-upgrade', overrides)) expect(history).toBe('fresh');
});

test.each(['swarm', 'crash-restart', 'power-loss', 'slow-disk'])(
  '%s --members 1: no fault on followers or on links between members',
  (scenario) => {
    for (const {cluster, faults} of plansOf(scenario, [{path: 'cluster.memberCount', value: 1}])) {
      expect(cluster.memberCount).toBe(1);
      for (const fault of faults) {
        if ('count' in fault.target) expect(fault.target).toEqual({who: 'members', count: 1});
        expect(['bad-link', 'clog']).not.toContain(fault.kind);
        if (fault.kind === 'partition') expect([fault.shape, fault.clientsToo]).toEqual(['isolate', true]);
      }
    }
  },
);

test('--members and --release change nothing else in a plan', () => {
  const overrides = [
    {path: 'cluster.memberCount', value: 5},
    {path: 'cluster.release', value: 'v3.5.16'},
  ];
  // Some workloads depend on the release; this seed has none.
  const usual = planOf('partition-leader', {seed: 4});
  const plan = planOf('partition-leader', {seed: 4, overrides});
  // Each release has its own names for the same flags.
  const cluster = {...usual.cluster, memberCount: 5, release: '3.5.16', flags: plan.cluster.flags};
  expect(plan).toEqual({...usual, cluster});
});

test('--release is the path of a scenario that needs only one release', () => {
  const overrides = [{path: 'cluster.release', value: '3.5.33'}];
  const byPath = [{path: 'path', value: '3.5.33'}];
  expect(planOf('grow-with-learners', {seed: 2, overrides})).toEqual(
    planOf('grow-with-learners', {seed: 2, overrides: byPath}),
  );
  expect(() => planOf('skip-minor', {seed: 2, overrides})).toThrow('name them with --path');
});

test('a cluster that is too small for a scenario is rejected', () => {
  const overrides = [{path: 'cluster.memberCount', value: 1}];
  const act = () => planOf('partition-leader', {seed: 1, overrides});
  expect(act).toThrow(InputError);
  expect(act).toThrow('--members 1: partition-leader needs at least 3 members');
});

test.each([2, 9])('a cluster of %i members, which no scenario draws, runs', (memberCount) => {
  const overrides = [
    {path: 'cluster.memberCount', value: memberCount},
    {path: 'safetyUs', value: 500_000},
  ];
  const {verdict, finalStates} = runScenario('healthy', {seed: 1, overrides});
  expect([verdict, finalStates?.flatMap(({members}) => members).length]).toEqual(['ok', memberCount]);
});

test.each(SCENARIOS.map(({name}) => name))('%s: every drawn plan is one that a user may write', (name) => {
  for (const seed of SEEDS) {
    const plan = planOf(name, {seed});
    expect(parsePlan(JSON.parse(JSON.stringify(plan)), name)).toEqual(plan);
  }
});
