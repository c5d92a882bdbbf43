// What members answer about leases, and how long keys stay: each rule with a history that breaks it, and with the same one when it proves nothing.
import {describe, expect, test} from 'vitest';
import type {LoggedCall} from '../../history/call-log.ts';
import type {LeaseLog} from '../../history/lease-log.ts';
import type {KeyValue, KvRequest, Operation, StepResponse} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {checkLeases, type LeaseCallEvidence} from './check-leases.ts';

const LEASE = '0000000000000064';
const us = (second: number) => Math.round(second * 1_000_000);

/** m1 leads from 1 s on. */
const LED: readonly TimelineEvent[] = [{kind: 'role', atUs: us(1), member: 'm1', role: 'leader', term: 2}];
const elected = (second: number): readonly TimelineEvent[] => [
  ...LED,
  {kind: 'role', atUs: us(second), member: 'm1', role: 'follower', term: 3},
  {kind: 'role', atUs: us(second), member: 'm2', role: 'leader', term: 3},
];
const restarted = (second: number): readonly TimelineEvent[] => [
  ...LED,
  {kind: 'start', atUs: us(second), member: 'm2', release: '3.6.14'},
];

/** Granted at 4 s for 5 s. Each renewal takes 100 ms. */
function leaseOf(...renewed: readonly (readonly [second: number, ttl: number])[]): LeaseLog {
  const renewals = renewed.map(([second, ttl]) => ({sentUs: us(second), returnUs: us(second + 0.1), ttl}));
  const lastSentUs = renewals.at(-1)?.sentUs ?? us(4.1);
  return {lease: LEASE, calledUs: us(4), grantedUs: us(4.1), ttl: 5, renewals, lastSentUs};
}

type Line = readonly [second: number, request: KvRequest, response: StepResponse, member?: string];

function operationsOf(lines: readonly Line[]): Operation[] {
  return lines.map(([second, request, response, member = 'm1'], id) => {
    const outcome = {kind: 'ok', response: {...response, revision: 2, member}} as const;
    return {id, client: 0, request, callUs: us(second), returnUs: us(second + 0.1), outcome};
  });
}

const callOf = (second: number, method: string, request: object, response: object, member = 'm1'): LoggedCall => ({
  client: 0,
  method,
  request: {...request},
  callUs: us(second),
  returnUs: us(second + 0.1),
  outcome: {kind: 'ok', response: {...response}, member},
});

const kv: KeyValue = {key: 'a', value: '1', createRevision: 2, modRevision: 2, version: 1, lease: LEASE};
const read = (second: number, kvs: readonly KeyValue[] = [], member = 'm1'): Line => [
  second,
  {kind: 'range', key: 'a'},
  {kind: 'range', kvs, count: kvs.length, more: false},
  member,
];
const revoke = (second: number): Line => [second, {kind: 'lease-revoke', lease: LEASE}, {kind: 'lease-revoke'}];

interface Given extends Omit<LeaseCallEvidence, 'operations'> {
  readonly lines?: readonly Line[];
}

const judge = ({lines = [], ...evidence}: Given): string[] =>
  checkLeases({timeline: LED, operations: operationsOf(lines), leases: [leaseOf()], ...evidence}).map(
    (one) => one.message,
  );

describe('a key of a lease that has expired', () => {
  const late = [expect.stringContaining('should have expired')];

  test('stays during the alarm CORRUPT, and until the leader tries again', () => {
    const change = (second: number, action: string, alarm = 'corrupt') =>
      callOf(second, 'Maintenance/Alarm', {action, alarm, memberId: '01'}, {});
    const calls = [change(5, 'activate'), change(30, 'deactivate')];
    expect(judge({calls, lines: [read(20, [kv]), read(37, [kv])]})).toEqual([]);
    expect(judge({calls, lines: [read(60, [kv])]})).toEqual(late);
    expect(judge({calls: [change(5, 'activate', 'nospace')], lines: [read(20, [kv])]})).toEqual(late);
  });

  test('may be there for a while, and not for long', () => {
    expect(judge({lines: [read(12, [kv])]})).toEqual([]);
    expect(judge({lines: [read(20, [kv])]})).toEqual(late);
    expect(judge({finals: [{member: 'm2', revision: 2, kvs: [kv]}], settled: {atUs: us(20)}})).toEqual(late);
  });

  test('stays as long as clients renew the lease', () => {
    expect(judge({lines: [read(20, [kv])], leases: [leaseOf([9, 5], [14, 5])]})).toEqual([]);
    expect(judge({lines: [read(30, [kv])], leases: [leaseOf([9, 5], [14, 5])]})).toEqual(late);
  });

  test('stays longer after an election, because a new leader gives all leases their time again', () => {
    expect(judge({lines: [read(20, [kv])], timeline: elected(9)})).toEqual([]);
    expect(judge({lines: [read(30, [kv])], timeline: elected(9)})).toEqual(late);
  });

  test('does not stay longer for each new leader if the remaining time is stored', () => {
    const leases = [{...leaseOf(), ttl: 600}];
    const given = {leases, lines: [read(800, [kv])], timeline: elected(400)};
    expect(judge(given)).toEqual([]);
    expect(judge({...given, leaseCheckpoints: {electionUs: us(1)}})).toEqual(late);
    // The old leader did not lead long enough to store it.
    expect(judge({...given, timeline: elected(300), leaseCheckpoints: {electionUs: us(1)}})).toEqual([]);
  });

  test('proves nothing in an old revision, or if the leader is not known', () => {
    const [second, request, response] = read(20, [kv]);
    expect(judge({lines: [[second, {...request, revision: 2} as KvRequest, response]]})).toEqual([]);
    expect(judge({lines: [read(20, [kv])], timeline: []})).toEqual([]);
  });
});

