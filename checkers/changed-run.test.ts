// One change to a correct run, judged by all checks together: with the members' log, and with only what clients have seen.
// A change is legal if a correct etcd, its clients and the network can cause it.
import {describe, expect, test} from 'vitest';
import {checkRun} from './check-run.ts';
import {A2, A4, B3, C5, saw, smallRun, us} from './testing/small-run.ts';

const failed = (error, effect = 'none') => ({kind: 'error', error, effect});
const LOST = failed('context deadline exceeded', 'unknown');
const OPEN = {outcome: {kind: 'open'}, returnUs: undefined};
const COMPACTED = failed('OutOfRange: etcdserver: mvcc: required revision has been compacted');
const NO_SPACE = failed('ResourceExhausted: etcdserver: mvcc: database space exceeded');
const TOO_MANY = failed('etcdserver: too many requests');

const set = Object.assign;
const responseOf = ({outcome}) => outcome.response;

function readAt(operation, revision, answer) {
  operation.request.revision = revision;
  if (answer.kind === 'range') set(responseOf(operation), answer);
  else operation.outcome = answer;
}

function addWrite(run, fields) {
  const request = {kind: 'put', key: 'a', value: 'new'};
  run.operations.push({id: run.operations.length, client: 30, request, callUs: us(12), returnUs: us(12.1), ...fields});
}

const alarmCall = (action, from, until) => ({
  client: 31,
  method: 'Maintenance/Alarm',
  request: {action},
  callUs: us(from),
  returnUs: us(until),
  outcome: {kind: 'ok', response: {alarms: [{memberId: '0000000000000001', alarm: 'nospace'}]}},
});

function withSpace(run, hasAlarm) {
  run.databaseRooms = [{member: 'm1', atUs: 0, freeBytes: 1_000_000}];
  run.alarmChanges = hasAlarm ? [{memberId: '0000000000000001', isRaised: true, atUs: us(10.5)}] : [];
}

const LEGAL = {
  nothing: () => {},
  'a response arrives later': ({putA}) => set(putA, {returnUs: us(15)}),
  'a request is sent earlier': ({readLast, deleteB}) => [readLast, deleteB].map((one) => set(one, {callUs: 0})),
  'the response to a write is lost': ({replaceA}) => set(replaceA, {outcome: LOST}),
  'the response to a transaction is lost': ({txn}) => set(txn, {outcome: LOST}),
  'the client crashes before the response': ({deleteB, readB}) => [deleteB, readB].map((one) => set(one, OPEN)),
  'a read fails': ({readAll}) => set(readAll, {outcome: failed('etcdserver: leader changed')}),
  'a linearizable read is a serializable one': ({readAll}) => set(readAll.request, {serializable: true}),
  'a write is rejected': ({run}) => addWrite(run, {outcome: TOO_MANY}),
  'a write never reaches a member': ({run}) => addWrite(run, {...OPEN, callUs: us(2)}),
  'a member is down at the end': ({run}) => run.finals.pop(),
  'the compacted revision itself is read': ({readLast}) => readAt(readLast, 5, saw(A4, B3, C5)),
  'a revision below it is rejected': ({readLast}) => readAt(readLast, 4, COMPACTED),
  'a put is accepted while the alarm is disarmed': ({run}) =>
    set(run, {calls: [alarmCall('get', 7.5, 7.6), alarmCall('deactivate', 8, 8.2)]}),
  'a put is rejected during the alarm': ({run}) => [withSpace(run, true), addWrite(run, {outcome: NO_SPACE})],
  'a lease expires late': ({run}) => set(run.leases[0], {ttl: 1, renewals: [], lastSentUs: us(0.1)}),
  'the response to a renewal is lost': ({run}) => run.leases[0].renewals.pop(),
  'the lease is one of another client': ({run}) => run.leases.pop(),
  'the response to a revocation is lost': ({revoke}) => set(revoke, {outcome: LOST}),
  'there is no watch': ({run}) => run.watches.pop(),
  'the client cancels its watch': ({watch, entries}) => {
    entries.splice(3, Infinity, {kind: 'cancelled', atUs: us(4), reason: 'cancelled'});
    watch.closedUs = us(4);
  },
  'a response of the watch arrives later': ({entries}) => set(entries.at(-1), {atUs: us(20)}),
  'two responses of the watch are one': ({entries}) => entries[3].events.unshift(...entries.splice(2, 1)[0].events),
  'a response of the watch is cut between two revisions': ({entries}) =>
    entries.splice(2, 0, {...entries[1], events: entries[1].events.splice(1)}),
  'a progress notification follows an event': ({entries}) =>
    entries.splice(3, 0, {kind: 'progress', atUs: entries[2].atUs, revision: 4}),
  'a previous pair was compacted just before its event': ({run, entries}) => {
    run.compactions.push({revision: 6, atUs: entries[4].atUs});
    entries[4].events[0].prevKv = undefined;
  },
  'the watch is silent, but the run has not waited for it': ({run, entries}) => [
    set(run, {settled: undefined}),
    entries.splice(2),
  ],
};

