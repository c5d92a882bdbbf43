// Plans are data: one seed always draws the same plan, and two runs of every scenario have the same digest.

import {describe, expect, test} from 'vitest';
import {InputError} from '../base/input-error.ts';
import {sampled} from '../base/testing/sample.ts';
import {isClientFaultKind} from '../cluster/control/faults/fault-settings.ts';
import {findPlant} from '../cluster/plants.ts';
import {decodeRunRecord, encodeRunRecord} from '../history/record-text.ts';
import {firstDifference} from '../sim/trace.ts';
import {SCENARIOS} from './catalog.ts';
import {applyOverrides, parseOverride} from './plan/overrides.ts';
import {parsePlan, planSchema} from './plan/plan.ts';
import {runPlan} from './plan/run-plan.ts';
import {planOf, runScenario} from './run-scenario.ts';
import {findScenario} from './scenario.ts';
import {drawPlan} from './search/draw.ts';

describe('plans', () => {
  test.each(SCENARIOS.map(({name}) => name))('%s: a seed draws one valid plan, other seeds draw others', (name) => {
    const {plansFor} = findScenario(SCENARIOS, name);
    const texts = Array.from({length: 50}, (_, seed) => {
      const plans = plansFor({turn: seed});
      const plan = drawPlan(plans, seed);
      expect(planSchema.parse(JSON.parse(JSON.stringify(plan)))).toEqual(plan);
      expect(drawPlan(plans, seed)).toEqual(plan);
      return JSON.stringify(plan);
    });
    // Several stories of rare-setups fix almost all of their plan.
    expect(new Set(texts).size).toBeGreaterThan(name === 'rare-setups' ? 30 : 45);
  });

  test('the swarm draws every kind of fault in some seed, except for those of files, names, logs, functions and programs, and leaves each out in some', () => {
    const plans = findScenario(SCENARIOS, 'swarm').plansFor({});
    const kinds = Array.from({length: 300}, (_, seed) => new Set(drawPlan(plans, seed).faults.map(({kind}) => kind)));
    const all = new Set(kinds.flatMap((set) => [...set]));
    const known = planSchema.shape.faults.unwrap().element.options.map(({shape}) => shape.kind.value);
    const ofFiles = known.filter((kind) => !all.has(kind as never) && !isClientFaultKind(kind));
    expect(ofFiles).toEqual([
      'unknown-host',
      'block-log',
      'no-descriptors',
      'bad-sectors',
      'disk-error',
      'ignored-directory-fsync',
      'function',
      'stalls',
    ]);
    for (const kind of all) expect(kinds.filter((set) => set.has(kind)).length).toBeLessThan(200);
  });

  test.each([
    [{planVersion: 99}, 'x.json: planVersion 99 is not supported; use 1'],
    [
      {...planOf('healthy', {seed: 1}), safetyUs: -1},
      'x.json: safetyUs: -1 is not supported; use a whole number from 1 to ',
    ],
    [
      {...planOf('healthy', {seed: 1}), faults: [{kind: 'meteor'}]},
      'x.json: faults.0.kind: "meteor" is not supported; use ',
    ],
  ])('a plan that does not fit is rejected with the place', (plan, message) => {
    expect(() => parsePlan(plan, 'x.json')).toThrow(InputError);
    expect(() => parsePlan(plan, 'x.json')).toThrow(message);
  });

  test('--set changes the plan, and rejects unknown names', () => {
    const plan = planOf('healthy', {seed: 1});
    const changed = applyOverrides(plan, [
      parseOverride('traffic.clientCount=7'),
      parseOverride('cluster.release=3.6.4'),
    ]);
    expect([changed.traffic.clientCount, changed.cluster.release]).toEqual([7, '3.6.4']);
    expect(() => applyOverrides(plan, [parseOverride('traffic.clients=7')])).toThrow(
      '--set: traffic.clients: there is no such setting; the nearest is clientCount',
    );
    expect(() => applyOverrides(plan, [parseOverride('traffic.clientCount="x"')])).toThrow(
      '--set: traffic.clientCount: "x" is not supported; use a whole number from 1 to 1000',
    );
    expect(() => parseOverride('traffic')).toThrow('write it as path=value');
  });

  test('unknown names are rejected with the nearest ones', () => {
    expect(() => findScenario(SCENARIOS, 'swam')).toThrow("unknown scenario 'swam'; nearest: swarm");
    expect(() => findPlant('no-such')).toThrow('there are ack-before-fsync');
  });
});

