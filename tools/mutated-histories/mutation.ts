// tools/mutated-histories/mutation.ts: what a change to a recorded run is, and the helpers that all changes use.
import type {Random} from '../../base/random.ts';
import {evaluate, isEffective} from '../../checkers/models/etcd-kv.ts';
import type {ReplayStore} from '../../checkers/models/replay-store.ts';
import type {KvResponse, Operation} from '../../history/operation.ts';
import type {RunRecord} from '../../history/run-record.ts';

type Writable<T> = T extends readonly (infer Item)[]
  ? Writable<Item>[]
  : T extends object
    ? {-readonly [Key in keyof T]: Writable<T[Key]>}
    : T;

export type WritableRecord = Writable<RunRecord>;
export type WritableOperation = Writable<Operation>;
export type WritableWatch = NonNullable<WritableRecord['watches']>[number];
export type WritableEntry = WritableWatch['entries'][number];
export type EventsEntry = Extract<WritableEntry, {kind: 'events'}>;
export type WritableEvent = EventsEntry['events'][number];

/** A clean run, ready to be changed. */
export interface Subject {
  /** A copy: changes do not reach the clean run. */
  readonly record: WritableRecord;
  /** The store of the run at all its revisions. */
  readonly store: ReplayStore;
  /** The operation that made each revision, also if it has no response. */
  readonly writers: ReadonlyMap<number, Operation>;
  readonly random: Random;
}

/**
 * One kind of change. It is illegal if no correct etcd can cause the changed record, whatever clients, faults and the network do; otherwise
 * it is legal. `change` returns false if the run has no place for it.
 */
export interface Mutation {
  readonly name: string;
  readonly isLegal: boolean;
  readonly change: (subject: Subject) => boolean;
}

export const illegal = (name: string, change: Mutation['change']): Mutation => ({name, isLegal: false, change});
export const legal = (name: string, change: Mutation['change']): Mutation => ({name, isLegal: true, change});

/** Applies the change to one of the items that it accepts, drawn. */
export function changeOne<T>(random: Random, items: readonly T[], change: (item: T) => boolean): boolean {
  return random.shuffle(items).some(change);
}

/** An operation with its successful response. */
export interface Answered {
  readonly operation: WritableOperation;
  readonly response: Writable<KvResponse>;
  readonly returnUs: number;
}

export function answeredIn({record}: Subject): Answered[] {
  return record.operations.flatMap((operation) => {
    const {outcome, returnUs} = operation;
    return outcome.kind === 'ok' && returnUs !== undefined ? [{operation, response: outcome.response, returnUs}] : [];
  });
}

export const isWrite = ({response}: Answered): boolean => isEffective(response as KvResponse);

/** What the store answers at a revision; undefined if it rejects the request there. */
export function answerAt(
  store: ReplayStore,
  {operation, response}: Answered,
  revision: number,
): KvResponse | undefined {
  const view = store.at(revision);
  const effect = view && evaluate(view, operation.request as Operation['request']);
  return effect && {...effect.response, revision, member: response.member};
}

/** Replaces the response of an operation. */
export function answer({operation}: Answered, response: KvResponse): true {
  operation.outcome = {kind: 'ok', response: response as Writable<KvResponse>};
  return true;
}
