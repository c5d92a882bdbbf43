// deployment/examination/sides/restored-from.ts: whether a restored cluster began with the data of files that were set aside.
// A restore begins a new log, and a compaction removes the versions that the cluster has inherited and overwritten. Then only a replay can show that it had them.
import {changesBetween, sizeOf} from '../stored/changes.ts';
import {type Buckets, type Contents, contentsIn} from '../stored/contents.ts';
import type {Side} from './sides.ts';
import {currentOf, isAlike, type Versions, versionsIn} from './versions.ts';

interface Replayed {
  readonly contents: Contents;
  readonly versions: Versions;
}

const replayedIn = (buckets: Buckets): Replayed => ({contents: contentsIn(buckets), versions: versionsIn(buckets)});

/** True if the requests of the kept side since its restore lead from the data of `other` to its own. `versions`: those of the kept side. */
export function isRestoredFrom(kept: Side, versions: Versions, other: Side): boolean {
  const {log} = kept.state;
  const [base] = other.bases;
  const isWholeSinceRestore = !log.beginsEmpty && log.reachFrom(0) >= log.lastIndex;
  // A backup has no keys of the v2 API.
  const isAllReplayed = other.replays.lastIndex >= other.state.log.lastIndex && other.state.v2KeyCount === 0;
  if (kept.state === other.state || base === undefined || !isWholeSinceRestore || !isAllReplayed) return false;
  const replayed = other.replays.readAt(
    base,
    other.replays.lastIndex,
    replayedIn,
    log.between(0, kept.replays.lastIndex),
  );
  // --bump-revision raises the members' revisions. A write that the backup lacked raises those of the replay, and the version of its key.
  if (replayed === undefined || replayed.contents.revision > kept.contents.revision) return false;
  if (sizeOf(changesBetween(kept.contents, replayed.contents, {ignoresRevisions: true})) > 0) return false;
  return [...kept.contents.keys.keys()].every((key) => {
    const [own, theirs] = [currentOf(versions, key), currentOf(replayed.versions, key)];
    return own !== undefined && theirs !== undefined && isAlike(own, theirs);
  });
}
