// deployment/files/robustness-log.ts: the requests in the logs of a cluster's members, read from their WAL files as etcd's robustness tests do.
// etcd: report.PersistedRequests takes the entry that most members have. Here the log of the member that could win an election decides,
// because it has every committed entry (Raft thesis 3.6); the others add what its own files no longer have.
// That holds only if the logs are of enough members: each quorum must contain one of them.
import {InputError} from '../../base/input-error.ts';
import {WireError} from '../../base/wire.ts';
import {stepOf} from '../../cluster/evidence/translate.ts';
import type {KvStep} from '../../history/operation.ts';
import {shortId} from '../../server-core/datadir/db-content.ts';
import type {DataFiles} from '../../server-core/datadir/memory-disk.ts';
import type {WalDump} from '../../server-core/datadir/wal-dump.ts';
import {dumpWal} from '../../server-core/datadir/wal-dump.ts';
import type {RaftRequestBody} from '../../server-core/etcdserverpb/raft-request.ts';
import {decodeEntryRequest} from '../../server-core/etcdserverpb/v2-request.ts';
import {asConfChangeV2, confChangeOfEntry} from '../../server-core/raftpb/conf-change.ts';
import type {Entry} from '../../server-core/raftpb/types.ts';

/** What the logs of the members say about the store. */
export interface ReportedLog {
  /** Every write request that found its lease, in order. */
  readonly writes: readonly KvStep[];
  /** The requested compactions in order, each with the number of writes before it. */
  readonly compactions: readonly {readonly revision: number; readonly writeCount: number}[];
  /** Hexadecimal, by name of the server. */
  readonly memberIds: ReadonlyMap<string, string>;
  /** The number of writes that a member has marked as committed. Later ones can be committed too, because the mark lags. */
  readonly committedCount: number;
  /** False: entries can be committed that none of these members has. */
  readonly hasAllCommitted: boolean;
}

interface MemberLog {
  readonly entries: ReadonlyMap<number, Entry>;
  readonly commit: number;
  /** The index of the last snapshot that replaced the log. Entries up to it stay in the files, also those that were never committed. */
  readonly replacedTo: number;
  readonly lastTerm: number;
  readonly lastIndex: number;
}

/** The WAL in these files, by path. A torn end is allowed. Throws InputError with file and place. */
export function readWal(files: DataFiles): WalDump {
  const dump = dumpWal(files);
  const {damage, isTorn} = dump;
  if (damage !== undefined && !isTorn)
    throw new InputError(`${damage.file}: offset ${damage.offset}: ${damage.reason}`);
  return dump;
}

/** `servers`: the WAL of each, by name. Throws InputError. */
export function readLogs(servers: ReadonlyMap<string, WalDump>): ReportedLog {
  const memberIds = new Map<string, string>();
  for (const [name, {metadata}] of servers) if (metadata !== undefined) memberIds.set(name, metadata.nodeId);
  const logs = [...servers.values()].map(logOf);
  const entries = mergedEntries(logs);
  const commit = Math.max(0, ...logs.map((log) => (log.lastIndex > log.replacedTo ? log.commit : 0)));
  const ids = [...memberIds.values()];
  const isInEachQuorum = (voters: ReadonlySet<string>) =>
    2 * new Set(ids.filter((id) => voters.has(id))).size >= voters.size;
  const hasAllCommitted =
    logs.every(({replacedTo}) => replacedTo <= entries.length) &&
    // A change of members takes effect when it is applied, so the leader can have used either set of voters.
    [entries.slice(0, commit), entries].map(votersAfter).every(isInEachQuorum);
  return {...requestsIn(entries, commit), memberIds, hasAllCommitted};
}

function logOf({entries, hardState, snapshots}: WalDump): MemberLog {
  const live = new Map<number, Entry>();
  for (const {entry, isReplaced} of entries) if (!isReplaced) live.set(entry.index, entry);
  const last = [...live.values()].at(-1);
  const received = snapshots.filter(({index, term}) => live.get(index)?.term !== term);
  return {
    entries: live,
    commit: hardState.commit,
    replacedTo: Math.max(0, ...received.map(({index}) => index)),
    lastTerm: last?.term ?? 0,
    lastIndex: last?.index ?? 0,
  };
}

