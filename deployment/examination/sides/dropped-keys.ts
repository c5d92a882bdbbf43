// deployment/examination/sides/dropped-keys.ts: the writes of one side that are dropped if the data of another is kept.
// Guarantee: a key on which they differ is left out only with evidence that the kept side has had the other's last write to it.
// Neither the height of a revision nor the number of keys is such evidence.
//
// An example with two logs. The members parted after revision 3, and neither has compacted:
//
//   revision   the kept side   the other side
//   2          put a=1         put a=1
//   3          put b=1         put b=1
//   4          put a=2         put b=2
//   5          put d=1         put c=1
//
// `a` loses nothing, because the other's last write to it is among the kept versions. `b` is taken back from 2 to 1, and `c`
// is lost. `d` loses nothing, because the other side never had it. After a compaction there, it could have deleted `d`
// without a trace, and its log would have to tell.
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
  /** What the other's log asks to do with the key, in its order. */
  readonly writes: readonly LoggedWrite[];
}

const NOT_IN_LOG = -1;
const NEVER_COMPACTED = 0;
const FIRST_VERSION = 1;

const isDeletion = ({checksum}: Version | LoggedWrite): boolean => checksum === undefined;

/** The kept database has that write among the earlier versions of the key. A key that is created again repeats its versions. */
function isEarlierVersion(write: Version, {kept, other, log, key, writes}: Evidence): boolean {
  const countIn = ({ofKey}: Versions): number => ofKey.get(key)?.filter((one) => isAlike(one, write)).length ?? 0;
  if (!log.isShared) return hasVersion(kept, key, write);
  if (!isDeletion(write)) return countIn(kept) >= countIn(other);
  // With shifted revisions, two deletions of a key can get the same one. So only one from before the log is told by its revision.
  return !writes.some(isDeletion) && hasVersion(kept, key, write);
}

/** Histories part only once. Sides with one log can have the same revision again, so for them a shared write proves less. */
const isFromBeforeTheyParted = ({revision}: Version, {kept, log, sharedRevision}: Evidence): boolean =>
  !log.isShared && revision <= sharedRevision && revision <= kept.compactedRevision;

/** The other side's state comes from a request that every member executes, and that of the kept side from a later one. */
function isOverwrittenInLog({kept, other, log, key, writes}: Evidence): boolean {
  const keptChecksum = currentOf(kept, key)?.checksum;
  const otherChecksum = currentOf(other, key)?.checksum;
  const otherPosition = writes.findLastIndex(({checksum}) => checksum === otherChecksum);
  const otherWrite = writes[otherPosition];
  const laterWrites = writes.slice(otherPosition + 1);
  // A creation fails on a member that has the key, and only a whole log shows that none had.
  const isFirstCreation = otherWrite?.dependsOn === 'absence' && otherPosition === 0 && log.isWhole;
  // A member that has skipped the request would have no such version, and could create the key again.
  const isCreatedAgain = laterWrites[0]?.dependsOn === 'absence';
  const keptVersions = kept.ofKey.get(key) ?? [];
  const keptNeverHadIt =
    kept.compactedRevision === NEVER_COMPACTED && !keptVersions.some(({checksum}) => checksum === otherChecksum);
  const isSkipped = otherChecksum !== undefined && (isCreatedAgain || keptNeverHadIt);
  const isOnEveryMember = (otherWrite?.dependsOn === 'nothing' || isFirstCreation) && !isSkipped;
  return log.isShared && isOnEveryMember && laterWrites.some(({checksum}) => checksum === keptChecksum);
}

/**
 * The position of the last logged put, up to the kept one, that would have given the key to a member without it, or NOT_IN_LOG.
 * A conditional update fails on such a member, so it does not replace a deletion there.
 */
function creationOf(keptVersion: Version, writes: readonly LoggedWrite[]): number {
  const keptPosition = writes.findIndex(({checksum}) => checksum === keptVersion.checksum);
  if (keptVersion.version === FIRST_VERSION) return keptPosition;
  return writes.slice(0, keptPosition + 1).findLastIndex((write) => write.dependsOn !== 'other' && !isDeletion(write));
}

/** The other side has no trace of the key. It has never had it, or a compaction has removed its tombstone. */
function fateWithoutTrace(keptVersion: Version, {other, log, sharedRevision, writes}: Evidence): KeyFate | undefined {
  const {compactedRevision} = other;
  if (compactedRevision === NEVER_COMPACTED) return undefined;
  const creation = log.isShared ? creationOf(keptVersion, writes) : NOT_IN_LOG;
  if (writes.slice(creation + 1).some(isDeletion)) return 'brought-back';
  const isNewerThanCompaction = sharedRevision >= compactedRevision && keptVersion.createRevision > compactedRevision;
  return creation !== NOT_IN_LOG || log.isWhole || isNewerThanCompaction ? undefined : 'perhaps-brought-back';
}

function fateOf(evidence: Evidence): KeyFate | undefined {
  const {kept, other, key} = evidence;
  const keptVersion = currentOf(kept, key);
  const otherWrite = other.ofKey.get(key)?.at(-1);
  if (isOverwrittenInLog(evidence)) return undefined;
  if (otherWrite === undefined) return fateWithoutTrace(must(keptVersion, 'one of the sides has the key'), evidence);
  if (isEarlierVersion(otherWrite, evidence) || isFromBeforeTheyParted(otherWrite, evidence)) return undefined;
  if (isDeletion(otherWrite)) return 'brought-back';
  return keptVersion === undefined ? 'lost' : 'taken-back';
}

export function droppedKeys(kept: Versions, other: Versions, log: OtherLog): Map<ByteString, KeyFate> {
  const leaseOfKey = new Map<ByteString, string>();
  for (const key of new Set([...kept.ofKey.keys(), ...other.ofKey.keys()])) {
    const [ofKept, ofOther] = [currentOf(kept, key), currentOf(other, key)];
    if (ofKept?.checksum !== ofOther?.checksum || ofKept?.lease !== ofOther?.lease)
      leaseOfKey.set(key, must(ofKept ?? ofOther, 'one of the sides has the key').lease);
  }
  const sharedRevision = lastSharedRevision(kept, other);
  const dropped = new Map<ByteString, KeyFate>();
  for (const [key, writes] of loggedWrites(log.requests, leaseOfKey)) {
    const fate = fateOf({kept, other, log, sharedRevision, key, writes});
    if (fate !== undefined) dropped.set(key, fate);
  }
  return dropped;
}
