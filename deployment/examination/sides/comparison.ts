// deployment/examination/sides/comparison.ts: all that is dropped of one side if another is kept: keys, leases, users and roles.
import {must} from '../../../base/assert.ts';
import type {ByteString} from '../../../base/byte-string.ts';
import type {KeyFate} from '../../../reports/recover/recovery-answer.ts';
import {shortId} from '../../../server-core/datadir/db-content.ts';
import {authChangesBetween} from '../stored/changes.ts';
import {type Buckets, NO_BUCKETS} from '../stored/contents.ts';
import {hasOwnData} from '../stored/histories.ts';
import {droppedKeys} from './dropped-keys.ts';
import {loggedWrites} from './logged-writes.ts';
import {isRestoredFrom} from './restored-from.ts';
import type {Side} from './sides.ts';
import {checksumOf, currentOf, type Versions, versionsIn} from './versions.ts';

export interface Dropped {
  readonly keys: ReadonlyMap<ByteString, KeyFate>;
  /** What else the other side may have written, as in `leases`. */
  readonly others: readonly string[];
}

const NOTHING: Dropped = {keys: new Map(), others: []};

/** The last entry that a member of the side has had. Its clients cannot have seen what a replay makes of later ones. */
export function lastSeenBy({directories, state: {log}, replays, bases}: Side): number {
  const ends = bases.map(({input}) =>
    input?.log !== undefined && directories.includes(input) ? log.sharedEnd(input) : Infinity,
  );
  return Math.min(replays.lastIndex, Math.max(0, ...ends));
}

export function readSide<T>({bases: [base], replays}: Side, index: number, read: (buckets: Buckets) => T): T {
  return base === undefined
    ? read(NO_BUCKETS)
    : must(replays.readAt(base, index, read), 'the side was replayed before');
}

/** What the log of the side asks to write where no database can follow it. The value of a deletion is undefined. */
export const unappliedOf = ({state: {log}, replays}: Side): ReadonlyMap<ByteString, ByteString | undefined> =>
  new Map(log.writes(replays.lastIndex, log.lastIndex));

function hasOwnLeases(kept: Side, other: Side): boolean {
  const own = new Set([...other.contents.leases].filter((id) => !kept.contents.leases.has(id)));
  for (const one of own.size === 0 ? [] : kept.state.log.requests(0, kept.replays.lastIndex))
    if (one.kind === 'lease-revoke') own.delete(shortId(one.request.id));
  return own.size > 0;
}

/** Users have no earlier versions, so any difference can be a write of the other side. Only the revision shows a new password. */
function hasOwnUsers({contents: kept, state}: Side, {contents: other, state: otherState}: Side): boolean {
  const {users, roles} = authChangesBetween(kept, other);
  const mayHavePassword = state !== otherState && kept.authRevision !== other.authRevision;
  return (
    other.authRevision > 1 && (users.length + roles.length > 0 || kept.hasAuth !== other.hasAuth || mayHavePassword)
  );
}

export class Comparison {
  private readonly sides: readonly Side[];
  private readonly versions = new Map<string, Versions>();
  private readonly results = new Map<string, Dropped>();
  private readonly origins = new Map<string, boolean>();

  constructor(sides: readonly Side[]) {
    this.sides = sides;
  }

  hasEveryWrite(kept: Side, other: Side): boolean {
    const {keys, others} = this.dropped(kept, other);
    return keys.size + others.length === 0;
  }

  /** The keys that `side` has certainly written otherwise than `kept`. */
  ownKeyCount(side: Side, kept: Side): number {
    return [...this.dropped(kept, side).keys.values()].filter((fate) => fate !== 'perhaps-brought-back').length;
  }

  dropped(kept: Side, other: Side): Dropped {
    const pair = this.pairOf(kept, other);
    return this.results.getOrInsertComputed(pair, () => (kept === other ? NOTHING : this.compared(kept, other)));
  }

  /** Are these files of no present member only an earlier state of the kept side, from before its restore? */
  isOriginOf(kept: Side, other: Side): boolean {
    const pair = this.pairOf(kept, other);
    return this.origins.getOrInsertComputed(
      pair,
      () => other.isApart && isRestoredFrom(kept, this.versionsOf(kept), other),
    );
  }

