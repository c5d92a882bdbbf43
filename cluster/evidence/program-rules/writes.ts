// cluster/evidence/program-rules/writes.ts: which keys the recorded operations of any client have changed.
import type {KvStep, Operation, StepResponse} from '../../../history/operation.ts';
import {type Keys, overlap} from './key-ranges.ts';

/** A gap lasts a few seconds at most, so its writes are among the last ones. */
const LOOKED_AT = 5_000;
const KEPT_MAX = 5;

function mayWrite(step: KvStep, keys: Keys): boolean {
  if (step.kind === 'txn') return [...step.success, ...step.failure].some((inner) => mayWrite(inner, keys));
  return (step.kind === 'put' || step.kind === 'delete-range') && overlap(step, keys);
}

/** The newest few that fit, and that write one of the keys or may still do so. */
export function recentWritesTo(
  keys: Keys,
  operations: readonly Operation[],
  fits: (operation: Operation) => boolean,
): Operation[] {
  return operations
    .slice(-LOOKED_AT)
    .filter((operation) => fits(operation) && mayWrite(operation.request, keys))
    .slice(-KEPT_MAX);
}

function changedBy(step: KvStep, response: StepResponse | undefined, keys: Keys): string[] {
  if (step.kind === 'txn' && response?.kind === 'txn')
    return (response.succeeded ? step.success : step.failure).flatMap((inner, at) =>
      changedBy(inner, response.responses[at], keys),
    );
  // A deletion of a wider range does not say which of its keys existed.
  const isOneKey = step.kind === 'delete-range' && (step.end ?? '') === '';
  const deletes = isOneKey && response?.kind === 'delete-range' && response.deleted > 0;
  return (step.kind === 'put' || deletes) && overlap(step, keys) ? [step.key] : [];
}

/** One of the keys that the operation has certainly changed. */
export const changedKeyIn = ({request, outcome}: Operation, keys: Keys): string | undefined =>
  outcome.kind === 'ok' ? changedBy(request, outcome.response, keys)[0] : undefined;
