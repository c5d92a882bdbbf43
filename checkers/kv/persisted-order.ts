// checkers/kv/persisted-order.ts: finds out from the applied writes which operations without a response took effect, and in which order.
// etcd's robustness tests read that order from the members' WALs, for the same reason: dozens of writes without a response whose values
// were never read can be ordered in more ways than any search can try.
// Soundness: only operations without a response get one from the log. The others keep their own, so a history that contradicts the log of
// its cluster still does.
import {must} from '../../base/assert.ts';
import {requestText} from '../../history/applied-writes.ts';
import type {Compare, KvStep, Operation} from '../../history/operation.ts';
import {isEffectUnknown, isReadOnly} from '../../history/operation.ts';
import {ShortValues} from '../../history/short-values.ts';
import {forEachPut} from '../linearizable/evidence.ts';
import type {SweepOptions} from '../linearizable/revision.ts';
import {evaluate, isEffective} from '../models/etcd-kv.ts';
import {ReplayStore} from '../models/replay-store.ts';

/** Operations with equal requests, in the order in which applied writes are assigned to them. */
interface Claimants {
  /** With a response: one that changed the store has a revision of its own. */
  readonly answered: Operation[];
  /** Without a response, by time of call. */
  readonly unanswered: Operation[];
}

/**
 * The history in which each write without a response has the one that follows from the log, or, if it is not in the log, never took
 * place. `persisted`: every applied write request, in order. Undefined if the model of the store cannot execute one of them.
 */
export function narrowByPersistedOrder(
  operations: readonly Operation[],
  persisted: readonly KvStep[],
  initial?: SweepOptions['initial'],
): Operation[] | undefined {
  const keys = new Set<string>();
  for (const step of persisted) forEachPut(step, ({key}) => keys.add(key));
  const store = new ReplayStore(keys, initial?.revision, initial?.kvs);
  const values = new ShortValues();
  const texts = new Map<KvStep, string>();
  // Most applied requests are the very objects that the operations have.
  const textOf = (step: KvStep): string => {
    return texts.getOrInsertComputed(step, () => requestText(withPlainReads(step), values));
  };
  const claimants = claimantsOf(operations, textOf);
  let endUs = 0;
  for (const {callUs, returnUs} of operations) endUs = Math.max(endUs, callUs, returnUs ?? 0);
  const known = new Map<Operation, Operation>();
  for (const request of persisted) {
    const effect = evaluate(store, request);
    if (effect === undefined) return undefined;
    if (effect.changes.length > 0) store.append(effect.changes);
    const equal = claimants.get(textOf(request));
    if (isAnswered(equal, store.revision, effect.changes.length > 0)) continue;
    const ofMember = ofAnyOwner(request);
    const similar = ofMember === request ? undefined : claimants.get(textOf(ofMember));
    // Equal requests differ only in the time of their call; the earliest fits wherever a later one does.
    const operation = equal?.unanswered.shift() ?? similar?.unanswered.shift();
    if (operation === undefined) continue;
    // Nothing shows whether the client or its member has sent it.
    const callUs = Math.min(operation.callUs, similar?.unanswered[0]?.callUs ?? operation.callUs);
    const response = {...effect.response, revision: store.revision, member: 'log'};
    known.set(operation, {...operation, request, callUs, returnUs: endUs + 1, outcome: {kind: 'ok', response}});
  }
  return operations.map((operation) => {
    if (!isOpenWrite(operation)) return operation;
    return known.get(operation) ?? neverTookPlace(operation, endUs);
  });
}

/**
 * A client or proxy may send a read of a transaction in another form, which has no effect on what is written.
 * etcd: WithSort in clientv3 leaves out the order that a member uses anyway.
 */
function withPlainReads(step: KvStep): KvStep {
  if (step.kind === 'range') return {kind: 'range', key: step.key};
  if (step.kind !== 'txn') return step;
  return {...step, success: step.success.map(withPlainReads), failure: step.failure.map(withPlainReads)};
}

/**
 * A member that writes for a candidate names the revision that created the candidate's key. The client never learns it if it gives up, so the
 * history says only that the key exists. etcd: Election.Proclaim, Election.Resign.
 */
function ofAnyOwner(request: KvStep): KvStep {
  const isOfOwner = ({target, result}: Compare): boolean => target === 'create' && result === 'equal';
  if (request.kind !== 'txn' || !request.compare.some(isOfOwner)) return request;
  const compare = request.compare.map(
    (guard): Compare => (isOfOwner(guard) ? {...guard, result: 'greater', operand: 0} : guard),
  );
  return {...request, compare};
}

/** Has an operation with a response made this applied request? Then it makes no other one. */
function isAnswered(claimants: Claimants | undefined, revision: number, isEffect: boolean): boolean {
  const answered = claimants?.answered ?? [];
  const index = answered.findIndex(({outcome}) => {
    if (outcome.kind !== 'ok' || outcome.response.revision !== revision) return false;
    return isEffective(outcome.response) === isEffect;
  });
  if (index >= 0) answered.splice(index, 1);
  return index >= 0;
}

/** Is it a write without a response, which may have taken effect? */
export const isOpenWrite = (operation: Operation): boolean =>
  isEffectUnknown(operation) && !isReadOnly(operation.request);

function claimantsOf(operations: readonly Operation[], textOf: (step: KvStep) => string): Map<string, Claimants> {
  const found = new Map<string, Claimants>();
  const of = (operation: Operation): Claimants => {
    const text = textOf(operation.request);
    if (!found.has(text)) found.set(text, {answered: [], unanswered: []});
    return must(found.get(text), 'just set');
  };
  for (const operation of operations) {
    if (isReadOnly(operation.request)) continue;
    if (isOpenWrite(operation)) of(operation).unanswered.push(operation);
    else if (operation.outcome.kind === 'ok') of(operation).answered.push(operation);
  }
  for (const {unanswered} of found.values()) unanswered.sort((a, b) => a.callUs - b.callUs || a.id - b.id);
  return found;
}

function neverTookPlace(operation: Operation, endUs: number): Operation {
  const outcome = {kind: 'error', error: 'not in the log', effect: 'none'} as const;
  return {...operation, returnUs: operation.returnUs ?? endUs + 1, outcome};
}
