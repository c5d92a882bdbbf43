// commands/recover/disagreement.ts: which data is right, if the databases and the log lead to different data.
// Only a checksum or a majority proves a side wrong. A log alone does not: it can have lost entries that a database has
// applied, and then have got others in their place.

import type {Input} from '../../deployment/examination/inputs/inputs.ts';
import {quorumOf} from '../../deployment/examination/stored/acknowledged.ts';
import {droppedFrom} from '../../deployment/examination/stored/changes.ts';
import type {ClusterLog} from '../../deployment/examination/stored/cluster-log.ts';
import {type Contents, hasValue, isSameWrite} from '../../deployment/examination/stored/contents.ts';

/** A database from which the log can be replayed. */
export interface Base {
  /** Absent: the empty one. */
  readonly input?: Input;
  readonly index: number;
}

/** Bases that lead to the same data. */
export interface Side {
  readonly contents: Contents;
  readonly bases: Base[];
}

export interface Decision {
  readonly chosen: Side;
  /** Sides that differ from the chosen one, and are not proved wrong. What they have counts as data of the cluster. */
  readonly rivals: readonly Side[];
  readonly refuted: ReadonlyMap<Side, 'checksum' | 'majority'>;
}

export interface Witnesses {
  readonly log: ClusterLog;
  readonly voterCount: number;
  /** Is it the directory that a member has now? */
  readonly isCurrent: (input: Input) => boolean;
}

/** The members whose databases are on that side. */
export const memberCountOf = ({bases}: Side, {isCurrent}: Witnesses): number =>
  new Set(bases.flatMap(({input}) => (input?.log !== undefined && isCurrent(input) ? input.log.memberId : []))).size;

export const isMajority = (side: Side, witnesses: Witnesses): boolean =>
  memberCountOf(side, witnesses) >= Math.max(2, quorumOf(witnesses.voterCount));

export const hasWholeLog = ({bases}: Side): boolean => bases.some(({input}) => input === undefined);

/** A compaction removes tombstones, but the whole log still shows which keys its side has ever had. */
export function withDeletions(side: Side, contents: Contents, log: ClusterLog): Contents {
  if (!hasWholeLog(side) || !contents.isCompacted) return contents;
  const deleted = new Set<string>();
  for (const [key] of log.writes(0, log.lastIndex)) if (!contents.keys.has(key)) deleted.add(key);
  return {...contents, deleted, isCompacted: false};
}

/** Both have the same writes, and where their values differ, the WAL has that of `right`. Its records have checksums; a database has none. */
function hasFlippedValues({contents: wrong}: Side, {contents: right}: Side, log: ClusterLog): boolean {
  if (wrong.revision !== right.revision || wrong.keys.size !== right.keys.size) return false;
  const differing = [...wrong.keys].filter(([key, checksum]) => right.keys.get(key) !== checksum);
  if (differing.length === 0 || differing.some(([key, checksum]) => !isSameWrite(checksum, right.keys.get(key) ?? -1)))
    return false;
  const keys = new Set(differing.map(([key]) => key));
  const unseen = new Set(keys);
  for (const [key, value] of log.writes(0, log.lastIndex)) {
    if (value === undefined || !keys.has(key)) continue;
    if (hasValue(wrong.keys.get(key), value)) return false;
    if (hasValue(right.keys.get(key), value)) unseen.delete(key);
  }
  return unseen.size === 0;
}

/** The revisions of a diverged member are off, so a transaction that compares them can succeed only there, and its client is told so. */
function hasLaterWrites({contents: own}: Side, {contents: majority}: Side, log: ClusterLog): boolean {
  const later = new Set<string>();
  for (const [key, value] of log.writes(0, log.lastIndex)) {
    const isIn = ({keys}: Contents): boolean => (value === undefined ? !keys.has(key) : hasValue(keys.get(key), value));
    if (isIn(majority)) later.delete(key);
    // The log does not name the keys that a lease or a range has deleted.
    else if (isIn(own) && majority.keys.has(key)) later.add(key);
  }
  return later.size > 0;
}

/** It has had writes that the majority has never had, as after a torn WAL or restores of different backups. Then a majority can be wrong. */
function hasMore(side: Side, majority: Side, log: ClusterLog): boolean {
  const {contents} = side;
  if (contents.revision > majority.contents.revision || hasLaterWrites(side, majority, log)) return true;
  const {keys, deleted, isCompacted} = withDeletions(majority, majority.contents, log);
  return !isCompacted && [...contents.keys.keys()].some((key) => !keys.has(key) && !deleted.has(key));
}

function refutedAmong(sides: readonly Side[], witnesses: Witnesses): Decision['refuted'] {
  const {log} = witnesses;
  const refuted = new Map<Side, 'checksum' | 'majority'>();
  for (const side of sides)
    if (sides.some((other) => other !== side && hasFlippedValues(side, other, log))) refuted.set(side, 'checksum');
  const left = sides.filter((side) => !refuted.has(side));
  const majority = left.find((side) => isMajority(side, witnesses));
  if (majority === undefined) return refuted;
  // The log is a majority's too, so the databases of a majority do not overrule it.
  for (const side of left)
    if (side !== majority && !hasWholeLog(side) && !hasMore(side, majority, log)) refuted.set(side, 'majority');
  return refuted;
}

/** Of the sides that may be right, it chooses the one that drops least of what members serve, and then of all. */
export function decisionAmong(sides: readonly [Side, ...Side[]], witnesses: Witnesses): Decision {
  const refuted = refutedAmong(sides, witnesses);
  const open = sides.filter((side) => !refuted.has(side));
  if (open.length < 2) return {chosen: open[0] ?? sides[0], rivals: [], refuted};
  const served = open.filter(({bases}) => bases.some(({input}) => input !== undefined && witnesses.isCurrent(input)));
  const dropCount = ({contents: kept}: Side, from: readonly Contents[]): number =>
    from.reduce((sum, other) => sum + [...droppedFrom(other, kept)].length, 0);
  // A key that a side lacks after a compaction may have been deleted, or never written. So what the sides do have counts first.
  const [certain, ofServed, ofAll] = [
    served.map(({contents}) => ({...contents, isCompacted: false})),
    served.map((side) => withDeletions(side, side.contents, witnesses.log)),
    open.map((side) => withDeletions(side, side.contents, witnesses.log)),
  ];
  const [chosen = sides[0], ...rivals] = open
    .map((side) => {
      const drops = [certain, ofServed, ofAll].map((from) => dropCount(side, from));
      // If both have other values for the same keys, those of the side with more writes are probably the later ones.
      return {side, order: [...drops, drops.some(Boolean) ? -side.contents.revision : 0, -side.bases.length]};
    })
    .sort((a, b) => a.order.map((count, at) => count - (b.order[at] ?? 0)).find(Boolean) ?? 0)
    .map(({side}) => side);
  return {chosen, rivals, refuted};
}