describe('keep-alives', () => {
  test('find a lease that has not expired', () => {
    const missed = [expect.stringContaining('did not find lease')];
    expect(judge({leases: [leaseOf([6, 0])]})).toEqual(missed);
    expect(judge({leases: [leaseOf([8, 5], [12, 0])]})).toEqual(missed);
    expect(judge({leases: [leaseOf([8.5, 0])]})).toEqual([]);
    expect(judge({leases: [leaseOf([6, 0])], timeline: elected(6.05)})).toEqual([]);
    expect(judge({leases: [leaseOf([6, 0])], lines: [revoke(5.95)]})).toEqual([]);
  });

  test('may miss a lease if the leader was replaced, also if its successor has failed', () => {
    const successor: readonly TimelineEvent[] = [
      {kind: 'role', atUs: us(3), member: 'm2', role: 'leader', term: 3},
      {kind: 'stop', atUs: us(5), member: 'm2', how: 'kill'},
    ];
    expect(judge({leases: [leaseOf([6, 0])], timeline: [...LED, ...successor]})).toEqual([]);
  });

  test('do not renew an expired lease', () => {
    expect(judge({leases: [leaseOf([9, 5])]})).toEqual([]);
    const late = {leases: [leaseOf([9.3, 5])], lines: [read(4.1)]};
    expect(judge(late)).toEqual([expect.stringContaining('had expired')]);
    expect(judge({...late, timeline: elected(9.2)})).toEqual([]);
  });

  test('may renew a lease a moment longer if the leader can have applied its grant late', () => {
    expect(judge({leases: [leaseOf([9.3, 5])], lines: [read(4.1, [], 'm2')]})).toEqual([]);
    expect(judge({leases: [leaseOf([10.2, 5])]})).toEqual([expect.stringContaining('had expired')]);
  });

  test('do not renew a revoked lease, once the leader has applied the revocation', () => {
    const leases = [leaseOf([6, 5])];
    expect(judge({leases, lines: [revoke(5), read(5.5)]})).toEqual([expect.stringContaining('had revoked')]);
    expect(judge({leases, lines: [revoke(5), read(5.5, [], 'm2')]})).toEqual([]);
  });
});

describe('Lease/LeaseTimeToLive', () => {
  const asked = (second: number, ttl: number) => [
    callOf(second, 'Lease/LeaseTimeToLive', {id: LEASE}, {id: LEASE, ttl, grantedTtl: 5}),
  ];

  test('returns what is left', () => {
    expect(judge({calls: asked(7, 2)})).toEqual([]);
    expect(judge({calls: asked(7, 1)})).toEqual([]);
    expect(judge({calls: asked(8, 4)})).toEqual([expect.stringContaining('has 4 s left')]);
    expect(judge({calls: asked(8, 4), leases: [leaseOf([7.5, 5])]})).toEqual([]);
  });

  test('finds a lease that has not expired', () => {
    expect(judge({calls: asked(7, -1)})).toEqual([expect.stringContaining('did not find lease')]);
    expect(judge({calls: asked(9, -1)})).toEqual([]);
  });

  test('may be answered by a former leader that has a slow disk, and has not noticed the new leader', () => {
    const stalled = (...members: string[]): TimelineEvent => ({
      kind: 'fault',
      atUs: us(2),
      untilUs: us(10),
      fault: 'stall-disk',
      members,
      detail: 'nothing returns',
    });
    const calls = asked(7, -1);
    expect(judge({calls, timeline: [...elected(3), stalled('m1')]})).toEqual([]);
    expect(judge({calls, timeline: [...elected(3), stalled('m3')]})).toEqual([
      expect.stringContaining('did not find lease'),
    ]);
  });
});

