// cli/robustness-log.ts: the requests in the logs of a cluster's members, read from their WAL files as etcd's robustness tests do.
// etcd: report.PersistedRequests takes the entry that most members have. Here the log of the member that could win an election decides,
// because it has every committed entry (Raft thesis 3.6); the others add what its own files no longer have.
import {InputError} from '../base/input-error.ts';
import {WireError} from '../base/wire.ts';
import {stepOf} from '../cluster/evidence/translate.ts';
import type {KvStep} from '../history/operation.ts';
import type {DataFiles} from '../server-core/datadir/memory-disk.ts';
import type {WalDump} from '../server-core/datadir/wal-dump.ts';
import {dumpWal} from '../server-core/datadir/wal-dump.ts';
import type {RaftRequestBody} from '../server-core/etcdserverpb/raft-request.ts';
import {decodeEntryRequest} from '../server-core/etcdserverpb/v2-request.ts';
import type {Entry} from '../server-core/raftpb/types.ts';

/** What the logs of the members say about the store. */
export interface ReportedLog {
  /** Every write request that found its lease, in order. */
  readonly writes: readonly KvStep[];
  /** The requested compactions in order, each with the number of writes before it. */
  readonly compactions: readonly {readonly revision: number; readonly writeCount: number}[];
  /** Hexadecimal, by name of the server. */
  readonly memberIds: ReadonlyMap<string, string>;
}

interface MemberLog {
  readonly entries: ReadonlyMap<number, Entry>;
  readonly commit: number;
  readonly lastTerm: number;
  readonly lastIndex: number;
}

/** `servers`: the WAL files of each, by path. Throws InputError with file and place. */
export function readLogs(servers: ReadonlyMap<string, DataFiles>): ReportedLog {
  const memberIds = new Map<string, string>();
  const logs: MemberLog[] = [];
  for (const [name, files] of servers) {
    const dump = dumpWal(files);
    const {damage, isTorn, metadata} = dump;
    if (damage !== undefined && !isTorn)
      throw new InputError(`${damage.file}: offset ${damage.offset}: ${damage.reason}`);
    if (metadata !== undefined) memberIds.set(name, metadata.nodeId);
    logs.push(logOf(dump));
  }
  const entries = mergedEntries(logs);
  return {...requestsIn(entries), memberIds};
}

function logOf({entries, hardState}: WalDump): MemberLog {
  const live = new Map<number, Entry>();
  for (const {entry, isReplaced} of entries) if (!isReplaced) live.set(entry.index, entry);
  const last = [...live.values()].at(-1);
  return {entries: live, commit: hardState.commit, lastTerm: last?.term ?? 0, lastIndex: last?.index ?? 0};
}

/** Throws InputError if an entry is in none of the logs. */
function mergedEntries(logs: readonly MemberLog[]): Entry[] {
  const [best] = logs.toSorted((a, b) => b.lastTerm - a.lastTerm || b.lastIndex - a.lastIndex);
  const merged: Entry[] = [];
  for (let index = 1; index <= (best?.lastIndex ?? 0); index++) {
    const committed = logs.find(({commit, entries}) => commit >= index && entries.has(index));
    const entry = best?.entries.get(index) ?? committed?.entries.get(index);
    if (entry === undefined)
      throw new InputError(`no member has entry ${index} of the log any more, and the checks need all from entry 1 on`);
    merged.push(entry);
  }
  return merged;
}

const NO_DATA = new Uint8Array(0);

function requestsIn(entries: readonly Entry[]): Pick<ReportedLog, 'writes' | 'compactions'> {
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
  }
  return {writes, compactions};
}

/** Requests that do not concern keys. etcd: report.parseEntryNormal ignores them, and ends with a panic at any other one. */
const IGNORED: ReadonlySet<string> = new Set(['cluster-version-set', 'cluster-member-attr-set', 'downgrade-info-set']);
const TAKEN: ReadonlySet<string> = new Set(['put', 'delete-range', 'txn', 'lease-grant', 'lease-revoke', 'compaction']);

/** Undefined for a request that is ignored. */
function bodyOf(index: number, data: Uint8Array): RaftRequestBody | undefined {
  try {
    const decoded = decodeEntryRequest(data, {takesV2: true});
    if (decoded.kind === 'v2') {
      // It has the form of a write of an empty key.
      if (decoded.request.method === 'QGET')
        throw new InputError(
          `entry ${index} of the log was written by /health of etcd 3.4.28 or older: use a later release`,
        );
      return undefined;
    }
    const {body} = decoded.request;
    if (IGNORED.has(body.kind)) return undefined;
    if (TAKEN.has(body.kind)) return body;
    throw new InputError(
      `entry ${index} of the log has a request that etcd's robustness checker does not support: ${body.kind}`,
    );
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    throw new InputError(`entry ${index} of the log cannot be decoded: ${error.message}`);
  }
}

/** The leases that must exist: without them the request is rejected when it is applied. */
function leasesIn(step: KvStep): string[] {
  if (step.kind === 'put' || step.kind === 'lease-revoke') return step.lease === undefined ? [] : [step.lease];
  return step.kind === 'txn' ? [...step.success, ...step.failure].flatMap(leasesIn) : [];
}
