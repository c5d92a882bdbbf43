// cluster/evidence/committed-writes.ts: which entries of a binary's log changed its store. A log also has the requests
// that etcd rejected, and nothing outside says which. So the model's store executes them, without users and alarms. Its
// result counts only if it ends in the state that a member has shown, so an error of ours cannot become a finding.
import type {ByteString} from '../../base/byte-string.ts';
import type {LeaseId} from '../../base/ids.ts';
import {WireError} from '../../base/wire.ts';
import type {KvStep} from '../../history/operation.ts';
import type {StoreState} from '../../history/run-record.ts';
import {storeIn} from '../../server-core/datadir/db-file.ts';
import {runImmediately} from '../../server-core/datadir/immediate.ts';
import {MemoryDisk} from '../../server-core/datadir/memory-disk.ts';
import {openForTool} from '../../server-core/datadir/tool-db.ts';
import type {RaftRequestBody} from '../../server-core/etcdserverpb/raft-request.ts';
import {decodeEntryRequest} from '../../server-core/etcdserverpb/v2-request.ts';
import {mvccBehaviours} from '../../server-core/mvcc/behaviours.ts';
import type {MvccStore} from '../../server-core/mvcc/store.ts';
import type {Lessor} from '../../server-core/mvcc/store-state.ts';
import type {Entry} from '../../server-core/raftpb/types.ts';
import {stateOf} from './final-state.ts';
import {stepOf} from './translate.ts';

class LeasedKeys implements Lessor {
  readonly byLease = new Map<LeaseId, Set<ByteString>>();
  exists = (lease: LeaseId): boolean => this.byLease.has(lease);
  attach = (lease: LeaseId, key: ByteString): void => void this.byLease.get(lease)?.add(key);
  detach = (lease: LeaseId, key: ByteString): void => void this.byLease.get(lease)?.delete(key);
}

/** The write requests that lead from an empty store to `final`, in order. Undefined: these entries do not. */
export function writesUpTo(final: StoreState, entries: readonly Entry[], release: string): KvStep[] | undefined {
  const lessor = new LeasedKeys();
  const database = runImmediately(new MemoryDisk(), (env) => openForTool(env.disk, '/db', release));
  const store = storeIn(database, {lessor, behaviours: mvccBehaviours(release)});
  const writes: KvStep[] = [];
  for (const entry of entries) {
    const before = store.currentRevision;
    if (before >= final.revision) break;
    const body = requestIn(entry);
    if (body === undefined) continue;
    execute(store, lessor, body);
    const step = store.currentRevision > before ? stepOf(body) : undefined;
    if (step !== undefined) writes.push(step);
  }
  const {revision, kvs} = stateOf(store);
  return revision === final.revision && JSON.stringify(kvs) === JSON.stringify(final.kvs) ? writes : undefined;
}

/** Undefined: the entry has no request of the v3 API that the model knows. */
function requestIn({type, data, index}: Entry): RaftRequestBody | undefined {
  if (type !== 'EntryNormal' || data === undefined || data.length === 0) return undefined;
  try {
    const logged = decodeEntryRequest(data, {takesV2: true, index});
    return logged.kind === 'v2' ? undefined : logged.request.body;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

function execute(store: MvccStore, {byLease}: LeasedKeys, body: RaftRequestBody): void {
  if (body.kind === 'put') store.applyPut(body.request);
  else if (body.kind === 'delete-range') store.applyDeleteRange(body.request);
  else if (body.kind === 'txn') store.applyTxn(body.request);
  else if (body.kind === 'compaction') store.compact(body.request.revision);
  else if (body.kind === 'lease-grant') byLease.set(body.request.id, byLease.get(body.request.id) ?? new Set());
  else if (body.kind === 'lease-revoke') {
    const txn = store.write();
    for (const key of [...(byLease.get(body.request.id) ?? [])].sort()) txn.deleteRange(key, '');
    txn.end();
    byLease.delete(body.request.id);
  }
}
