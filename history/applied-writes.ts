// history/applied-writes.ts: the write requests that members applied, in log order, as a run record stores them.
// Nearly every applied request is that of a recorded operation, so its id replaces it. Of operations with equal requests any id will do:
// which of them was applied is for the checkers to find out.
import {InputError} from '../base/input-error.ts';
import type {KvStep, Operation} from './operation.ts';
import {isReadOnly} from './operation.ts';
import {ShortValues} from './short-values.ts';

/** The id of an operation with this request, or the request itself. */
export type AppliedWrite = number | KvStep;

/** With its length, so that nothing needs quotes. */
const sized = (text: string): string => `${text.length} ${text}`;

/** A request as text: with the same `values`, only equal requests give equal texts, whether a field is absent or has its default. */
export function requestText(step: KvStep, values: ShortValues): string {
  switch (step.kind) {
    case 'range': {
      const {key, end = '', revision = 0, limit = 0, countOnly = false, keysOnly = false, sortBy = 'key', order} = step;
      const {minModRevision = 0, maxModRevision = 0, minCreateRevision = 0, maxCreateRevision = 0} = step;
      const bounds = `${minModRevision} ${maxModRevision} ${minCreateRevision} ${maxCreateRevision}`;
      return `r${sized(key)}${sized(end)}${revision} ${limit} ${+countOnly}${+keysOnly}${sortBy} ${order ?? ''} ${bounds};`;
    }
    case 'put': {
      const {key, value, prevKv = false, lease = '', ignoreValue = false, ignoreLease = false} = step;
      return `p${sized(key)}${+prevKv}${+ignoreValue}${+ignoreLease}${sized(lease)}${sized(values.textOf(value))}`;
    }
    case 'delete-range':
      return `d${sized(step.key)}${sized(step.end ?? '')}${+(step.prevKv ?? false)}`;
    case 'txn': {
      let text = 't';
      for (const {key, end = '', target, result, operand} of step.compare) {
        const given = typeof operand === 'number' ? `#${operand};` : sized(operand);
        text += `c${sized(key)}${sized(end)}${target} ${result} ${given}`;
      }
      text += '(';
      for (const inner of step.success) text += requestText(inner, values);
      text += ')(';
      for (const inner of step.failure) text += requestText(inner, values);
      return `${text})`;
    }
    case 'lease-revoke':
      return `l${sized(step.lease)}`;
  }
}

/** Replaces each request by the id of an operation where there is one. */
export function toAppliedWrites(steps: readonly KvStep[], operations: readonly Operation[]): AppliedWrite[] {
  const idOf = new Map<string, number>();
  const values = new ShortValues();
  for (const {id, request} of operations) {
    if (isReadOnly(request)) continue;
    const text = requestText(request, values);
    if (!idOf.has(text)) idOf.set(text, id);
  }
  return steps.map((step) => idOf.get(requestText(step, values)) ?? step);
}

/** The reverse of toAppliedWrites(). Throws InputError for an unknown id. */
export function fromAppliedWrites(writes: readonly AppliedWrite[], operations: readonly Operation[]): KvStep[] {
  const byId = new Map(operations.map((operation) => [operation.id, operation]));
  return writes.map((write, place) => {
    if (typeof write !== 'number') return write;
    const operation = byId.get(write);
    if (operation === undefined) throw new InputError(`applied.${place}: there is no operation ${write}`);
    return operation.request;
  });
}
