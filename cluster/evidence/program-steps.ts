// cluster/evidence/program-steps.ts: the keys that a request of the user's program reads and writes.
import type {KvStep} from '../../history/operation.ts';

/** The steps of a request, with those of both branches of its transactions. */
export const leavesOf = (step: KvStep): KvStep[] =>
  step.kind === 'txn' ? [...step.success, ...step.failure].flatMap(leavesOf) : [step];

/** Nested transactions are rare, and count with both branches. */
export function takenSteps(step: KvStep, response: object): KvStep[] {
  if (step.kind !== 'txn') return [step];
  return ((response as {readonly succeeded: boolean}).succeeded ? step.success : step.failure).flatMap(leavesOf);
}

/** The key in a message of the Lock or Election service. */
export function lockKeyIn(message: object): string {
  const {key, leader} = message as {readonly key?: string; readonly leader?: {readonly key: string}};
  return key ?? leader?.key ?? '';
}
