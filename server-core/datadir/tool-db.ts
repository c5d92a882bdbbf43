// server-core/datadir/tool-db.ts: what etcd's offline tools do to a database: open it without a server, and change single records.
import type {Disk} from '../../base/env/disk.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {BoltFile} from '../backend/bolt/bolt-file.ts';
import {BOLT_DEFAULTS} from '../backend/bolt/bolt-file.ts';
import {openBolt} from '../backend/bolt/open.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {COMPACTION_CHANGES} from '../release/ledger/compaction.ts';

/** The database at that path, as tools of this release open it. A missing one is created. Throws BackendError, or DiskFault of the disk. */
export function* openForTool(disk: Disk, path: string, release: string): Fiber<BoltFile> {
  const freelistSync = !switchesOf(COMPACTION_CHANGES, release).omitsFreelist;
  return yield* openBolt(yield* disk.open(path, {create: true}), {...BOLT_DEFAULTS, freelistSync});
}

/** Removes all records of a bucket. */
export function emptyBucket(db: BoltFile, name: string): void {
  const bucket = db.createBucket(name);
  const keys: string[] = [];
  bucket.forEach((key) => {
    keys.push(key);
  });
  for (const key of keys) bucket.delete(key);
}
