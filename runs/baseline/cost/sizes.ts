// runs/baseline/cost/sizes.ts: the requests that make a cluster large in all that the cost of an action can depend on.
// Everything grows at once, because a change can make an action depend on something new.
import type {Move} from '../../../cluster/probes/experiments/experiment-schema.ts';
import {reference} from '../../../cluster/protocol/generator/arbitraries.ts';
import {call, watch} from '../../../scenarios/search/space/calls.ts';
import {requests, SETTLE} from '../../../scenarios/search/space/moves.ts';
import {LEASES, txnOf} from '../experiments/actions/histories.ts';

export type Size = 0 | 1 | 2;
export const MEDIUM: Size = 1;
export const LARGEST: Size = 2;
export const SIZES: readonly Size[] = [0, MEDIUM, LARGEST];

const FACTOR = 4;
/** etcd: the default of --max-txn-ops. */
const TXN_OPS_MAX = 128;
const LARGE_VALUE_COUNT = 8;
/** Streams and ids that no action uses. */
const STREAM = 7;
const FIRST_LEASE = 1_000;

const times = <T>(count: number, make: (at: number) => T): T[] => Array.from({length: count}, (_, at) => make(at));

/** Its keys are in the range that actions read, and a quarter of them has the lease that actions revoke. */
function keys(count: number): Move[] {
  const puts = times(count, (at) => ({
    request_put: {key: `j${at}`, value: 'value', ...(at % 4 === 0 && {lease: LEASES.withKeys})},
  }));
  const txns = times(Math.ceil(count / TXN_OPS_MAX), (at) =>
    txnOf(puts.slice(at * TXN_OPS_MAX, (at + 1) * TXN_OPS_MAX)),
  );
  return [requests('many keys', ...txns)];
}

function values(count: number): Move[] {
  const value = reference({$: 'repeat', text: 'x', count});
  return [requests('long values', txnOf(times(LARGE_VALUE_COUNT, (at) => ({request_put: {key: `i${at}`, value}}))))];
}

/** They watch the key that most actions change. etcd keeps the watchers of a range in another structure. */
const watchers = (count: number): Move[] => [
  requests('many watchers', ...times(count, (at) => watch(STREAM, {range_end: at % 2 === 0 ? '' : `a${at}`}))),
];

const users = (count: number): Move[] => [
  requests('many users', ...times(count, (at) => call('Auth/UserAdd', {name: `u${at}`, options: {no_password: true}}))),
  requests('their roles', ...times(count, (at) => call('Auth/UserGrantRole', {user: `u${at}`, role: 'r0'}))),
];

const revisions = (count: number): Move[] => [
  requests('many revisions', {...call('KV/Put', {key: 'h', value: 'value'}), times: count}),
];

const leases = (count: number): Move[] => [
  requests('many leases', ...times(count, (at) => call('Lease/LeaseGrant', {ID: FIRST_LEASE + at, TTL: 600}))),
];

const DIMENSIONS = {
  keys: {smallest: 64, moves: keys},
  'bytes in a value': {smallest: 1_024, moves: values},
  revisions: {smallest: 8, moves: revisions},
  leases: {smallest: 8, moves: leases},
  users: {smallest: 2, moves: users},
  watchers: {smallest: 8, moves: watchers},
} as const;

export type Dimension = keyof typeof DIMENSIONS;

export const dimensionsOf = (hasUsers: boolean): Dimension[] =>
  (Object.keys(DIMENSIONS) as Dimension[]).filter((name) => hasUsers || name !== 'users');

export const countOf = (dimension: Dimension, size: Size): number => DIMENSIONS[dimension].smallest * FACTOR ** size;

export interface Bulk {
  readonly size: Size;
  /** The others have the smallest size. */
  readonly only?: Dimension | undefined;
}

/**
 * Reads use an old copy of the buffer of recent writes until the next write, and allocate less for the keys that it has. So
 * the last write is a small one that nothing reads. etcd: txReadBufferCache.
 */
export const LAST_WRITE: readonly Move[] = [
  SETTLE,
  requests('the last write', call('KV/Put', {key: 'x', value: 'value'})),
];

export const movesOf = ({size, only}: Bulk, hasUsers: boolean): Move[] =>
  dimensionsOf(hasUsers).flatMap((name) => DIMENSIONS[name].moves(countOf(name, (only ?? name) === name ? size : 0)));
