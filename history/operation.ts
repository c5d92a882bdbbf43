// history/operation.ts: requests of clients and their responses, as a checker sees them. These types are separate from
// server-core's on purpose: a wrong idea there must not hide here. scenarios/ translates. Keys and values are byte
// strings (one character per byte). Times are whole microseconds of virtual time.
import type {ByteString} from '../base/byte-string.ts';

/** One key-value pair as etcd reports it (mvccpb.KeyValue). Revisions count from 2 in a fresh store. */
export interface KeyValue {
  readonly key: ByteString;
  readonly value: ByteString;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** Id of the lease that the key is attached to, 16 hex digits; absent: none. */
  readonly lease?: string | undefined;
}

/** What a read is sorted by. */
export type SortTarget = 'key' | 'version' | 'create' | 'mod' | 'value';

/** Reads [key, end); end undefined: one key; end "\0": all keys from key on. */
export interface RangeRequest {
  readonly kind: 'range';
  readonly key: ByteString;
  readonly end?: ByteString | undefined;
  /** 0 or absent: the current revision. */
  readonly revision?: number | undefined;
  /** Maximum number of pairs; 0 or absent: all. `count` in the response is not limited. */
  readonly limit?: number | undefined;
  readonly countOnly?: boolean | undefined;
  /** The pairs come without their values. */
  readonly keysOnly?: boolean | undefined;
  /** Absent: by key. Pairs with equal targets come in any order. */
  readonly sortBy?: SortTarget | undefined;
  /**
   * Absent: no order was requested. Then pairs that are sorted by something else than the key are limited before they are sorted, and
   * some releases do not sort them.
   */
  readonly order?: 'ascend' | 'descend' | undefined;
  /** Inclusive bounds of the pairs that are returned; 0 or absent: none. `count` ignores them (#18267). */
  readonly minModRevision?: number | undefined;
  readonly maxModRevision?: number | undefined;
  readonly minCreateRevision?: number | undefined;
  readonly maxCreateRevision?: number | undefined;
}

export interface PutRequest {
  readonly kind: 'put';
  readonly key: ByteString;
  readonly value: ByteString;
  readonly prevKv?: boolean | undefined;
  /** Attaches the key to this lease, 16 hex digits; absent: to none. */
  readonly lease?: string | undefined;
  /** Keeps the value that the key has; rejected if there is no such key. */
  readonly ignoreValue?: boolean | undefined;
  /** Keeps the lease that the key has; rejected if there is no such key. */
  readonly ignoreLease?: boolean | undefined;
}

export interface DeleteRangeRequest {
  readonly kind: 'delete-range';
  readonly key: ByteString;
  readonly end?: ByteString | undefined;
  readonly prevKv?: boolean | undefined;
}

/**
 * Ends a lease and deletes all keys that are attached to it, as one revision; without such keys, the revision stays. A lease that expires is
 * revoked by the leader: then the request is in the applied log, and no client sent it. Never part of a transaction.
 */
export interface LeaseRevokeRequest {
  readonly kind: 'lease-revoke';
  /** 16 hex digits. */
  readonly lease: string;
  /** All keys that were ever attached to it. Not part of a run record: the checkers collect them. */
  readonly keys?: readonly ByteString[] | undefined;
}

/**
 * One comparison of a transaction: the target of the key compared with the operand. An absent key has 0 in every
 * number and no lease, and every comparison of its value fails.
 */
export interface Compare {
  readonly key: ByteString;
  /** As in a range: then the comparison must hold for every key in it. */
  readonly end?: ByteString | undefined;
  readonly target: 'version' | 'create' | 'mod' | 'value' | 'lease';
  readonly result: 'equal' | 'not-equal' | 'greater' | 'less';
  /** A number; for `value` a byte string, for `lease` 16 hex digits. */
  readonly operand: number | ByteString;
}

/** If all comparisons hold: `success` in order, else `failure`, as one revision. */
export interface TxnRequest {
  readonly kind: 'txn';
  readonly compare: readonly Compare[];
  readonly success: readonly KvStep[];
  readonly failure: readonly KvStep[];
}

