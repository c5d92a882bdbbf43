// checkers/watch/persisted-writes.ts: the writes that watches are compared with: what changed in the store, revision by revision.
// They come from what members applied (persistedFromSteps) or, for a history without that log, from the order that explains all
// responses of the clients (persistedFromOrder). In the second case some keys may be uncertain.
import {type ByteString, compareByteStrings} from '../../base/byte-string.ts';
import type {KeyValue, KvStep} from '../../history/operation.ts';
import type {Compaction} from '../../history/run-record.ts';
import {forEachPut} from '../linearizable/evidence.ts';
import type {SweepResult} from '../linearizable/revision.ts';
import {evaluate, type KvChange} from '../models/etcd-kv.ts';
import {ReplayStore} from '../models/replay-store.ts';

/** What one revision changed: every key once. */
export interface PersistedRevision {
  readonly revision: number;
  readonly changes: readonly KvChange[];
  /** The index of the applied request that made it. Absent: there is no log. */
  readonly stepIndex?: number | undefined;
  /** Made by a write without a response, and which one is not certain. Absent: false. */
  readonly isGuess?: boolean | undefined;
}

/** Every revision of a run's store in order, without a gap. */
export interface PersistedWrites {
  /** Changes up to this revision are unknown; 1 in a fresh store. */
  readonly baseRevision: number;
  /** The live pairs at the base revision. */
  readonly initial: readonly KeyValue[];
  /** baseRevision + 1, + 2, … */
  readonly revisions: readonly PersistedRevision[];
  /** Keys that a write without a response may have changed at an unknown revision. Absent: none. */
  readonly uncertainKeys?: ReadonlySet<ByteString> | undefined;
  /** Writes without a response may have made later revisions. Absent: the last revision is the last of the store. */
  readonly mayContinue?: boolean | undefined;
  /** In any order. Undefined: not recorded, and then compactions prove nothing. */
  readonly compactions?: readonly Compaction[] | undefined;
}

export interface PersistedBase {
  readonly baseRevision?: number | undefined;
  readonly initial?: readonly KeyValue[] | undefined;
  readonly compactions?: readonly Compaction[] | undefined;
}

/**
 * The writes from the requests that members applied, in log order. Correct only if every request had the effect that the model of the
 * store computes (no expired leases, no request that was rejected when applied). Undefined if the model cannot execute a request.
 */
export function persistedFromSteps(steps: readonly KvStep[], base: PersistedBase = {}): PersistedWrites | undefined {
  const {baseRevision = 1, initial = [], compactions} = base;
  const keys = new Set<string>();
  for (const step of steps) forEachPut(step, ({key}) => keys.add(key));
  const store = new ReplayStore(keys, baseRevision, initial);
  const revisions: PersistedRevision[] = [];
  for (const [stepIndex, step] of steps.entries()) {
    const effect = evaluate(store, step);
    if (effect === undefined) return undefined;
    if (effect.changes.length === 0) continue;
    store.append(effect.changes);
    revisions.push({revision: store.revision, changes: lastChanges(effect.changes), stepIndex});
  }
  return {baseRevision, initial, revisions, compactions};
}

/** The writes from an order of the operations that explains all responses. */
export function persistedFromOrder(
  {store, filled, uncertainKeys, mayContinue}: Extract<SweepResult, {readonly kind: 'ok'}>,
  {baseRevision = 1, initial = [], compactions}: PersistedBase = {},
): PersistedWrites {
  const guesses = new Set(filled.values());
  const revisions: PersistedRevision[] = [];
  for (let revision = baseRevision + 1; revision <= store.revision; revision++) {
    const isGuess = guesses.has(revision - baseRevision);
    revisions.push({revision, changes: lastChanges(store.changesAt(revision)), isGuess});
  }
  return {baseRevision, initial, revisions, uncertainKeys, mayContinue, compactions};
}

/** Each key once, with its last change, by key. */
function lastChanges(changes: readonly KvChange[]): readonly KvChange[] {
  if (changes.length === 1) return changes;
  const byKey = new Map<string, KvChange>();
  for (const change of changes) byKey.set(change.key, change);
  return [...byKey.values()].sort((a, b) => compareByteStrings(a.key, b.key));
}