const ILLEGAL = {
  'a read has another version': ({readAll}) => responseOf(readAll).kvs[0].version++,
  'a read has another create revision': ({readAll}) => responseOf(readAll).kvs[1].createRevision--,
  'a read has another mod revision': ({readAll}) => responseOf(readAll).kvs[0].modRevision--,
  'a read has the pair before': ({readAll}) => set(responseOf(readAll), saw(A2, B3, C5)),
  'a read lacks a pair': ({readAll}) => set(responseOf(readAll), saw(A4, B3)),
  'a read has a deleted key': ({readB}) => set(responseOf(readB), saw(B3)),
  'a read has its keys in the wrong order': ({readAll}) => responseOf(readAll).kvs.reverse(),
  'a read says that there is more': ({readAll}) => set(responseOf(readAll), {more: true}),
  'a read has another count': ({readAll}) => responseOf(readAll).count++,
  'a read lacks the lease of a key': ({readLeased}) => delete responseOf(readLeased).kvs[0].lease,
  'a put lacks the previous pair': ({replaceA}) => delete responseOf(replaceA).prevKv,
  'a transaction takes the other branch': ({txn}) => set(responseOf(txn), {succeeded: false}),
  'a transaction reads another value': ({txn}) => set(responseOf(txn).responses[1].kvs[0], {value: '9'}),
  'a transaction lacks a response': ({txn}) => responseOf(txn).responses.pop(),
  'a header is below a write that has returned': ({readLast}) => responseOf(readLast).revision--,
  'a header is from the future': ({readB}) => responseOf(readB).revision++,
  'a write is called after a later one has returned': ({putA}) => set(putA, {callUs: us(2.12), returnUs: us(2.15)}),
  'a read returns before the write that it saw is called': ({readLeased}) =>
    set(readLeased, {callUs: us(7.5), returnUs: us(7.6)}),
  'a put is accepted during the alarm': ({run}) => set(run, {calls: [alarmCall('get', 7.5, 7.6)]}),
  'an event has another lease': ({entries}) => set(entries[5].events[0], {lease: 'ffffffffffffffff'}),
  'the watch lacks its last event': ({entries}) => entries.pop(),
};

/** Clients alone cannot prove these. */
const ILLEGAL_BY_MEMBERS = {
  'a compacted revision is read': ({readLast}) => readAt(readLast, 4, saw(A4, B3)),
  'the compacted revision itself is rejected': ({readLast}) => readAt(readLast, 5, COMPACTED),
  'a read is rejected for lack of space': ({run, readLast}) => [
    withSpace(run, false),
    set(readLast, {outcome: NO_SPACE}),
  ],
  'a read is rejected during the alarm': ({run, readLast}) => [
    withSpace(run, true),
    set(readLast, {outcome: NO_SPACE}),
  ],
};

function findingsAfter(change, seenBy) {
  const {run, named} = smallRun();
  change({...named, run, watch: run.watches[0], entries: run.watches[0].entries});
  const {operations, watches, calls, leases, settled} = run;
  return checkRun(seenBy === 'members' ? run : {operations, watches, calls, leases, settled});
}

describe.each([
  ['members', {...ILLEGAL, ...ILLEGAL_BY_MEMBERS}],
  ['clients', ILLEGAL],
])('as %s have seen it', (seenBy, illegal) => {
  test.each(Object.entries(LEGAL))('legal: %s', (_, change) => {
    expect(findingsAfter(change, seenBy)).toEqual([]);
  });

  test.each(Object.entries(illegal))('found: %s', (_, change) => {
    expect(findingsAfter(change, seenBy).map(({kind}) => kind)).toContain('violation');
  });
});