describe('runs', () => {
  const made = new Map();
  function sharedRun(name, seed) {
    const key = `${name} ${seed}`;
    if (!made.has(key)) made.set(key, runScenario(name, {seed}));
    return made.get(key);
  }

  // For the last three, seed 1 draws a plan that takes two to five times as long.
  const SEEDS = {search: 2, 'rare-elections': 3, 'upgrade-then-rollback': 4, 'grow-with-learners': 3};

  test.each(
    sampled(
      SCENARIOS.map(({name}) => name),
      8,
    ),
  )('%s: a seed finds nothing, and gives the same digest twice', (name) => {
    const seed = SEEDS[name] ?? 1;
    const first = sharedRun(name, seed);
    expect(first.findings).toEqual([]);
    // A slow world that lies in the dark for most of the time gets little done, but something. Calls of the v2 API are not counted.
    if (!['upgrade-from-2', 'upgrade-from-0.4', 'v2-data'].includes(name))
      expect(first.statistics.operationOkCount).toBeGreaterThan(20);
    expect(runScenario(name, {seed}).digest).toBe(first.digest);
    expect(decodeRunRecord(encodeRunRecord(first), 'x.json')).toEqual(JSON.parse(JSON.stringify(first)));
  });

  test.each<[scenario: string, seed: number, mark: string]>([
    ['rare-faults', 1, 'watch: synced watchers read a new snapshot'],
    ['rare-elections', 2, 'lease: expired leases left to the new leader'],
    ['rare-setups', 1, 'raft loop: snapshot message dropped'],
    ['rare-setups', 2, 'discovery: the cluster is full, the process becomes a proxy'],
    ['rare-setups', 5, 'proposer: request repeated after a permission change'],
    ['audit-leases', 19, 'lease: stored key belongs to an unknown lease'],
    ['rare-setups', 29, 'disk: rename lost'],
  ])('%s with seed %d passes, and reaches "%s"', (scenario, seed, mark) => {
    const {findings, statistics} = sharedRun(scenario, seed);
    expect(findings).toEqual([]);
    expect(statistics.marks).toHaveProperty([mark]);
  });

  test('clients of the v2 API write through the proxy', () => {
    const {calls = []} = sharedRun('rare-setups', 2);
    const members = calls.flatMap(({method, outcome}) =>
      method === 'V2/PUT' && outcome.kind === 'ok' ? [outcome.member] : [],
    );
    expect(new Set(members)).toEqual(new Set(['proxy']));
  });

  test('tracing changes nothing, and two traces of one seed are equal line by line', () => {
    const plan = planOf('swarm', {seed: 4});
    const plain = runPlan(plan, {seed: 4});
    const [a, b] = [runPlan(plan, {seed: 4, traced: true}), runPlan(plan, {seed: 4, traced: true})];
    expect([a.record.digest, plain.trace]).toEqual([plain.record.digest, []]);
    expect(a.trace.length).toBeGreaterThan(1_000);
    expect(firstDifference(a.trace, b.trace)).toBeUndefined();
  });

  test('another seed gives another run of the same plan', () => {
    const plan = planOf('healthy', {seed: 1});
    expect(runPlan(plan, {seed: 1}).record.digest).not.toBe(runPlan(plan, {seed: 2}).record.digest);
  });
});