/** An operation in a transaction or on its own; transactions can be nested. */
export type KvStep = RangeRequest | PutRequest | DeleteRangeRequest | TxnRequest | LeaseRevokeRequest;

/** A request of a client. Serializable applies to reads and read-only transactions: the response may be old. */
export type KvRequest = KvStep & {
  readonly serializable?: boolean | undefined;
  /** Of a range: it was sent as RangeStream, and its response is that of all chunks together. */
  readonly streamed?: boolean | undefined;
};

const STEP_RPCS: Readonly<Record<KvStep['kind'], string>> = {
  range: 'KV/Range',
  put: 'KV/Put',
  'delete-range': 'KV/DeleteRange',
  txn: 'KV/Txn',
  'lease-revoke': 'Lease/LeaseRevoke',
};

export const rpcOfRequest = ({kind, streamed}: KvRequest): string =>
  streamed === true ? 'KV/RangeStream' : STEP_RPCS[kind];

export interface RangeResponse {
  readonly kind: 'range';
  readonly kvs: readonly KeyValue[];
  readonly count: number;
  readonly more: boolean;
}
export interface PutResponse {
  readonly kind: 'put';
  readonly prevKv?: KeyValue | undefined;
}
export interface DeleteRangeResponse {
  readonly kind: 'delete-range';
  readonly deleted: number;
  readonly prevKvs?: readonly KeyValue[] | undefined;
}
export interface TxnResponse {
  readonly kind: 'txn';
  readonly succeeded: boolean;
  readonly responses: readonly StepResponse[];
}
export interface LeaseRevokeResponse {
  readonly kind: 'lease-revoke';
  /** Number of deleted keys. No client learns it; it is known where the applied log shows what took effect. */
  readonly deleted?: number | undefined;
}
export type StepResponse = RangeResponse | PutResponse | DeleteRangeResponse | TxnResponse | LeaseRevokeResponse;

/** Revision and member (the name of the server, '' if unknown) of the header, and the body. */
export type KvResponse = StepResponse & {
  readonly revision: number;
  readonly member: string;
};

/** How an operation ended for the client. Unknown effect: it may have taken place, may still do so, or never will. */
export type Outcome =
  | {readonly kind: 'ok'; readonly response: KvResponse}
  | {readonly kind: 'error'; readonly error: string; readonly effect: 'none' | 'unknown'}
  /** Still open when the run ended: effect unknown. */
  | {readonly kind: 'open'};

/** One call. `id` counts from 0 in order of calls; `client` counts from 0. */
export interface Operation {
  readonly id: number;
  readonly client: number;
  /** Name of the client's user; absent: it has none. */
  readonly user?: string | undefined;
  readonly request: KvRequest;
  readonly callUs: number;
  /** When the client received the outcome; undefined exactly if the outcome is open. */
  readonly returnUs: number | undefined;
  readonly outcome: Outcome;
}

/** Does the request leave every store unchanged? */
export function isReadOnly(request: KvStep): boolean {
  switch (request.kind) {
    case 'range':
      return true;
    case 'put':
    case 'delete-range':
    case 'lease-revoke':
      return false;
    case 'txn':
      return request.success.every(isReadOnly) && request.failure.every(isReadOnly);
  }
}

/** Does the read skip pairs because of their revisions? */
export function hasBounds(request: RangeRequest): boolean {
  const {minModRevision, maxModRevision, minCreateRevision, maxCreateRevision} = request;
  return ((minModRevision ?? 0) || (maxModRevision ?? 0) || (minCreateRevision ?? 0) || (maxCreateRevision ?? 0)) !== 0;
}

/** May the operation have taken effect although the client has no response? */
export function isEffectUnknown(operation: Operation): boolean {
  const {outcome} = operation;
  return outcome.kind === 'open' || (outcome.kind === 'error' && outcome.effect === 'unknown');
}

/** The revision in its response; 0 without a successful one. */
export const revisionOf = (operation: Operation | undefined): number =>
  operation?.outcome.kind === 'ok' ? operation.outcome.response.revision : 0;

/** Did the lease end without a request of a client (checkers/kv/lease-ends.ts)? */
export const isLeaseEnd = ({client, request}: Operation): boolean => client < 0 && request.kind === 'lease-revoke';
