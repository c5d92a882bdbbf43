// The known bugs that the checks of leases let pass: a history inside each excuse, and violations just outside of it.
import {describe, expect, test} from 'vitest';
import type {LeaseLog} from '../../history/lease-log.ts';
import type {LeftOutName} from '../../history/left-out.ts';
import type {KeyValue, KvRequest, KvStep, Operation, StepResponse} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import {checkRun, checkRunWithGaps} from '../check-run.ts';

const LEASE = '0000000000000064';
const us = (second: number) => Math.round(second * 1_000_000);
const role = (second: number, member: string, is: 'leader' | 'follower'): TimelineEvent => ({
  kind: 'role',
  atUs: us(second),
  member,
  role: is,
  term: Math.ceil(second),
});
const fault = (name: string, from: number, until: number, member: string): TimelineEvent => ({
  kind: 'fault',
  atUs: us(from),
  untilUs: us(until),
  fault: name,
  members: [member],
  detail: '',
});
const begin = (release: string): TimelineEvent[] => [
  ...['m1', 'm2'].map((member) => ({kind: 'start', atUs: 0, member, release}) as const),
  role(1, 'm1', 'leader'),
];

function leaseOf(granted: number, ttl: number, renewed: readonly number[] = []): LeaseLog {
  const renewals = renewed.map((second) => ({sentUs: us(second), returnUs: us(second + 0.1), ttl}));
  const grantedUs = us(granted + 0.1);
  const lastSentUs = renewals.at(-1)?.sentUs ?? grantedUs;
  return {lease: LEASE, calledUs: us(granted), grantedUs, ttl, renewals, lastSentUs};
}

const operation = (id: number, callUs: number, request: KvRequest, revision: number, got: StepResponse): Operation => ({
  id,
  client: 0,
  request,
  callUs,
  returnUs: callUs + 1000,
  outcome: {kind: 'ok', response: {...got, revision, member: 'm2'}},
});

/** A key is attached to the lease, and read later. Returns the checks that fail, and the excuses that were needed. */
function judge(timeline: readonly TimelineEvent[], lease: LeaseLog, second: number, isThere: boolean): string[] {
  const kv: KeyValue = {key: 'a', value: '1', createRevision: 2, modRevision: 2, version: 1, lease: LEASE};
  const kvs = isThere ? [kv] : [];
  const operations = [
    operation(0, lease.calledUs + us(0.2), {kind: 'put', key: 'a', value: '1', lease: LEASE}, 2, {kind: 'put'}),
    operation(1, us(second), {kind: 'range', key: 'a'}, isThere ? 2 : 3, {
      kind: 'range',
      kvs,
      count: kvs.length,
      more: false,
    }),
  ];
  const leftOut = new Set<LeftOutName>();
  const findings = checkRunWithGaps({operations, timeline, leases: [lease]}, leftOut);
  const excuses = (['paused-leader', 'clock-step'] as const).filter((name) => leftOut.has(name));
  return [...findings.map(({check}) => check), ...excuses];
}

describe('a lease ends early', () => {
  const EARLY = ['linearizability'];
  /** m1 is replaced at 12 s, and notices it at 30 s. */
  const paused = (release = '3.6.14', member = 'm1'): TimelineEvent[] => [
    ...begin(release),
    fault('pause', 10, 30, member),
    role(12, 'm2', 'leader'),
    role(30.01, 'm1', 'follower'),
  ];
  const renewed = leaseOf(4, 15, [9, 14, 20, 28]);

  test.each(['3.4.30', '3.4.34', '3.5.12', '3.5.16', '3.7.1'])('passes after a paused leader of %s', (release) => {
    expect(judge(paused(release), renewed, 31, false)).toEqual(['paused-leader']);
  });

  test('the excuse is not named if the lease stays, or ends after its TTL', () => {
    expect(judge(paused(), renewed, 31, true)).toEqual([]);
    expect(judge(paused(), renewed, 44, false)).toEqual([]);
  });

  test.each(['3.4.31', '3.4.33', '3.5.13', '3.5.15'])('not in %s, which contacts a quorum', (release) => {
    expect(judge(paused(release), renewed, 31, false)).toEqual(EARLY);
  });

  test('not before the leader continues, and not after a pause of another member', () => {
    expect(judge(paused(), renewed, 29, false)).toEqual(EARLY);
    expect(judge(paused('3.6.14', 'm3'), renewed, 31, false)).toEqual(EARLY);
  });

  test('not if the leader was not replaced, or was killed in its pause', () => {
    expect(judge([...begin('3.6.14'), fault('pause', 10, 10.5, 'm1')], renewed, 31, false)).toEqual(EARLY);
    const killed: TimelineEvent = {kind: 'stop', atUs: us(20), member: 'm1', how: 'kill'};
    expect(judge([...paused().slice(0, -1), killed], renewed, 31, false)).toEqual(EARLY);
  });

  test('not if the old leader did not have the lease, or its TTL was not over there', () => {
    expect(judge(paused(), leaseOf(13, 15, [20, 28]), 31, false)).toEqual(EARLY);
    expect(judge(paused(), leaseOf(4, 30, [9, 28]), 31, false)).toEqual(EARLY);
  });

  test('not once a renewal has shown that the lease outlived the old leader', () => {
    expect(judge(paused(), leaseOf(4, 15, [9, 14, 20, 28, 36]), 37, false)).toEqual(EARLY);
    expect(judge(paused(), leaseOf(4, 15, [9, 14, 20, 28, 31]), 32, false)).toEqual(['paused-leader']);
  });

  describe('not once the lease has outlived the old leader without a renewal', () => {
    const lease = leaseOf(4, 18, [9, 14, 20, 28]);
    const put: KvStep = {kind: 'put', key: 'a', value: '1', lease: LEASE};
    const kv: KeyValue = {key: 'a', value: '1', createRevision: 2, modRevision: 2, version: 1, lease: LEASE};
    const got = (id: number, second: number, key: string, revision: number, ...kvs: KeyValue[]) =>
      operation(id, us(second), {kind: 'range', key}, revision, {kind: 'range', kvs, count: kvs.length, more: false});
    const checksWith = (between: Operation, applied?: KvStep[]) => {
      const operations = [operation(0, us(4.2), put, 2, {kind: 'put'}), between, got(2, 40, 'a', 3)];
      return checkRun({operations, timeline: paused(), leases: [lease], applied}).map(({check}) => check);
    };

    test('a read shows its key', () => {
      expect(checksWith(got(1, 37, 'a', 2, kv))).toEqual(EARLY);
      expect(checksWith(got(1, 31, 'a', 2, kv))).toEqual([]);
    });

    test('the log has its end after another request', () => {
      const applied: KvStep[] = [put, {kind: 'lease-revoke', lease: LEASE}];
      expect(checksWith(got(1, 37, 'b', 2), applied)).toEqual(EARLY);
      expect(checksWith(got(1, 37, 'b', 3), applied)).toEqual([]);
    });
  });

  test('a renewal that the old leader can have answered does not count', () => {
    expect(judge(paused(), leaseOf(4, 30, [9, 29.95]), 45, false)).toEqual(['paused-leader']);
    expect(judge(paused(), leaseOf(4, 30, [9, 30.1]), 45, false)).toEqual(EARLY);
  });
});

