// Without progress a run is a violation, unless etcd documents the errors and had a reason for them. Next to each excused plan stands one in
// which clients receive the same errors without a reason.

import {describe, expect, test} from 'vitest';
import {DOCUMENTED_ERRORS} from '../../cluster/control/end/documented-errors.ts';
import {notIdle} from '../../cluster/control/end/run-end.ts';
import {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import type {Step} from '../../cluster/setup/steps/steps.ts';
import {onRealMembers} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {planOf} from '../run-scenario.ts';
import type {Plan} from './plan.ts';
import {parsePlan} from './plan.ts';
import {Run} from './run.ts';
import {runPlan} from './run-plan.ts';

interface Case {
  readonly plant?: string;
  readonly flags?: Readonly<Record<string, string>>;
  readonly traffic?: Partial<Plan['traffic']>;
  readonly world?: Partial<Plan['world']>;
  readonly steps?: readonly Step[];
}

const WAIT_HEALTHY: Step = {kind: 'wait-healthy'};

/** Runs three members for 3 s with values of 1000 bytes, and gives them 10 s to make progress. */
function findingsOf({plant, flags = {}, traffic, world, steps = []}: Case): readonly Finding[] {
  const drawn = planOf('healthy', {seed: 1, overrides: [{path: 'cluster.memberCount', value: 3}]});
  const plan = {
    ...drawn,
    cluster: {...drawn.cluster, flags},
    world: {...drawn.world, ...world},
    traffic: {
      ...drawn.traffic,
      clientCount: 2,
      valueSizeBytes: 1_000,
      operationsPerSecond: 200,
      requestTimeoutUs: 1_000_000,
      ...traffic,
    },
    steps,
    safetyUs: 3_000_000,
    livenessUs: 10_000_000,
  };
  return runPlan(parsePlan(plan, 'test'), {seed: 1, plant}).record.findings;
}

describe('errors that etcd documents', () => {
  const full = {'quota-backend-bytes': '100000'};
  test.each<[string, Case, RegExp]>([
    [
      'a full quota',
      {flags: full},
      /clients had no successful write in the 10 s after .* "ResourceExhausted: etcdserver: mvcc: database space exceeded" .*#space-quota\): the database of m1 reached \d+ bytes and the quota is 100000 bytes/,
    ],
    [
      'a full quota when an operator looks at the health',
      {flags: full, steps: [WAIT_HEALTHY, {kind: 'wait', us: 5_000_000}, WAIT_HEALTHY]},
      /^step 2 \(wait-healthy\): .*ALARM NOSPACE.*#space-quota/,
    ],
    [
      'requests above the limit',
      {flags: {'max-request-bytes': '1005'}},
      /"InvalidArgument: etcdserver: request is too large" .*#request-size-limit\): .*the limit is 1005 bytes/,
    ],
  ])('%s: unknown, with the error and its documentation', (_name, one, message) => {
    expect(findingsOf(one)).toMatchObject([{kind: 'unknown', message: expect.stringMatching(message)}]);
  });

  test.each<[string, Case, string]>([
    ['an alarm far below the quota', {plant: 'full-too-early'}, 'etcdserver: mvcc: database space exceeded'],
    [
      'an alarm below a quota that is set',
      {plant: 'full-too-early', flags: {'quota-backend-bytes': '900000'}},
      'etcdserver: mvcc: database space exceeded',
    ],
    ['small requests are too large', {plant: 'reject-small-requests'}, 'etcdserver: request is too large'],
    [
      'small requests are too large, and links are slow',
      {plant: 'reject-small-requests', world: {linkLatencyUsMin: 60_000}},
      'etcdserver: request is too large',
    ],
  ])('%s: a violation, because there was no reason', (_name, one, error) => {
    const findings = findingsOf(one);
    expect(findings).toMatchObject([{check: 'liveness', kind: 'violation', message: expect.stringContaining(error)}]);
    expect(findings[0]?.message).not.toContain('etcd documents this');
  });

  test('each has a page', () => {
    for (const {source} of DOCUMENTED_ERRORS) expect(source).toMatch(/^https:\/\/etcd\.io\/docs\/latest\/.*#/);
  });
});

describe('timeouts', () => {
  const timeout = '"DeadlineExceeded: context deadline exceeded"';

  test('are a violation', () => {
    expect(findingsOf({plant: 'lose-proposals'})).toMatchObject([
      {check: 'liveness', kind: 'violation', message: expect.stringContaining(timeout)},
    ]);
  });

  test('of clients that give up before a write can be done are unknown', () => {
    const world = {linkLatencyUsMin: 10_000, linkLatencyUsSpread: 1, fsyncUsMin: 10_000, fsyncUsSpread: 1};
    expect(findingsOf({world, traffic: {requestTimeoutUs: 31_000}})).toMatchObject([
      {
        check: 'liveness',
        kind: 'unknown',
        message: expect.stringMatching(/context deadline exceeded.*requestTimeoutUs is 31 ms/),
      },
    ]);
    expect(findingsOf({world, traffic: {requestTimeoutUs: 100_000}})).toEqual([]);
    expect(findingsOf({world, traffic: {requestTimeoutUs: 100_000}, plant: 'lose-proposals'})).toMatchObject([
      {kind: 'violation'},
    ]);
  });
});

test('steps that leave no quorum: unknown, also if the plan does not show it', () => {
  const steps: Step[] = [WAIT_HEALTHY, {kind: 'stop', member: 'follower'}, {kind: 'stop', member: 'leader'}];
  expect(findingsOf({steps})).toMatchObject([
    {check: 'liveness', kind: 'unknown', message: expect.stringContaining('leave 1 of 3 voters running')},
  ]);
  expect(findingsOf({steps: steps.slice(0, 2)})).toEqual([]);
});

test.each([
  ['unknown', 'this computer is too busy'],
  ['violation', undefined],
])('%s if real members waited for a computer: %s', (kind, slowness) => {
  const port = Object.assign(new SimulatedCluster({seed: 1}), {slowness});
  const {liveness} = new Run(planOf('healthy', {seed: 1}), port);
  expect([liveness.standstill(30_000_000).kind, notIdle(port, 45_000_000).kind]).toEqual([kind, kind]);
});

test.each([
  ['unknown', 'real', '3.3.25', {users: 1}],
  ['violation', 'real', '3.3.25', {}],
  ['violation', 'real', '3.4.23', {users: 1}],
  ['violation', 'simulated', '3.3.25', {users: 1}],
])(
  '%s if clients time out at %s members of %s with %o: only expensive logins excuse that',
  (kind, world, release, workloads) => {
    const port = Object.assign(new SimulatedCluster({seed: 1}), world === 'real' ? {engine: onRealMembers({})} : {});
    const overrides = [
      {path: 'cluster.release', value: release},
      {path: 'traffic.workloads', value: workloads},
      {path: 'traffic.clientCount', value: 1},
    ];
    const {liveness, members} = new Run(planOf('healthy', {seed: 1, overrides}), port);
    members.leader = () => members.all[0];
    const id = port.recorder.call(0, {kind: 'put', key: 'k', value: 'v'});
    port.recorder.returned(id, {
      kind: 'error',
      error: 'DeadlineExceeded: context deadline exceeded',
      effect: 'unknown',
    });
    expect(liveness.standstill(30_000_000).kind).toBe(kind);
  },
);

test('a cluster that is never idle behind a client is first blamed on that client', () => {
  const portWith = (through) => ({recorder: {through}, place: () => ({atUs: 1})});
  const programs = [{program: 'clientv3'}, undefined].map((through) => notIdle(portWith(through), 1).program);
  expect(programs).toEqual(['clientv3', undefined]);
});
