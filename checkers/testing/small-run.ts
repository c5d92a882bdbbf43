// checkers/testing/small-run.ts: the evidence of a short run of a correct cluster, written by hand, for tests that change one thing in it.
import type {KeyValue, KvRequest, KvStep, Operation, StepResponse} from '../../history/operation.ts';
import type {WatchLogEntry, WatchLogEvent} from '../../history/watch-log.ts';
import type {RunEvidence} from '../run-evidence.ts';

const MEMBERS = ['m1', 'm2', 'm3'];
const LEASE = '0000000000000064';
export const us = (second: number): number => Math.round(second * 1_000_000);

export const pair = (
  key: string,
  value: string,
  createRevision: number,
  modRevision: number,
  version: number,
): KeyValue => ({
  key,
  value,
  createRevision,
  modRevision,
  version,
});

export const A2 = pair('a', '1', 2, 2, 1);
export const B3 = pair('b', '1', 3, 3, 1);
export const A4 = pair('a', '2', 2, 4, 2);
export const C5 = pair('c', '1', 5, 5, 1);
const L7: KeyValue = {...pair('l', '1', 7, 7, 1), lease: LEASE};

/** Each has its own copy of the pairs, so a change of one response changes no other. */
export const saw = (...kvs: readonly KeyValue[]): StepResponse => ({
  kind: 'range',
  kvs: structuredClone(kvs),
  count: kvs.length,
  more: false,
});

const TXN: KvStep = {
  kind: 'txn',
  compare: [{key: 'a', target: 'version', result: 'equal', operand: 2}],
  success: [
    {kind: 'put', key: 'c', value: '1'},
    {kind: 'range', key: 'a'},
  ],
  failure: [],
};

/** One in each second, from the first on. Revision 5 is compacted after `readAll`. */
const LINES = {
  putA: [{kind: 'put', key: 'a', value: '1'}, {kind: 'put'}, 2],
  putB: [{kind: 'put', key: 'b', value: '1'}, {kind: 'put'}, 3],
  replaceA: [{kind: 'put', key: 'a', value: '2', prevKv: true}, {kind: 'put', prevKv: A2}, 4],
  txn: [TXN, {kind: 'txn', succeeded: true, responses: [{kind: 'put'}, saw(A4)]}, 5],
  readAll: [{kind: 'range', key: 'a', end: 'z'}, saw(A4, B3, C5), 5],
  deleteB: [{kind: 'delete-range', key: 'b'}, {kind: 'delete-range', deleted: 1}, 6],
  readB: [{kind: 'range', key: 'b'}, saw(), 6],
  attach: [{kind: 'put', key: 'l', value: '1', lease: LEASE}, {kind: 'put'}, 7],
  readLeased: [{kind: 'range', key: 'l'}, saw(L7), 7],
  revoke: [{kind: 'lease-revoke', lease: LEASE}, {kind: 'lease-revoke'}, 8],
  readLast: [{kind: 'range', key: 'a', end: 'z'}, saw(A4, C5), 8],
} as const satisfies Record<string, readonly [KvRequest, StepResponse, revision: number]>;

const put = (kv: KeyValue, prevKv?: KeyValue): WatchLogEvent => ({type: 'put', ...kv, ...(prevKv && {prevKv})});
const gone = (prevKv: KeyValue, modRevision: number): WatchLogEvent => ({
  type: 'delete',
  ...pair(prevKv.key, '', 0, modRevision, 0),
  prevKv,
});
const received = (second: number, ...events: readonly WatchLogEvent[]): WatchLogEntry => ({
  kind: 'events',
  atUs: us(second),
  revision: events.at(-1)?.modRevision ?? 0,
  events,
});

const ENTRIES: readonly WatchLogEntry[] = [
  {kind: 'created', atUs: us(0.5), revision: 1},
  received(2.2, put(A2), put(B3)),
  received(3.2, put(A4, A2)),
  received(4.2, put(C5)),
  received(6.2, gone(B3, 6)),
  received(8.2, put(L7)),
  received(10.2, gone(L7, 8)),
];

/** A new copy. `named`: the operations of `run`, by what they do. */
export function smallRun(): {readonly run: RunEvidence; readonly named: Readonly<Record<string, Operation>>} {
  const named = Object.entries(LINES).map(([name, [request, response, revision]], id): [string, Operation] => {
    const outcome = {kind: 'ok', response: {...response, revision, member: 'm1'}} as const;
    return [name, structuredClone({id, client: id, request, callUs: us(id + 1), returnUs: us(id + 1.1), outcome})];
  });
  const {putA, putB, replaceA, txn, deleteB, attach, revoke} = LINES;
  const request = {key: 'a', rangeEnd: 'z', prevKv: true};
  const renewals = [{sentUs: us(5), returnUs: us(5.1), ttl: 60}];
  const run: RunEvidence = {
    operations: named.map(([, operation]) => operation),
    timeline: MEMBERS.map((member) => ({kind: 'start', member, atUs: 0, release: '3.7.5'})),
    applied: [putA, putB, replaceA, txn, deleteB, attach, revoke].map(([step]) => step),
    compactions: [{revision: 5, atUs: us(5.5)}],
    leases: [{lease: LEASE, calledUs: 0, grantedUs: us(0.1), ttl: 60, renewals, lastSentUs: us(5)}],
    watches: [{id: 0, client: 20, request, openedUs: us(0.4), entries: JSON.parse(JSON.stringify(ENTRIES))}],
    finals: MEMBERS.map((member) => ({member, revision: 8, kvs: structuredClone([A4, C5])})),
    settled: {revision: 8, atUs: us(20)},
  };
  return {run, named: Object.fromEntries(named)};
}
