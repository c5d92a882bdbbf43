// deployment/examination/sides/dropped-keys.ts: the writes of one side that are dropped if the data of another is kept.
// Guarantee: a key on which they differ is left out only with evidence that the kept side has had the other's last write to it.
// Neither the height of a revision nor the number of keys is such evidence.
import {must} from '../../../base/assert.ts';
import type {ByteString} from '../../../base/byte-string.ts';
import type {KeyFate} from '../../../reports/recover/recovery-answer.ts';
import type {RaftRequestBody} from '../../../server-core/etcdserverpb/raft-request.ts';
import {type LoggedWrite, loggedWrites} from './logged-writes.ts';
import {currentOf, hasVersion, isAlike, lastSharedRevision, type Version, type Versions} from './versions.ts';

/** The log of the side that is not kept. */
export interface OtherLog {
  readonly requests: Iterable<RaftRequestBody>;
  /** The kept side has applied it too. */
  readonly isShared: boolean;
  /** It has every entry since the cluster was empty. */
  readonly isWhole: boolean;
}

interface Evidence {
  readonly kept: Versions;
  readonly other: Versions;
  readonly log: OtherLog;
  readonly sharedRevision: number;
  readonly key: ByteString;
  readonly writes: readonly LoggedWrite[];
}

/** The kept database has that write among the earlier versions of the key. A key that is created again repeats its versions. */
function isEarlierVersion(write: Version, {kept, other, log, key, writes}: Evidence): boolean {
  const countIn = ({ofKey}: Versions): number => ofKey.get(key)?.filter((one) => isAlike(one, write)).length ?? 0;
  if (!log.isShared) return hasVersion(kept, key, write);
  if (write.checksum !== undefined) return countIn(kept) >= countIn(other);
  // With shifted revisions, two deletions of a key can get the same one. So only one from before the log is told by its revision.
  return writes.every(({checksum}) => checksum !== undefined) && hasVersion(kept, key, write);
}

/** Histories part only once. Sides with one log can have the same revision again, so for them a shared write proves less. */
const isFromBeforeTheyParted = ({revision}: Version, {kept, log, sharedRevision}: Evidence): boolean =>
  !log.isShared && revision <= sharedRevision && revision <= kept.compactedRevision;

/** The other side's state comes from a request that every member executes, and that of the kept side from a later one. */
function isOverwrittenInLog({kept, other, log, key, writes}: Evidence): boolean {
  const [own, theirs] = [currentOf(kept, key)?.checksum, currentOf(other, key)?.checksum];
  const at = writes.findLastIndex(({checksum}) => checksum === theirs);
  const later = writes.slice(at + 1);
  // A creation fails on a member that has the key, and only a whole log shows that none had.
  const isFirstCreation = writes[at]?.dependsOn === 'absence' && at === 0 && log.isWhole;
  // A member that has skipped the request would have no such version, and could create the key again.
  const isSkipped =
    theirs !== undefined &&
    (later[0]?.dependsOn === 'absence' ||
      (kept.compactedRevision === 0 && kept.ofKey.get(key)?.some(({checksum}) => checksum === theirs) !== true));
  const isOnEveryMember = (writes[at]?.dependsOn === 'nothing' || isFirstCreation) && !isSkipped;
  return log.isShared && isOnEveryMember && later.some(({checksum}) => checksum === own);
}

/**
 * The position of the last logged put, up to the kept one, that would have given the key to a member without it; -1 if there is none.
 * A conditional update fails on such a member, so it does not replace a deletion there.
 */
function creationOf(own: Version, writes: readonly LoggedWrite[]): number {
  const at = writes.findIndex(({checksum}) => checksum === own.checksum);
  if (own.version === 1) return at;
  return writes
    .slice(0, at + 1)
    .findLastIndex(({checksum, dependsOn}) => dependsOn !== 'other' && checksum !== undefined);
}

/** The other side has no trace of the key. It has never had it, or a compaction has removed its tombstone. */
function fateWithoutTrace(own: Version, {other, log, sharedRevision, writes}: Evidence): KeyFate | undefined {
  const {compactedRevision} = other;
  if (compactedRevision === 0) return undefined;
  const written = log.isShared ? creationOf(own, writes) : -1;
  if (writes.slice(written + 1).some(({checksum}) => checksum === undefined)) return 'brought-back';
  const isNewerThanCompaction = sharedRevision >= compactedRevision && own.createRevision > compactedRevision;
  return written >= 0 || log.isWhole || isNewerThanCompaction ? undefined : 'perhaps-brought-back';
}

function fateOf(evidence: Evidence): KeyFate | undefined {
  const {kept, other, key} = evidence;
  const [own, write] = [currentOf(kept, key), other.ofKey.get(key)?.at(-1)];
  if (isOverwrittenInLog(evidence)) return undefined;
  if (write === undefined) return fateWithoutTrace(must(own, 'one of the sides has the key'), evidence);
  if (isEarlierVersion(write, evidence) || isFromBeforeTheyParted(write, evidence)) return undefined;
  if (write.checksum === undefined) return 'brought-back';
  return own === undefined ? 'lost' : 'taken-back';
}

export function droppedKeys(kept: Versions, other: Versions, log: OtherLog): Map<ByteString, KeyFate> {
  const leaseOfKey = new Map<ByteString, string>();
  for (const key of new Set([...kept.ofKey.keys(), ...other.ofKey.keys()])) {
    const [own, theirs] = [currentOf(kept, key), currentOf(other, key)];
    if (own?.checksum !== theirs?.checksum || own?.lease !== theirs?.lease)
      leaseOfKey.set(key, must(own ?? theirs, 'one of the sides has the key').lease);
  }
  const sharedRevision = lastSharedRevision(kept, other);
  const dropped = new Map<ByteString, KeyFate>();
  for (const [key, writes] of loggedWrites(log.requests, leaseOfKey)) {
    const fate = fateOf({kept, other, log, sharedRevision, key, writes});
    if (fate !== undefined) dropped.set(key, fate);
  }
  return dropped;
}
