// Plans with which no cluster can make progress are rejected with the place and the way out; plans next to them are accepted.

import {describe, expect, test} from 'vitest';
import {InputError} from '../../base/input-error.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {newestOf} from '../../server-core/release/released.ts';
import {ALL_SCENARIOS} from '../catalog.ts';
import {planOf} from '../run-scenario.ts';
import {slowSettings} from './feasibility.ts';
import type {Plan} from './plan.ts';
import {parsePlan} from './plan.ts';

/** Three members; a round trip takes 2 to 4 ms and an fsync 1 to 2 ms. */
const drawn = planOf('healthy', {seed: 1, overrides: [{path: 'cluster.memberCount', value: 3}]});
const plan: Plan = {
  ...drawn,
  traffic: {...drawn.traffic, requestTimeoutUs: 1_000_000},
  world: {
    ...drawn.world,
    schedulingDelayUsMax: 4,
    linkLatencyUsMin: 1_000,
    linkLatencyUsSpread: 1_000,
    linkLossOneIn: 0,
    fsyncUsMin: 1_000,
    fsyncUsSpread: 1_000,
  },
};
const withCluster = (cluster: Partial<Plan['cluster']>, livenessUs = plan.livenessUs): Plan => ({
  ...plan,
  cluster: {...plan.cluster, ...cluster},
  livenessUs,
});
const withTraffic = (traffic: Partial<Plan['traffic']>): Plan => ({...plan, traffic: {...plan.traffic, ...traffic}});
const withWorld = (world: Partial<Plan['world']>): Plan => ({...plan, world: {...plan.world, ...world}});
const withSteps = (...steps: Step[]): Plan => ({...plan, steps});
const weights = (put: number): Plan['traffic']['weights'] => {
  const none = Object.fromEntries(Object.keys(plan.traffic.weights).map((kind) => [kind, 0]));
  return {...(none as Plan['traffic']['weights']), put};
};
const limited = (valueSizeBytes: number): Plan => {
  const flags = {'max-request-bytes': '500'};
  return {...withTraffic({valueSizeBytes}), cluster: {...plan.cluster, flags}};
};

describe('rejected before the run, and the nearest plan that is accepted', () => {
  test.each<[string, Plan, Plan, string]>([
    [
      'no requests',
      withTraffic({weights: weights(0)}),
      withTraffic({weights: weights(1)}),
      'traffic.weights: all weights are 0',
    ],
    [
      'requests that give up too early',
      withTraffic({requestTimeoutUs: 3_000}),
      withTraffic({requestTimeoutUs: 3_001}),
      'traffic.requestTimeoutUs: 3 ms is too short',
    ],
    [
      'requests above the limit',
      limited(500),
      limited(499),
      `traffic.valueSizeBytes: etcd ${newestOf()} rejects requests above 500`,
    ],
    [
      'an election timeout above the limit for progress',
      withCluster({tickMs: 4_000}),
      withCluster({tickMs: 4_000}, 400_000_000),
      'livenessUs: 30 s are too short for an election timeout of 40 s; use 400000000 or more',
    ],
    [
      "an election timeout above etcd's limit",
      withCluster({tickMs: 5_001}, 900_000_000),
      withCluster({tickMs: 5_000}, 900_000_000),
      'cluster.tickMs: etcd does not start with an election timeout',
    ],
    [
      'too few heartbeats in an election timeout',
      withCluster({electionTicks: 4}),
      withCluster({electionTicks: 5}),
      'cluster.electionTicks: etcd does not start',
    ],
    [
      'votes that take longer than an election',
      {...withWorld({linkLatencyUsMin: 1_000_000}), traffic: {...plan.traffic, requestTimeoutUs: 9_000_000}},
      {...withWorld({linkLatencyUsMin: 990_000}), traffic: {...plan.traffic, requestTimeoutUs: 9_000_000}},
      'cluster.tickMs: votes take at least',
    ],
    [
      'steps that stop a majority',
      withSteps({kind: 'stop', member: 'm1'}, {kind: 'kill', member: 'm2'}),
      withSteps({kind: 'stop', member: 'm1'}, {kind: 'kill', member: 'm2'}, {kind: 'start', member: 'm1'}),
      'steps: they stop a majority of the members',
    ],
  ])('%s', (_name, impossible, possible, message) => {
    expect(() => parsePlan(impossible, 'x.json')).toThrow(InputError);
    expect(() => parsePlan(impossible, 'x.json')).toThrow(`x.json: ${message}`);
    expect(parsePlan(possible, 'x.json')).toEqual(possible);
  });

  test('steps on a member that is found only when they happen are accepted', () => {
    const steps = withSteps({kind: 'stop', member: 'leader'}, {kind: 'stop', member: 'leader'});
    expect(parsePlan(steps, 'x.json')).toEqual(steps);
  });

  test('no scenario draws such a plan', () => {
    for (const {name} of ALL_SCENARIOS) {
      for (let seed = 0; seed < 15; seed++) {
        const one = planOf(name, {seed});
        expect(parsePlan(one, name)).toEqual(one);
        expect(slowSettings(one), `${name} ${seed}`).toEqual({requests: undefined, elections: undefined});
      }
    }
  });
});

test.each<[string, Plan, {readonly requests: boolean; readonly elections: boolean}]>([
  ['nothing', plan, {requests: false, elections: false}],
  ['a short request timeout', withTraffic({requestTimeoutUs: 10_000}), {requests: true, elections: false}],
  [
    'links for which etcd has other timeouts',
    withWorld({linkLatencyUsMin: 60_000}),
    {requests: false, elections: true},
  ],
  ['links that lose every second frame', withWorld({linkLossOneIn: 2}), {requests: true, elections: true}],
  ['processes that wait for a CPU', withWorld({schedulingDelayUsMax: 200_000}), {requests: true, elections: true}],
])('%s may be too slow for a correct cluster', (_name, one, want) => {
  const {requests, elections} = slowSettings(one);
  expect({requests: requests !== undefined, elections: elections !== undefined}).toEqual(want);
});
