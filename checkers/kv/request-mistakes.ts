// checkers/kv/request-mistakes.ts: all reasons for which etcd 3.3 and newer reject a request without reading the store.
// etcd documentation: "etcd API", Transaction; etcd: v3rpc/key.go.
import type {DeleteRangeRequest, KvStep} from '../../history/operation.ts';
import {fieldMistakesIn, partsOf} from './check-rejections.ts';

/**
 * The errors of which etcd returns one; none: the request is correct. `opsMax`: --max-txn-ops. Undefined: it changes a key twice in a way that
 * etcd does not notice (checkIntervals, #22376).
 */
export function mistakesIn(request: KvStep, opsMax: number): string[] | undefined {
  const errors = fieldMistakesIn(request);
  if (opsOf(request) > opsMax) errors.push('too many operations in txn request');
  const lists = partsOf(request).flatMap((part) => (part.kind === 'txn' ? [part.success, part.failure] : []));
  const conflicts = lists.flatMap((steps) => [...conflictsIn(steps)]);
  if (conflicts.includes('noticed')) errors.push('duplicate key given in txn request');
  return errors.length === 0 && conflicts.length > 0 ? undefined : errors;
}

/** Each level of a transaction counts with its longest list. */
function opsOf(step: KvStep): number {
  if (step.kind !== 'txn') return 0;
  const {compare, success, failure} = step;
  const nested = Math.max(0, ...[...success, ...failure].map(opsOf));
  return Math.max(compare.length, success.length, failure.length) + nested;
}

/** A put conflicts with a put or a deletion of its key in another operation of the list. The two branches of one transaction exclude each other. */
function* conflictsIn(steps: readonly KvStep[]): Generator<'noticed' | 'unnoticed'> {
  const parts = steps.flatMap((step, place) => partsOf(step).map((part) => ({part, place, isNested: part !== step})));
  for (const {part: put, place, isNested} of parts) {
    if (put.kind !== 'put') continue;
    for (const {part, ...other} of parts) {
      if (other.place === place) continue;
      if (part.kind === 'put' && part.key === put.key) yield 'noticed';
      if (part.kind !== 'delete-range' || !deletes(part, put.key)) continue;
      yield part.end === '\0' || (isNested && other.isNested && other.place > place) ? 'unnoticed' : 'noticed';
    }
  }
}

/** Is the key in the range of the deletion? */
export const deletes = ({key: from, end = `${from}\0`}: DeleteRangeRequest, key: string): boolean =>
  key >= from && (end === '\0' || key < end);