/** Throws InputError if an entry is in none of the logs. */
function mergedEntries(logs: readonly MemberLog[]): Entry[] {
  const [best] = logs.toSorted((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex);
  const merged: Entry[] = [];
  for (let index = 1; index <= (best?.lastIndex ?? 0); index++) {
    const sources = logs.filter((log) => log.entries.has(index) && (log === best || log.commit >= index));
    const termIn = ({entries}: MemberLog) => entries.get(index)?.term ?? 0;
    const current = sources.filter(({replacedTo}) => index > replacedTo);
    const source =
      current.find((log) => log === best) ?? current[0] ?? sources.sort((a, b) => termIn(b) - termIn(a))[0];
    const entry = source?.entries.get(index);
    if (entry === undefined)
      throw new InputError(`no member has entry ${index} of the log any more, and the checks need all from entry 1 on`);
    merged.push(entry);
  }
  return merged;
}

/** The ids of the voters after these entries. */
function votersAfter(entries: readonly Entry[]): Set<string> {
  const voters = new Set<string>();
  for (const entry of entries) {
    const change = decoded(entry.index, () => confChangeOfEntry(entry));
    for (const {type, nodeId} of change === undefined ? [] : asConfChangeV2(change).changes) {
      if (type === 'ConfChangeAddNode') voters.add(shortId(nodeId));
      else if (type === 'ConfChangeRemoveNode') voters.delete(shortId(nodeId));
    }
  }
  return voters;
}

/** Turns a failure to decode an entry into an InputError. */
function decoded<T>(index: number, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    throw new InputError(`entry ${index} of the log cannot be decoded: ${error.message}`);
  }
}

const NO_DATA = new Uint8Array(0);

function requestsIn(
  entries: readonly Entry[],
  commit: number,
): Pick<ReportedLog, 'writes' | 'compactions' | 'committedCount'> {
  let committedCount = 0;
  const writes: KvStep[] = [];
  const compactions: {revision: number; writeCount: number}[] = [];
  const leases = new Set<string>();
  for (const {index, type, data = NO_DATA} of entries) {
    // The first entry of a leader is empty.
    if (type !== 'EntryNormal' || data.length === 0) continue;
    const body = bodyOf(index, data);
    if (body?.kind === 'lease-grant') leases.add(body.request.id);
    else if (body?.kind === 'compaction')
      compactions.push({revision: body.request.revision, writeCount: writes.length});
    const step = body && stepOf(body);
    if (step === undefined || !leasesIn(step).every((lease) => leases.has(lease))) continue;
    if (step.kind === 'lease-revoke') leases.delete(step.lease);
    writes.push(step);
    if (index <= commit) committedCount = writes.length;
  }
  return {writes, compactions, committedCount};
}

/** Requests that do not concern keys. etcd: report.parseEntryNormal ignores them, and ends with a panic at any other one. */
const IGNORED: ReadonlySet<string> = new Set(['cluster-version-set', 'cluster-member-attr-set', 'downgrade-info-set']);
const TAKEN: ReadonlySet<string> = new Set(['put', 'delete-range', 'txn', 'lease-grant', 'lease-revoke', 'compaction']);

/** Undefined for a request that is ignored. */
function bodyOf(index: number, data: Uint8Array): RaftRequestBody | undefined {
  const entry = decoded(index, () => decodeEntryRequest(data, {takesV2: true}));
  if (entry.kind === 'v2') {
    // It has the form of a write of an empty key.
    if (entry.request.method === 'QGET')
      throw new InputError(
        `entry ${index} of the log was written by /health of etcd 3.4.28 or older: use a later release`,
      );
    return undefined;
  }
  const {body} = entry.request;
  if (IGNORED.has(body.kind)) return undefined;
  if (TAKEN.has(body.kind)) return body;
  throw new InputError(
    `entry ${index} of the log has a request that etcd's robustness checker does not support: ${body.kind}`,
  );
}

/** The leases that must exist: without them the request is rejected when it is applied. */
function leasesIn(step: KvStep): string[] {
  if (step.kind === 'put' || step.kind === 'lease-revoke') return step.lease === undefined ? [] : [step.lease];
  return step.kind === 'txn' ? [...step.success, ...step.failure].flatMap(leasesIn) : [];
}
