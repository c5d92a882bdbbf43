// reports/run/known-store.ts: what an order of operations shows about the store, for readers of a counter-example. An order
// may start in the middle of a run, so a key is unknown until an operation reads or writes it. Responses are assumed to
// be correct, because a checker accepted the order. Only checkers/ gives verdicts.
import {type ByteString, describeBytes} from '../../base/byte-string.ts';
import type {KvStep, Operation, PutRequest, StepResponse} from '../../history/operation.ts';
import {hasBounds} from '../../history/operation.ts';
import {describeValue, type TextLimits} from '../describe.ts';

/** A key, if known; `modRevision` is undefined if the write had no response. */
interface KnownValue {
  readonly value: ByteString;
  readonly lease: string | undefined;
  readonly modRevision: number | undefined;
}

const ABSENT = 'absent';

/** What is known of a store; missing entries are unknown. */
export class KnownStore {
  private readonly values = new Map<ByteString, KnownValue | typeof ABSENT>();
  private readonly keys: readonly ByteString[];

  /** `keys`: every key that the run names, sorted; ranges are resolved against them. */
  constructor(keys: readonly ByteString[]) {
    this.keys = keys;
  }

  /** Places the operation next. */
  place({request, outcome}: Operation): void {
    if (outcome.kind === 'ok') {
      const {response} = outcome;
      // An old read says nothing about the current state.
      if (request.serializable || (request.kind === 'range' && request.revision)) return;
      this.answered(request, response, response.revision);
    } else this.unanswered(request);
  }

  private answered(step: KvStep, response: StepResponse, revision: number): void {
    if (step.kind === 'put') this.put(step, revision);
    else if (step.kind === 'delete-range') this.remove(step.key, step.end);
    else if (step.kind === 'lease-revoke') this.revoke(step.lease, ABSENT);
    else if (step.kind === 'range' && response.kind === 'range') {
      if (step.revision || step.countOnly || step.keysOnly) return;
      if (!step.limit && !hasBounds(step)) this.remove(step.key, step.end);
      for (const {key, value, modRevision, lease} of response.kvs) this.values.set(key, {value, modRevision, lease});
    } else if (step.kind === 'txn' && response.kind === 'txn') {
      const branch = response.succeeded ? step.success : step.failure;
      for (const [index, inner] of branch.entries()) {
        const answer = response.responses[index];
        if (answer !== undefined) this.answered(inner, answer, revision);
      }
    }
  }

  private unanswered(step: KvStep): void {
    if (step.kind === 'put') this.put(step, undefined);
    else if (step.kind === 'delete-range') this.remove(step.key, step.end);
    else if (step.kind === 'lease-revoke') this.revoke(step.lease, undefined);
    // The chosen branch is not evaluated: everything that either branch may have written is unknown from here on.
    else if (step.kind === 'txn') this.forget(step);
  }

  private put({key, value, lease, ignoreValue, ignoreLease}: PutRequest, modRevision: number | undefined): void {
    const before = this.values.get(key);
    const known = before === undefined || before === ABSENT ? undefined : before;
    if ((ignoreValue || ignoreLease) && known === undefined) this.values.delete(key);
    else {
      const kept = {value: ignoreValue ? known?.value : value, lease: ignoreLease ? known?.lease : lease};
      this.values.set(key, {value: kept.value ?? '', lease: kept.lease, modRevision});
    }
  }

  /** The keys that are known to be attached to the lease are absent, or unknown. */
  private revoke(lease: string, now: typeof ABSENT | undefined): void {
    for (const [key, known] of this.values) {
      if (known === ABSENT || known.lease !== lease) continue;
      if (now === undefined) this.values.delete(key);
      else this.values.set(key, now);
    }
  }

  private forget(step: KvStep): void {
    switch (step.kind) {
      case 'range':
      case 'lease-revoke': // never part of a transaction
        return;
      case 'put':
        this.values.delete(step.key);
        return;
      case 'delete-range':
        for (const key of this.covered(step.key, step.end)) this.values.delete(key);
        return;
      case 'txn':
        for (const inner of [...step.success, ...step.failure]) this.forget(inner);
    }
  }

  private remove(key: ByteString, end: ByteString | undefined): void {
    for (const one of this.covered(key, end)) this.values.set(one, ABSENT);
  }

  private covered(key: ByteString, end: ByteString | undefined): readonly ByteString[] {
    return end === undefined ? [key] : this.keys.filter((one) => isCovered(one, key, end));
  }

  /** The known state of the keys, in one line: `k1 = a @5, k2 absent, k3 unknown`. */
  describe(keys: readonly ByteString[], limits: TextLimits): string {
    const shown = keys.slice(0, limits.itemCountMax).map((key) => {
      const known = this.values.get(key);
      const name = describeBytes(key);
      if (known === undefined) return `${name} unknown`;
      if (known === ABSENT) return `${name} absent`;
      const at = known.modRevision === undefined ? '' : ` @${known.modRevision}`;
      return `${name} = ${describeValue(known.value, limits)}${at}`;
    });
    if (keys.length > shown.length) shown.push(`… ${keys.length - shown.length} more`);
    return shown.join(', ');
  }
}

/** Is `one` in [key, end)? An end of "\0" is no end. */
export function isCovered(one: ByteString, key: ByteString, end: ByteString): boolean {
  return one >= key && (end === '\0' || one < end);
}

/** The ranges in a request, including those inside transactions: [key, end or undefined]. */
export function namedRanges(step: KvStep): (readonly [ByteString, ByteString | undefined])[] {
  if (step.kind === 'put') return [[step.key, undefined]];
  // Which keys are attached to a lease is not part of the request.
  if (step.kind === 'lease-revoke') return [];
  if (step.kind !== 'txn') return [[step.key, step.end]];
  const found: (readonly [ByteString, ByteString | undefined])[] = [];
  for (const {key, end} of step.compare) found.push([key, end]);
  for (const inner of step.success) found.push(...namedRanges(inner));
  for (const inner of step.failure) found.push(...namedRanges(inner));
  return found;
}
