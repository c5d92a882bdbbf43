// cluster/evidence/final-state.ts: the members' data when a run has become idle, with the types of history/.
import {ProgramPanic, panic} from '../../base/env/program-panic.ts';
import type {KeyValue} from '../../history/operation.ts';
import type {StoreState} from '../../history/run-record.ts';
import {type RangeRequest, rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {isRpcError} from '../../server-core/rpctypes/error.ts';
import type {ObservedStore} from '../../server-core/server/observer.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';
import {keyValueOf} from './translate.ts';

export interface FinalState {
  readonly member: string;
  readonly revision: number;
  readonly compactRevision: number;
  /** By key. */
  readonly kvs: readonly KeyValue[];
}

/** The parts of members whose stores are read. */
export interface NamedServers {
  readonly all: readonly {readonly name: string; readonly server: EtcdServer | undefined}[];
}

/** A member whose store does not return its keys. `error`: what a read of a client would end with. */
interface UnreadableStore {
  readonly member: string;
  readonly error: string;
}

interface Keys {
  readonly kvs: readonly KeyValue[];
  readonly more: boolean;
  /** Why the store has returned nothing. */
  readonly error?: string;
}

/** Reads for an observer. A broken store would end its member at this read, but to look must not change a run. */
export function keysIn(store: ObservedStore, request: RangeRequest): Keys {
  try {
    const response = store.inspect(request);
    if (isRpcError(response)) return {kvs: [], more: true, error: response.message};
    return {kvs: response.kvs.map(keyValueOf), more: response.more};
  } catch (error) {
    if (error instanceof ProgramPanic) return {kvs: [], more: true, error: error.text};
    throw error;
  }
}

/** The first keys of a store; all of them without a limit. */
export const firstKeysIn = (store: ObservedStore, limit = 0): Keys =>
  keysIn(store, rangeRequest('\0', {rangeEnd: '\0', limit}));

// #6567: the current revision can be below the compacted one, and then no key can be read.
const allKeysIn = (store: ObservedStore): Keys =>
  store.currentRevision < store.compactRevision ? {kvs: [], more: false} : firstKeysIn(store);

/** Everything that a store holds now. Throws ProgramPanic if it is broken. */
export function stateOf(store: ObservedStore): StoreState {
  const {kvs, error} = allKeysIn(store);
  return error === undefined ? {revision: store.currentRevision, kvs} : panic(error);
}

/** The store of every member that is up. Taken from inside, so that no fault or timeout comes between. */
export function finalStatesOf(members: NamedServers): {finalStates: FinalState[]; unreadable: UnreadableStore[]} {
  const [finalStates, unreadable]: [FinalState[], UnreadableStore[]] = [[], []];
  for (const {name: member, server} of members.all) {
    if (server === undefined) continue;
    const {store} = server.applier;
    const {kvs, error} = allKeysIn(store);
    if (error !== undefined) unreadable.push({member, error});
    else finalStates.push({member, compactRevision: store.compactRevision, revision: store.currentRevision, kvs});
  }
  return {finalStates, unreadable};
}
