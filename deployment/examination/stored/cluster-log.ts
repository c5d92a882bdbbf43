// deployment/examination/stored/cluster-log.ts: the raft log of a cluster, put together from the logs of all its inputs.
import type {ByteString} from '../../../base/byte-string.ts';
import {WireError} from '../../../base/wire.ts';
import type {RaftRequestBody} from '../../../server-core/etcdserverpb/raft-request.ts';
import {NO_LEASE, type RequestOp} from '../../../server-core/etcdserverpb/types.ts';
import {decodeEntryRequest, type EntryRequest} from '../../../server-core/etcdserverpb/v2-request.ts';
import type {Entry} from '../../../server-core/raftpb/types.ts';
import {committedIn, type Input} from '../inputs/inputs.ts';
import {compareLogs, type MemberLog} from './member-log.ts';

/** They leave keys, leases, users and alarms as they are. */
const WITHOUT_EFFECT = /^(?:none|range|authenticate|lease-checkpoint|cluster-|downgrade-)/;

function decoded({type, data, index}: Entry): EntryRequest | undefined {
  if (type !== 'EntryNormal' || data === undefined || data.length === 0) return undefined;
  try {
    return decodeEntryRequest(data, {takesV2: true, index});
  } catch (error) {
    // A member exits at such an entry, which the trial shows.
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

function requestIn(entry: Entry): RaftRequestBody | undefined {
  const logged = decoded(entry);
  if (logged === undefined || logged.kind === 'v2') return undefined;
  const {body} = logged.request;
  return WITHOUT_EFFECT.test(body.kind) || (body.kind === 'alarm' && body.request.action === 'get') ? undefined : body;
}

export const hasEffect = (entry: Entry): boolean => requestIn(entry) !== undefined;

/** The key that a request of the v2 API changes. The members and the cluster version are below /0. */
function v2KeyIn(entry: Entry): string | undefined {
  const logged = decoded(entry);
  if (logged?.kind !== 'v2') return undefined;
  const {method, path} = logged.request;
  return ['PUT', 'POST', 'DELETE'].includes(method) && !path.startsWith('/0') ? path : undefined;
}

/** Of both branches of a transaction. The value of a deletion is undefined. */
function writesOf(op: RaftRequestBody | RequestOp): (readonly [ByteString, ByteString | undefined])[] {
  if (op.kind === 'txn') return [...op.request.failure, ...op.request.success].flatMap(writesOf);
  if (op.kind === 'put') return [[op.request.key, op.request.value]];
  return op.kind === 'delete-range' ? [[op.request.key, undefined]] : [];
}

export class ClusterLog {
  /** The last entry that any input shows as committed. */
  readonly committedIndex: number;
  readonly lastIndex: number;
  /** It has its first entry, and the cluster began without data. */
  readonly beginsEmpty: boolean;
  private readonly firstIndex: number;
  private readonly entries = new Map<number, Entry>();

  /** What is not committed comes from the log that would win an election. */
  constructor(inputs: readonly Input[]) {
    const logs = inputs.flatMap(({log}) => log ?? []).sort(compareLogs);
    const newest = logs.at(-1);
    for (const log of logs)
      for (const [index, entry] of log.entries) {
        // Before a gap, a log can have entries that were replaced on the other members.
        const isKnown = index >= log.firstIndex && (log === newest || index <= log.committedIndex);
        if (isKnown) this.entries.set(index, entry);
      }
    this.firstIndex = Math.min(...logs.map(({firstIndex}) => firstIndex));
    this.committedIndex = Math.max(...inputs.map(committedIn));
    this.lastIndex = Math.max(this.committedIndex, newest?.lastIndex ?? 0);
    this.beginsEmpty = this.entries.has(1) && !logs.some(({isRestored}) => isRestored);
  }

  /** How far a database at this index can be brought. */
  reachFrom(index: number): number {
    let last = index;
    while (this.entries.has(last + 1)) last++;
    return last;
  }

  /** The last index up to which that log has the same entries. */
  sharedWith({entries, lastIndex, committedIndex}: MemberLog): number {
    let index = lastIndex;
    while (index > committedIndex && entries.get(index)?.term !== this.entries.get(index)?.term) index--;
    return index;
  }

  /** The last entry of this log that the input has, or has applied. */
  sharedEnd(input: Input): number {
    return Math.max(committedIn(input), input.log === undefined ? 0 : this.sharedWith(input.log));
  }

  /** After `from`, and up to `to`. */
  *between(from: number, to: number): Generator<Entry> {
    for (let index = Math.max(from + 1, this.firstIndex); index <= to; index++) {
      const entry = this.entries.get(index);
      if (entry !== undefined) yield entry;
    }
  }

  /** The last of those entries that can change a database; `from` if there is none. */
  lastChange(from: number, to: number): number {
    for (let index = to; index > from && index >= this.firstIndex; index--) {
      const entry = this.entries.get(index);
      if (entry !== undefined && hasEffect(entry)) return index;
    }
    return from;
  }

  /** Also counts the entries that no input has. */
  changeCount(from: number, to: number): number {
    const known = [...this.between(from, to)];
    return Math.max(0, to - from) - known.filter((entry) => !hasEffect(entry)).length;
  }

  /** The keys of the v2 API that those entries change. */
  v2KeyCount(from: number, to: number): number {
    return new Set([...this.between(from, to)].flatMap((entry) => v2KeyIn(entry) ?? [])).size;
  }

  /** The keys of the puts that need no lease and no earlier value. */
  *plainPuts(to: number): Generator<ByteString> {
    for (const entry of this.between(0, to)) {
      const body = requestIn(entry);
      if (body?.kind !== 'put') continue;
      const {key, lease, ignoreLease, ignoreValue} = body.request;
      if (lease === NO_LEASE && !ignoreLease && !ignoreValue) yield key;
    }
  }

  /** What the requests of those entries ask to write, in their order. */
  *writes(from: number, to: number): Generator<readonly [key: ByteString, value: ByteString | undefined]> {
    for (const request of this.requests(from, to)) yield* writesOf(request);
  }

  /** The requests of those entries that can change a database. */
  *requests(from: number, to: number): Generator<RaftRequestBody> {
    for (const entry of this.between(from, to)) {
      const request = requestIn(entry);
      if (request !== undefined) yield request;
    }
  }
}
