// cluster/evidence/lost-writes.ts: acknowledged writes that are lost when a run was stopped by another finding. A run that comes to its end compares
// the final states of all members (checkers/kv); before that a member may lag, so only what it must have already counts here.
import {lostWrites} from '../../checkers/kv/etcd-history.ts';
import {isEffective} from '../../checkers/models/etcd-kv.ts';
import {type PersistedRevision, persistedFromSteps} from '../../checkers/watch/persisted-writes.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {type KeyValue, type Operation, revisionOf} from '../../history/operation.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';
import type {AppliedLog} from './applied-log.ts';
import {keysIn} from './final-state.ts';

export interface StoppedRun {
  /** Of the present generation of the cluster. */
  readonly operations: readonly Operation[];
  readonly log: AppliedLog;
  /** Members that are up. */
  readonly members: readonly {readonly name: string; readonly server: EtcdServer; readonly isLeader: boolean}[];
}

/** At most one finding: for the first member that lacks acknowledged writes. */
export function findLostWrites({operations, log, members}: StoppedRun): Finding[] {
  const indexOf = indexesByRevision(log);
  const acknowledged = operations.filter(({outcome}) => {
    return outcome.kind === 'ok' && isEffective(outcome.response) && indexOf.has(outcome.response.revision);
  });
  const {initial} = log;
  const base = {baseRevision: initial?.revision, initial: initial?.kvs};
  const writes = persistedFromSteps(log.writes() ?? [], base)?.revisions ?? [];
  for (const {name, server, isLeader} of members) {
    const {appliedIndex, applier} = server;
    const {currentRevision} = applier.store;
    // After a restart the store is ahead of the applied index, until the member has replayed its log.
    const reached = Math.max(log.revisionAt(appliedIndex) ?? 0, currentRevision);
    const overwritten = overwrittenRevisions(server, writes, reached);
    const indexOfWrite = (write: Operation) => indexOf.get(revisionOf(write)) ?? 0;
    const applied = acknowledged.filter((write) => indexOfWrite(write) <= appliedIndex);
    const missing = applied.filter((write) => {
      const revision = revisionOf(write);
      return revision > currentRevision || overwritten.has(revision);
    });
    const unlogged = isLeader ? acknowledged.filter((write) => !hasEntry(server, log, indexOfWrite(write))) : [];
    const [lost, notLogged] = [lostWrites(missing), lostWrites(unlogged)];
    if (lost !== undefined) return [finding('write-lost-by-member', {...lost, member: name, appliedIndex})];
    if (notLogged !== undefined) return [finding('write-lost-by-leader', {...notLogged, member: name})];
  }
  return [];
}

/** The index of the entry that made each revision. */
function indexesByRevision(log: AppliedLog): Map<number, number> {
  const indexes = new Map<number, number>();
  let last = 0;
  for (let index = 0; index < log.length; index++) {
    const revision = log.revisionAt(index) ?? last;
    // The first entry that is known may follow a snapshot: its revision is not necessarily its own.
    if (last > 0 && revision > last) indexes.set(revision, index);
    last = revision;
  }
  return indexes;
}

/** A leader has every committed entry in its log (raft thesis 3.6.3), or in a snapshot. */
function hasEntry({raft}: EtcdServer, log: AppliedLog, index: number): boolean {
  if (index < raft.node.firstIndex) return true;
  const data = raft.node.entryAt(index)?.data ?? new Uint8Array(0);
  const applied = log.at(index) ?? data;
  // A long run has forgotten the entry.
  if (applied.length === 0) return index <= raft.node.lastIndex;
  return (
    index <= raft.node.lastIndex && data.length === applied.length && data.every((byte, at) => byte === applied[at])
  );
}

/** Revisions that are the last change of a key up to `appliedRevision`, but the member holds an older pair of the key, or another one. */
function overwrittenRevisions(
  {applier}: EtcdServer,
  writes: readonly PersistedRevision[],
  appliedRevision: number,
): ReadonlySet<number> {
  const lastChanges = new Map<string, {readonly revision: number; readonly kv: KeyValue | undefined}>();
  for (const {revision, changes} of writes) {
    if (revision > appliedRevision) break;
    for (const {key, kv} of changes) lastChanges.set(key, {revision, kv});
  }
  const overwritten = new Set<number>();
  for (const [key, {revision, kv}] of lastChanges) {
    const [held] = keysIn(applier.store, rangeRequest(key)).kvs;
    const isOther =
      held === undefined
        ? kv !== undefined
        : held.modRevision < revision || (held.modRevision === revision && held.value !== kv?.value);
    if (isOther) overwritten.add(revision);
  }
  return overwritten;
}