describe('Lease/LeaseLeases', () => {
  const listed = (...ids: readonly string[]) => [
    callOf(7, 'Lease/LeaseLeases', {}, {leases: ids.map((id) => ({id}))}, 'm2'),
  ];

  test('has the leases that the member has applied', () => {
    expect(judge({calls: listed(LEASE), lines: [read(5, [], 'm2')]})).toEqual([]);
    const missing = [expect.stringContaining('m2 does not list lease')];
    expect(judge({calls: listed(), lines: [read(5, [], 'm2')]})).toEqual(missing);
    // The member may be behind.
    expect(judge({calls: listed(), lines: [read(5, [], 'm1')]})).toEqual([]);
    expect(judge({calls: listed(), lines: [read(5, [], 'm2')], timeline: restarted(6)})).toEqual([]);
  });

  test('has no revoked lease', () => {
    const lines = [revoke(5), read(5.5, [], 'm2')];
    expect(judge({calls: listed(LEASE), lines})).toEqual([expect.stringContaining('which operation 0 had revoked')]);
    expect(judge({calls: listed(), lines})).toEqual([]);
    // After a restore, the revoked lease can be one of the snapshot. The client granted a new one with its ID later.
    expect(judge({calls: listed(LEASE), lines: [revoke(3), read(5.5, [], 'm2')]})).toEqual([]);
  });
});

test('an ID is not granted while a lease has it', () => {
  const granted = (second: number) => {
    const again = {...leaseOf(), calledUs: us(second), grantedUs: us(second + 0.1), lastSentUs: us(second + 0.1)};
    const calls = [callOf(second, 'Lease/LeaseGrant', {id: LEASE, ttl: 5}, {id: LEASE, ttl: 5})];
    return judge({calls, leases: [leaseOf(), again]});
  };
  expect(granted(6)).toEqual([expect.stringContaining('although a lease with this ID had not expired')]);
  expect(granted(10)).toEqual([]);
});

describe('without a sole leader', () => {
  const timeline = elected(6.05);
  /** m1 and m2 have answered a read since then. */
  const readsAt = (second: number) => [read(second), read(second, [], 'm2')];
  const asked = (second: number, ttl: number, grantedTtl = 5) => [
    callOf(second, 'Lease/LeaseTimeToLive', {id: LEASE}, {id: LEASE, ttl, grantedTtl}),
  ];
  const missed = [expect.stringContaining('did not find lease')];
  const above = [expect.stringContaining('even with a new leader')];

  test('a lease is found if all that have led have its grant', () => {
    const leases = [leaseOf([6, 0])];
    expect(judge({timeline, leases, lines: readsAt(5)})).toEqual(missed);
    expect(judge({timeline, leases, lines: [read(5)]})).toEqual([]);
    expect(judge({timeline, calls: asked(6, -1, 0), lines: readsAt(5)})).toEqual(missed);
    // The former leader has it, and its own count is over.
    expect(judge({timeline, calls: asked(6, -1), lines: readsAt(5)})).toEqual([]);
  });

  test('a revoked lease is not renewed if all that have led have the revocation', () => {
    const given = {timeline, leases: [leaseOf([6, 5])]};
    expect(judge({...given, lines: [revoke(5), ...readsAt(5.5)]})).toEqual([expect.stringContaining('had revoked')]);
    expect(judge({...given, lines: [revoke(5), read(5.5)]})).toEqual([]);
  });

  test('a lease has at most its TTL and an election timeout left, also if it is renewed or granted again', () => {
    expect(judge({timeline, calls: asked(6, 8)})).toEqual([]);
    for (const leases of [[leaseOf()], [leaseOf([9, 5])], [leaseOf(), leaseOf()]])
      expect(judge({timeline, leases, calls: asked(6, 13)})).toEqual(above);
  });

  test('the time of a lease that is not renewed passes after the election', () => {
    const given = {timeline, leases: [{...leaseOf(), ttl: 60}]};
    expect(judge({...given, calls: asked(68, 40, 60)})).toEqual([]);
    expect(judge({...given, calls: asked(68, 60, 60)})).toEqual(above);
  });
});

test('an election before the last renewal does not let a keep-alive renew an expired lease', () => {
  const leases = [leaseOf([8, 5], [13.5, 5])];
  expect(judge({leases, timeline: elected(5)})).toEqual([expect.stringContaining('had expired')]);
  expect(judge({leases, timeline: elected(10)})).toEqual([]);
});

test('a member that has restarted lists its leases again once it has answered a read', () => {
  const calls = [callOf(7, 'Lease/LeaseLeases', {}, {leases: []}, 'm2')];
  const lines = [read(5, [], 'm2'), read(6.5, [], 'm2')];
  expect(judge({calls, lines, timeline: restarted(6)})).toEqual([expect.stringContaining('m2 does not list lease')]);
});
