// checkers/models/range-answer.ts: the response to a range request, with its filters, order and limit. etcd: txn.executeRange.
// Pairs with equal sort targets come in any order, and before 3.1 etcd does not sort at all without a sort order. In both cases the
// response that is checked decides which legal answer is returned.
import {type ByteString, compareByteStrings} from '../../base/byte-string.ts';
import type {KeyValue, RangeRequest, RangeResponse, StepResponse} from '../../history/operation.ts';
import {hasBounds} from '../../history/operation.ts';

/** The store as it was right after one revision. */
export interface KvSnapshot {
  readonly revision: number;
  get(key: ByteString): KeyValue | undefined;
  /** Live pairs of the keys from `key` on and below `end` (undefined: no end), in key order. */
  scan(key: ByteString, end: ByteString | undefined): readonly KeyValue[];
  /** The store at an earlier revision or this one; undefined where that is not known. */
  at(revision: number): KvSnapshot | undefined;
}

/** The end of a scan: a request's range end "\0" means no end. Call only where the request has an end. */
export function scanEnd(end: ByteString): ByteString | undefined {
  return end === '\0' ? undefined : end;
}

/** Does a request name a range rather than one key? */
export function hasEnd(end: ByteString | undefined): end is ByteString {
  return end !== undefined && end !== '';
}

/** Undefined if etcd would reject the request: a revision in the future. */
export function answerRange(
  store: KvSnapshot,
  request: RangeRequest,
  seen: StepResponse | undefined,
): RangeResponse | undefined {
  const {revision = 0} = request;
  if (revision > store.revision) return undefined;
  const view = revision > 0 ? store.at(revision) : store;
  // The past of a cluster that began with data of another one is not known: any response may be right.
  if (view === undefined) return seen?.kind === 'range' ? seen : {kind: 'range', kvs: [], count: 0, more: false};
  let found: readonly KeyValue[];
  if (hasEnd(request.end)) {
    found = view.scan(request.key, scanEnd(request.end));
  } else {
    const kv = view.get(request.key);
    found = kv === undefined ? [] : [kv];
  }
  const count = found.length;
  if (request.countOnly === true) return {kind: 'range', kvs: [], count, more: false};
  const limit = request.limit ?? 0;
  const {sortBy = 'key', order} = request;
  const isFiltered = hasBounds(request);
  if (isFiltered) found = found.filter((kv) => isWithinBounds(kv, request));
  if (sortBy !== 'key' || order === 'descend') {
    const shown = seen?.kind === 'range' ? seen.kvs : [];
    // Without an order, etcd sorts only the first pairs. `answers-disagree` reports that bug, so here it hides no other.
    const first = found.slice(0, limit + 1);
    const isOfFirst = shown.every(({key}) => first.some((one) => one.key === key));
    if (order === undefined && !isFiltered && limit > 0 && isOfFirst) found = first;
    if (order !== undefined || !isStartOf(shown, found)) found = sorted(found, request, shown);
  }
  const more = limit > 0 && found.length > limit;
  const kvs = more ? found.slice(0, limit) : found;
  return {kind: 'range', kvs: request.keysOnly === true ? withoutValues(kvs, seen) : kvs, count, more};
}

function isWithinBounds(
  {modRevision, createRevision}: KeyValue,
  {minModRevision = 0, maxModRevision = 0, minCreateRevision = 0, maxCreateRevision = 0}: RangeRequest,
): boolean {
  return (
    (minModRevision === 0 || modRevision >= minModRevision) &&
    (maxModRevision === 0 || modRevision <= maxModRevision) &&
    (minCreateRevision === 0 || createRevision >= minCreateRevision) &&
    (maxCreateRevision === 0 || createRevision <= maxCreateRevision)
  );
}

/** Are these the first of the pairs, by key? */
const isStartOf = (shown: readonly KeyValue[], found: readonly KeyValue[]): boolean =>
  shown.every(({key}, i) => found[i]?.key === key);

const COMPARE = {
  key: (a: KeyValue, b: KeyValue) => compareByteStrings(a.key, b.key),
  version: (a: KeyValue, b: KeyValue) => a.version - b.version,
  create: (a: KeyValue, b: KeyValue) => a.createRevision - b.createRevision,
  mod: (a: KeyValue, b: KeyValue) => a.modRevision - b.modRevision,
  value: (a: KeyValue, b: KeyValue) => compareByteStrings(a.value, b.value),
} as const;

/** Equal pairs in the order in which the response shows them, those that it does not show last. */
function sorted(
  found: readonly KeyValue[],
  {sortBy = 'key', order}: RangeRequest,
  shown: readonly KeyValue[],
): readonly KeyValue[] {
  const places = new Map(shown.map(({key}, place) => [key, place]));
  const placeOf = ({key}: KeyValue) => places.get(key) ?? shown.length;
  const compare = COMPARE[sortBy];
  const sign = order === 'descend' ? -1 : 1;
  return found.toSorted((a, b) => sign * compare(a, b) || placeOf(a) - placeOf(b) || compareByteStrings(a.key, b.key));
}

/** Some releases omit the lease too. */
function withoutValues(kvs: readonly KeyValue[], seen: StepResponse | undefined): readonly KeyValue[] {
  const shown = seen?.kind === 'range' ? seen.kvs : [];
  return kvs.map(({lease, ...kv}, i) => {
    const hasLease = lease !== undefined && shown[i]?.lease !== undefined;
    return {...kv, value: '', ...(hasLease ? {lease} : {})};
  });
}
