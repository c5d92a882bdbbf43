// server-core/mvcc/by-pair.ts: functions of a pair that are computed once for all members that store an equal one.
import {RecentResults} from '../../base/recent-results.ts';
import type {KeyValue} from '../etcdserverpb/types.ts';
import {StoredPair} from './stored-pair.ts';

/** Larger pairs would keep too much memory. */
const SIZE_MAX = 16_384;

const isEqual = (a: KeyValue, b: KeyValue): boolean =>
  a.modRevision === b.modRevision &&
  a.createRevision === b.createRevision &&
  a.version === b.version &&
  a.key === b.key &&
  a.lease === b.lease &&
  a.value === b.value;

/** The same pure function. Its results are shared, so they must not be changed. */
export function onceByPair<Result>(compute: (kv: KeyValue) => Result): (kv: KeyValue) => Result {
  const recent = new RecentResults(compute, isEqual);
  return (kv) => {
    if (kv instanceof StoredPair || kv.key.length + kv.value.length > SIZE_MAX) return compute(kv);
    // The pairs of one transaction have the same revision.
    return recent.of(kv, kv.modRevision + 331 * kv.key.charCodeAt(kv.key.length - 1));
  };
}