  versionsOf(side: Side, index: number = side.replays.lastIndex): Versions {
    const place = [this.sides.indexOf(side), side.state.log.lastChange(0, index)].join();
    return this.versions.getOrInsertComputed(place, () => readSide(side, index, versionsIn));
  }

  private pairOf(kept: Side, other: Side): string {
    return [kept, other].map((side) => this.sides.indexOf(side)).join();
  }

  private compared(kept: Side, other: Side): Dropped {
    const {state, replays} = other;
    const isShared = kept.state === state;
    const hasOwnRequests = !isShared && state.history.some((input) => hasOwnData(input, kept.state.log));
    const keys = this.keysAt(kept, other, lastSeenBy(other));
    // A later request that both sides execute makes them equal again.
    const atEnd = lastSeenBy(other) === replays.lastIndex ? keys : this.keysAt(kept, other, replays.lastIndex);
    for (const key of keys.keys()) if (!atEnd.has(key)) keys.delete(key);
    for (const key of isShared ? [] : this.replacedInKeptLog([...keys.keys()], kept, other, hasOwnRequests))
      keys.delete(key);
    if (keys.size > 0 && this.isOriginOf(kept, other)) return NOTHING;
    if (!isShared && !hasOwnRequests) return {keys, others: []};
    for (const [key, value] of isShared ? [] : unappliedOf(other)) {
      const own = currentOf(this.versionsOf(kept), key)?.checksum;
      if (own === (value === undefined ? undefined : checksumOf(value))) continue;
      keys.set(key, value === undefined ? 'brought-back' : own === undefined ? 'lost' : 'taken-back');
    }
    const others = [
      ...(hasOwnLeases(kept, other) ? ['leases'] : []),
      ...(hasOwnUsers(kept, other) ? ['users or roles'] : []),
      ...(hasOwnRequests && state.v2KeyCount > 0 ? ['keys of the v2 API'] : []),
    ];
    return {keys, others};
  }

  /**
   * The keys that another history has only inherited, from a backup or before a forced start, and that the kept log has written since.
   * Without requests of its own, that history is the beginning of the kept log. Otherwise, that log must show the inherited value.
   */
  private replacedInKeptLog(
    keys: readonly ByteString[],
    kept: Side,
    other: Side,
    hasOwnRequests: boolean,
  ): ByteString[] {
    const [own, theirs] = [this.versionsOf(kept), this.versionsOf(other)];
    const {log} = other.state;
    const leaseOfKey = new Map(keys.map((key) => [key, currentOf(theirs, key)?.lease ?? '']));
    const from = hasOwnRequests ? 0 : log.lastChange(0, log.lastIndex);
    const keptWrites = loggedWrites(kept.state.log.requests(from, kept.replays.lastIndex), leaseOfKey);
    const otherWrites = loggedWrites(log.requests(0, log.lastIndex), leaseOfKey);
    return keys.filter((key) => {
      const checksums = must(keptWrites.get(key), 'each key has its writes').map(({checksum}) => checksum);
      const [ownChecksum, inherited] = [currentOf(own, key)?.checksum, currentOf(theirs, key)?.checksum];
      if (!hasOwnRequests) return checksums.includes(ownChecksum);
      const isInherited = log.reachFrom(0) >= log.lastIndex && otherWrites.get(key)?.length === 0;
      const at = inherited === undefined ? -1 : checksums.lastIndexOf(inherited);
      return isInherited && at >= 0 && checksums.includes(ownChecksum, at + 1);
    });
  }

  private keysAt(kept: Side, other: Side, index: number): Map<ByteString, KeyFate> {
    const {log} = other.state;
    return droppedKeys(this.versionsOf(kept), this.versionsOf(other, index), {
      requests: log.requests(0, other.replays.lastIndex),
      isShared: kept.state === other.state,
      isWhole: log.beginsEmpty && log.reachFrom(0) >= index,
    });
  }
}
