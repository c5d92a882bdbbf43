// checkers/models/etcd-kv.ts: the responses and effects of etcd's key-value API, as one pure function of a store and a
// request.
// Modelled: put, range, delete-range and transactions with all their options; previous pairs; the keys that a lease takes with it.
// Not modelled: whether a lease exists (checkers/kv/lease-ends.ts), compaction, auth. A request that etcd would reject has no response
// here. Order that etcd leaves open is taken from the response that is checked (range-answer.ts). Written from etcd's
// documentation of the API and from server/etcdserver/txn, independent of server-core on purpose: a wrong idea there
// must not hide here.
import type {ByteString} from '../../base/byte-string.ts';
import type {
  Compare,
  DeleteRangeRequest,
  KeyValue,
  KvStep,
  LeaseRevokeRequest,
  PutRequest,
  StepResponse,
  TxnRequest,
} from '../../history/operation.ts';
import {answerRange, hasEnd, type KvSnapshot, scanEnd} from './range-answer.ts';

/** A key got a new pair, or (undefined) none. */
export interface KvChange {
  readonly key: ByteString;
  readonly kv: KeyValue | undefined;
}

/** What a request answers and changes. Changes: the last one of each key counts; none: the revision stays. */
export interface KvEffect {
  readonly response: StepResponse;
  readonly changes: readonly KvChange[];
}

const NO_CHANGES: readonly KvChange[] = [];
const PUT_DONE: StepResponse = {kind: 'put'};

/**
 * Evaluates a request; undefined if etcd would reject it (a revision in the future, a part of an absent key that should be kept, a key that is
 * changed twice). `seen`:
 * the response that will be compared with the result; it decides the order of pairs that etcd may return in any order.
 */
export function evaluate(store: KvSnapshot, request: KvStep, seen?: StepResponse): KvEffect | undefined {
  switch (request.kind) {
    case 'range': {
      const response = answerRange(store, request, seen);
      return response && {response, changes: NO_CHANGES};
    }
    case 'put': {
      // The most frequent request, without the machinery of a transaction.
      const before = store.get(request.key);
      const kv = putPair(request, before, store.revision + 1);
      if (kv === undefined) return undefined;
      const response: StepResponse =
        request.prevKv === true && before !== undefined ? {kind: 'put', prevKv: before} : PUT_DONE;
      return {response, changes: [{key: request.key, kv}]};
    }
    case 'lease-revoke': {
      const changes = attachedKeys(store, request).map((key) => ({key, kv: undefined}));
      return {response: {kind: 'lease-revoke', deleted: changes.length}, changes};
    }
    default: {
      const pending = new PendingTxn(store);
      const response = pending.run(request, seen);
      return response && {response, changes: pending.changes()};
    }
  }
}

/** The keys that the end of a lease deletes. */
function attachedKeys(store: KvSnapshot, {lease, keys}: LeaseRevokeRequest): readonly ByteString[] {
  if (keys !== undefined) return keys.filter((key) => store.get(key)?.lease === lease);
  const all = store.scan('', undefined);
  return all.filter((kv) => kv.lease === lease).map(({key}) => key);
}

/**
 * Does an answer show that the store was changed? (Delete of nothing, failed guard with no step: no.) The response to a revocation shows
 * nothing; it is treated as a read that finds no key of the lease.
 */
export function isEffective(response: StepResponse): boolean {
  switch (response.kind) {
    case 'range':
      return false;
    case 'put':
      return true;
    case 'delete-range':
      return response.deleted > 0;
    case 'txn':
      return response.responses.some(isEffective);
    case 'lease-revoke':
      return response.deleted !== undefined && response.deleted > 0;
  }
}