describe('a lease expires late', () => {
  const LATE = ['lease'];
  const stepped = (release: string, member = 'm1'): TimelineEvent[] => [
    ...begin(release),
    fault('clock', 6, 7, member),
  ];
  const lease = leaseOf(4, 5);

  test.each(['3.0.17', '3.4.23'])('passes after a step of the clock of a leader of %s', (release) => {
    expect(judge(stepped(release), lease, 60, true)).toEqual(['clock-step']);
    expect(judge(stepped(release), lease, 60, false)).toEqual([]);
  });

  test.each(['3.3.25', '3.5.0', '3.7.1'])('not in %s', (release) => {
    expect(judge(stepped(release), lease, 14, true)).toEqual(LATE);
  });

  test.each([
    [-20, 30, 45],
    [3600, 25, 35],
  ])('after a step of %d s, it passes at %d s, and not at %d s', (step, inside, outside) => {
    const timeline = [...begin('3.4.23'), {...fault('clock', 6, 7, 'm1'), clock: {stepUs: us(step)}}];
    expect(judge(timeline, lease, inside, true)).toEqual(['clock-step']);
    expect(judge(timeline, lease, outside, true)).toEqual(LATE);
  });

  test('not after a fault that only lets the clock drift', () => {
    expect(judge([...begin('3.4.23'), {...fault('clock', 6, 7, 'm1'), clock: {stepUs: 0}}], lease, 14, true)).toEqual(
      LATE,
    );
  });

  test('not after a step at a follower', () => {
    expect(judge(stepped('3.4.23', 'm2'), lease, 14, true)).toEqual(LATE);
  });

  test('not if the lease was granted or renewed after the step', () => {
    expect(judge(stepped('3.4.23'), leaseOf(6.5, 5), 20, true)).toEqual(LATE);
    expect(judge(stepped('3.4.23'), leaseOf(4, 5, [6.5]), 20, true)).toEqual(LATE);
  });

  test('not once another member leads', () => {
    const timeline = [...stepped('3.4.23'), role(30, 'm1', 'follower'), role(30, 'm2', 'leader')];
    expect(judge(timeline, lease, 35, true)).toEqual(['clock-step']);
    expect(judge(timeline, lease, 50, true)).toEqual(LATE);
  });
});

describe('a lease has 292 years left during an election', () => {
  const judgeTime = (release: string, ttl: number): string[] => {
    const outcome = {kind: 'ok', response: {id: LEASE, ttl, grantedTtl: 2}, member: 'm1'} as const;
    const call = {client: 0, method: 'Lease/LeaseTimeToLive', request: {id: LEASE}, callUs: us(5), returnUs: us(6)};
    const timeline = [...begin(release), role(5.5, 'm1', 'follower'), role(5.9, 'm2', 'leader')];
    const leftOut = new Set<LeftOutName>();
    const run = {operations: [], timeline, leases: [leaseOf(4, 2)], calls: [{...call, outcome}]};
    const rules = checkRunWithGaps(run, leftOut).map(({rule}) => rule);
    return leftOut.has('endless-ttl') ? [...rules, 'endless-ttl'] : rules;
  };

  test.each(['3.3.25', '3.4.31', '3.5.13'])('passes in %s, but no other time does', (release) => {
    expect(judgeTime(release, 9_223_372_036)).toEqual(['endless-ttl']);
    expect(judgeTime(release, 60)).toEqual(['lease-time-above-limit']);
  });

  test.each(['3.4.32', '3.5.14', '3.6.0', '3.7.1'])('not in %s', (release) => {
    expect(judgeTime(release, 9_223_372_036)).toEqual(['lease-time-above-limit']);
  });
});
