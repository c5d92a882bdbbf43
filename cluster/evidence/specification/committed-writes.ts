// cluster/evidence/specification/committed-writes.ts: which entries of a binary's log changed its store. A log also has the
// requests that etcd rejected, and nothing outside says which. So the model's state machine executes them. The result
// counts only if it ends in the state that a member has shown, and no response had another revision (withTrustedLog).

import {WireError} from '../../../base/wire.ts';
import type {KvStep} from '../../../history/operation.ts';
import type {StoreState} from '../../../history/run-record.ts';
import {decodeEntryRequest} from '../../../server-core/etcdserverpb/v2-request.ts';
import type {Entry} from '../../../server-core/raftpb/types.ts';
import type {Applier} from '../../../server-core/server/applier.ts';
import {AppliedLog} from '../applied-log.ts';
import {stateOf} from '../final-state.ts';
import {stepOf} from '../translate.ts';

import {withModel} from './model-state.ts';

/** The write requests that lead from an empty store to `final`, in order. Undefined: these entries do not. */
export function writesUpTo(final: StoreState, entries: readonly Entry[], release: string): KvStep[] | undefined {
  return withModel({release}, undefined, ({applier}) => replay(applier, final, entries, release));
}

/** The write requests of all these entries, which no state confirms yet. */
export function allWrites(entries: readonly Entry[], release: string): KvStep[] | undefined {
  return withModel({release}, undefined, ({applier}) => replay(applier, undefined, entries, release));
}

/** Also those that etcd has rejected. */
export function writeRequestsIn(entries: readonly Entry[]): KvStep[] {
  return entries.flatMap(({type, data, index}) => {
    if (type !== 'EntryNormal' || data === undefined || data.length === 0) return [];
    try {
      const logged = decodeEntryRequest(data, {takesV2: true, index});
      return logged.kind === 'v2' ? [] : (stepOf(logged.request.body) ?? []);
    } catch (error) {
      // Other checks report a damaged entry.
      if (error instanceof WireError) return [];
      throw error;
    }
  });
}

function replay(
  applier: Applier,
  final: StoreState | undefined,
  entries: readonly Entry[],
  release: string,
): KvStep[] | undefined {
  const {store} = applier;
  const log = new AppliedLog();
  for (const entry of entries) {
    if (final !== undefined && store.currentRevision >= final.revision) break;
    const {type, data, index} = entry;
    if (type === 'EntryNormal' && data !== undefined && data.length > 0) {
      const logged = decodeEntryRequest(data, {takesV2: true, index});
      if (logged.kind !== 'v2' && logged.request.body.kind !== 'authenticate') applier.apply(logged.request, true);
    }
    log.add(entry, store, 0, release);
  }
  if (final === undefined) return log.writes();
  const {revision, kvs} = stateOf(store);
  return revision === final.revision && JSON.stringify(kvs) === JSON.stringify(final.kvs) ? log.writes() : undefined;
}