/** Are two answers the same? `undefined` and an empty list of previous pairs are. */
export function equalResponses(a: StepResponse, b: StepResponse): boolean {
  switch (a.kind) {
    case 'range':
      return b.kind === 'range' && a.count === b.count && a.more === b.more && equalLists(a.kvs, b.kvs);
    case 'put':
      return b.kind === 'put' && equalPairs(a.prevKv, b.prevKv);
    case 'delete-range':
      return b.kind === 'delete-range' && a.deleted === b.deleted && equalLists(a.prevKvs ?? [], b.prevKvs ?? []);
    case 'txn':
      return (
        b.kind === 'txn' &&
        a.succeeded === b.succeeded &&
        a.responses.length === b.responses.length &&
        a.responses.every((response, i) => equalResponses(response, b.responses[i] as StepResponse))
      );
    case 'lease-revoke':
      return b.kind === 'lease-revoke' && (a.deleted ?? b.deleted) === (b.deleted ?? a.deleted);
  }
}

/** Are two pairs the same in every field, or both absent? */
export function equalPairs(a: KeyValue | undefined, b: KeyValue | undefined): boolean {
  if (a === b) return true;
  return (
    a !== undefined &&
    b !== undefined &&
    a.modRevision === b.modRevision &&
    a.key === b.key &&
    a.value === b.value &&
    a.createRevision === b.createRevision &&
    a.version === b.version &&
    a.lease === b.lease
  );
}

