// deployment/examination/stored/member-log.ts: the raft log of one member, as far as it can be read.

import {shortId} from '../../../server-core/datadir/db-content.ts';
import type {Survey} from '../../../server-core/datadir/inspect.ts';
import {nameOf} from '../../../server-core/datadir/wal-dump.ts';
import type {Entry} from '../../../server-core/raftpb/types.ts';
import {parseWalName} from '../../../server-core/wal/names.ts';

export interface MemberLog {
  /** In hex without leading zeros. */
  readonly memberId: string;
  readonly clusterId: string;
  /** By index. A snapshot from the leader leaves a gap. */
  readonly entries: ReadonlyMap<number, Entry>;
  /** From this index on, it has every entry. */
  readonly firstIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly committedIndex: number;
  /** The last term that it has seen, and the member for which it has voted in it. */
  readonly term: number;
  readonly vote: string;
  /** It ends with a whole record, and has every entry that its directory shows. */
  readonly isSound: boolean;
  /** The newest segment is preallocated, so one without room was cut, by damage or by etcd's repair of a torn write. */
  readonly hasRoom: boolean;
  /** etcd can read it, if need be after it has cut off a torn end. */
  readonly isUsable: boolean;
  /** It begins with the data of a backup, and not with an empty database. */
  readonly isRestored: boolean;
  /** The indexes from which etcd can read it: those of its .snap files, and 0 if it has its first segment. */
  readonly starts: readonly number[];
  /** Of the newest snapshot that it records. */
  readonly snapshotIndex: number;
}

/** Undefined: no record says whose log it is. */
export function memberLogOf({wal, db, snapshots}: Survey): MemberLog | undefined {
  if (wal?.metadata === undefined) return undefined;
  const {metadata, hardState, damage, isTorn, segments} = wal;
  const entries = new Map(wal.entries.flatMap(({entry, isReplaced}) => (isReplaced ? [] : [[entry.index, entry]])));
  // etcd ignores a snapshot that the commit index does not include (ValidSnapshotEntries).
  const saved = wal.snapshots.filter(({index}) => index <= hardState.commit);
  const ends = [wal.entries.at(-1)?.entry, ...saved].flatMap((one) => one ?? []);
  const {index: lastIndex = 0, term: lastTerm = 0} = ends.sort((a, b) => b.index - a.index)[0] ?? {};
  let firstIndex = lastIndex + 1;
  while (entries.has(firstIndex - 1)) firstIndex--;
  const committedIndex = Math.max(hardState.commit, ...snapshots.map(({snapshot}) => snapshot.metadata.index));
  const [first, last] = [segments[0], segments.at(-1)];
  const hasRoom = last !== undefined && last.usedBytes < last.sizeBytes;
  const hasAllShown = Math.max(committedIndex, db?.content.consistentIndex ?? 0) <= lastIndex;
  const oldest = Math.max(firstIndex - 1, parseWalName(nameOf(first?.file ?? ''))?.index ?? 0);
  const withFile = snapshots.map(({snapshot}) => snapshot.metadata.index);
  return {
    memberId: metadata.nodeId,
    clusterId: metadata.clusterId,
    entries,
    firstIndex,
    lastIndex,
    lastTerm,
    committedIndex,
    term: hardState.term,
    vote: shortId(hardState.vote),
    isSound: damage === undefined && hasAllShown,
    hasRoom,
    isUsable: damage === undefined || isTorn,
    // Only the restore tool saves a snapshot before the first election.
    isRestored: wal.snapshots.some(({index, term}) => index > 0 && term === 1),
    snapshotIndex: saved.at(-1)?.index ?? 0,
    starts: [0, ...withFile.filter((index) => saved.some((one) => one.index === index))].filter((at) => at >= oldest),
  };
}

/** Positive if `a` is more up to date, as raft's elections define it. */
export const compareLogs = (a: MemberLog | undefined, b: MemberLog | undefined): number =>
  (a?.lastTerm ?? 0) - (b?.lastTerm ?? 0) || (a?.lastIndex ?? 0) - (b?.lastIndex ?? 0);
