// commands/recover/deletions.ts: large deletions in the history of a database. After one by mistake, the cluster is not
// broken, and the keys can be read at an earlier revision until it is compacted.
import type {ByteString} from '../../base/byte-string.ts';
import type {FileData} from '../../base/env/file-image.ts';
import {dbContent} from '../../server-core/datadir/db-content.ts';
import {readDb} from '../../server-core/datadir/db-file.ts';
import {readablePair} from '../../server-core/datadir/readable-pair.ts';
import {isTombstoneKey, mainOf} from '../../server-core/mvcc/revision.ts';

/** One revision that deleted keys, or an unbroken run of such revisions. Only keys count that had no lease and are still absent. */
export interface Deletion {
  /** Of its first tombstone. */
  readonly revision: number;
  readonly lastRevision: number;
  readonly keyCount: number;
  /** The smallest range that contains its keys. */
  readonly key: ByteString;
  readonly rangeEnd: ByteString;
  /** What all its keys begin with. It can be empty. */
  readonly prefix: ByteString;
  /** The revision before it is not compacted. */
  readonly isReadable: boolean;
}

const LARGE_COUNT = 20;
/** That many are large if they are at least half of all keys. */
const HALF_COUNT_MIN = 5;
const DELETIONS_MAX = 3;

interface Run {
  /** The number of keys before it. */
  readonly liveCount: number;
  lastRevision: number;
}

interface Tombstone {
  readonly key: ByteString;
  readonly revision: number;
  readonly run: Run;
}

/** The most recent first. The database must be one that a survey could read; otherwise it throws BackendError. */
export function largeDeletionsIn(database: FileData): Deletion[] {
  const db = readDb('db', database);
  /** True: it has a lease. */
  const live = new Map<ByteString, boolean>();
  /** In the order of their revisions. */
  const absent = new Map<ByteString, Tombstone>();
  let run: Run | undefined;
  db.bucket('key')?.forEach((at, pair) => {
    const read = readablePair(at, pair);
    if (read === undefined) return;
    const {key, hasLease} = read;
    absent.delete(key);
    if (!isTombstoneKey(at)) {
      live.set(key, hasLease);
      return;
    }
    const revision = mainOf(at);
    if (run === undefined || revision > run.lastRevision + 1) run = {liveCount: live.size, lastRevision: revision};
    run.lastRevision = revision;
    if (live.get(key) !== true) absent.set(key, {key, revision, run});
    live.delete(key);
  });
  // A compaction that has begun already refuses reads.
  const {scheduledCompactRevision, finishedCompactRevision} = dbContent('db', db);
  const compacted = Math.max(scheduledCompactRevision, finishedCompactRevision);
  return [...Map.groupBy([...absent.values()], (one) => one.run)]
    .filter(([{liveCount}, {length}]) => length >= LARGE_COUNT || (length >= HALF_COUNT_MIN && 2 * length >= liveCount))
    .slice(-DELETIONS_MAX)
    .reverse()
    .map(([, tombstones]) => deletionOf(tombstones, compacted));
}

function deletionOf(tombstones: readonly Tombstone[], compacted: number): Deletion {
  const [{revision}, last] = [tombstones[0] as Tombstone, tombstones.at(-1) as Tombstone];
  let [lowest, highest] = [last.key, last.key];
  for (const {key} of tombstones) {
    if (key < lowest) lowest = key;
    if (key > highest) highest = key;
  }
  let shared = 0;
  while (shared < lowest.length && lowest[shared] === highest[shared]) shared++;
  return {
    revision,
    lastRevision: last.revision,
    keyCount: tombstones.length,
    key: lowest,
    rangeEnd: `${highest}\0`,
    prefix: lowest.slice(0, shared),
    isReadable: revision - 1 >= compacted,
  };
}