function equalLists(a: readonly KeyValue[], b: readonly KeyValue[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (!equalPairs(a[i], b[i])) return false;
  return true;
}

/** The pair after a put; undefined: it should keep a part of the key, but there is no such key. */
function putPair(request: PutRequest, before: KeyValue | undefined, revision: number): KeyValue | undefined {
  const {key, ignoreValue = false, ignoreLease = false} = request;
  if ((ignoreValue || ignoreLease) && before === undefined) return undefined;
  const value = ignoreValue && before !== undefined ? before.value : request.value;
  const lease = ignoreLease ? before?.lease : request.lease;
  const pair = {
    key,
    value,
    createRevision: before === undefined ? revision : before.createRevision,
    modRevision: revision,
    version: before === undefined ? 1 : before.version + 1,
  };
  return lease === undefined ? pair : {...pair, lease};
}

/**
 * A guard on a store. An absent key has 0 in every number and fails every value guard; so does a range without keys. Otherwise the guard
 * must hold for every key of a range. etcd: txn.applyCompare.
 */
export function holds(store: KvSnapshot, compare: Compare): boolean {
  const {key, end} = compare;
  if (!hasEnd(end)) return holdsFor(store.get(key), compare);
  const found = store.scan(key, scanEnd(end));
  return found.length === 0 ? holdsFor(undefined, compare) : found.every((kv) => holdsFor(kv, compare));
}

/** The pairs that a comparison looks at. */
export const comparedPairs = (store: KvSnapshot, {key, end}: Compare): readonly KeyValue[] =>
  hasEnd(end) ? store.scan(key, scanEnd(end)) : [store.get(key) ?? []].flat();

function holdsFor(kv: KeyValue | undefined, {target, result, operand}: Compare): boolean {
  if (target === 'value') return kv !== undefined && holdsBetween(kv.value, result, String(operand));
  if (target === 'lease') return holdsBetween(signed(kv?.lease ?? '0'), result, signed(String(operand)));
  const actual =
    kv === undefined ? 0 : target === 'version' ? kv.version : target === 'create' ? kv.createRevision : kv.modRevision;
  return holdsBetween(actual, result, Number(operand));
}

/** The id of a lease as the signed number that it is in etcd. */
const signed = (lease: string): bigint => BigInt.asIntN(64, BigInt(`0x${lease}`));

function holdsBetween<T extends number | string | bigint>(actual: T, result: Compare['result'], operand: T): boolean {
  switch (result) {
    case 'equal':
      return actual === operand;
    case 'not-equal':
      return actual !== operand;
    case 'greater':
      return actual > operand;
    case 'less':
      return actual < operand;
  }
}

/** A transaction under way: the store before it, and what its steps have changed so far, all at one new revision. */
class PendingTxn implements KvSnapshot {
  private readonly before: KvSnapshot;
  private readonly changed = new Map<ByteString, KeyValue | undefined>();

  constructor(before: KvSnapshot) {
    this.before = before;
  }

  get revision(): number {
    return this.before.revision;
  }

  get(key: ByteString): KeyValue | undefined {
    return this.changed.has(key) ? this.changed.get(key) : this.before.get(key);
  }

  scan(key: ByteString, end: ByteString | undefined): readonly KeyValue[] {
    const found = this.before.scan(key, end);
    return this.changed.size === 0 ? found : overlay(found, this.changed, key, end);
  }

  /** A past revision shows nothing of the transaction. */
  at(revision: number): KvSnapshot | undefined {
    return this.before.at(revision);
  }

  changes(): readonly KvChange[] {
    if (this.changed.size === 0) return NO_CHANGES;
    const changes: KvChange[] = [];
    this.changed.forEach((kv, key) => {
      changes.push({key, kv});
    });
    return changes;
  }

  run(request: KvStep, seen: StepResponse | undefined): StepResponse | undefined {
    switch (request.kind) {
      case 'range':
        return answerRange(this, request, seen);
      case 'put':
        return this.put(request);
      case 'delete-range':
        return this.deleteRange(request);
      case 'txn':
        return this.txn(request, seen?.kind === 'txn' ? seen.responses : []);
      case 'lease-revoke':
        return undefined; // never part of a transaction
    }
  }

  private put(request: PutRequest): StepResponse | undefined {
    const before = this.get(request.key);
    const kv = putPair(request, before, this.before.revision + 1);
    if (kv === undefined) return undefined;
    this.changed.set(request.key, kv);
    return request.prevKv === true && before !== undefined ? {kind: 'put', prevKv: before} : PUT_DONE;
  }

  private deleteRange(request: DeleteRangeRequest): StepResponse {
    const single = this.get(request.key);
    const gone = hasEnd(request.end)
      ? this.scan(request.key, scanEnd(request.end))
      : single === undefined
        ? []
        : [single];
    for (const {key} of gone) this.changed.set(key, undefined);
    if (request.prevKv !== true) return {kind: 'delete-range', deleted: gone.length};
    return {kind: 'delete-range', deleted: gone.length, prevKvs: gone};
  }

  /** Guards look at the store as it was before the outermost transaction, nested ones too. etcd: txn.compareToPath. */
  private txn(request: TxnRequest, seen: readonly StepResponse[]): StepResponse | undefined {
    if (changesTwice(request.success) || changesTwice(request.failure)) return undefined;
    const succeeded = request.compare.every((compare) => holds(this.before, compare));
    const responses: StepResponse[] = [];
    for (const step of succeeded ? request.success : request.failure) {
      const response = this.run(step, seen[responses.length]);
      if (response === undefined) return undefined;
      responses.push(response);
    }
    return {kind: 'txn', succeeded, responses};
  }
}

/**
 * Is a key put twice in a branch, or put and deleted? Neither is allowed in one transaction. A deletion without an end is not compared with puts,
 * as in etcd. Nor are nested transactions, for which the releases differ. etcd: key.go, checkIntervals and checkRequestDupKeys.
 */
function changesTwice(steps: readonly KvStep[]): boolean {
  if (steps.length < 2) return false;
  const keys = steps.flatMap((step) => (step.kind === 'put' ? [step.key] : []));
  if (new Set(keys).size < keys.length) return true;
  return steps.some((step) => step.kind === 'delete-range' && keys.some((key) => deletes(step, key)));
}

const deletes = ({key, end}: DeleteRangeRequest, put: ByteString): boolean =>
  hasEnd(end) ? key <= put && put < end : put === key;

/** The pairs found below, as changed by what lies on top, in key order. */
export function overlay(
  found: readonly KeyValue[],
  changed: ReadonlyMap<ByteString, KeyValue | undefined>,
  key: ByteString,
  end: ByteString | undefined,
): readonly KeyValue[] {
  const merged = found.filter((kv) => !changed.has(kv.key));
  const kept = merged.length;
  for (const [changedKey, kv] of changed) {
    if (kv !== undefined && changedKey >= key && (end === undefined || changedKey < end)) merged.push(kv);
  }
  if (merged.length > kept) merged.sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
  return merged;
}
