// cluster/evidence/copied-database.ts: the contents of a database before and after a defragmentation or a restore has copied it.
import {type ByteString, describeBytes, toBytes} from '../../base/byte-string.ts';
import {crc32c, crc32cOfShared} from '../../base/crc32c.ts';
import type {Backend} from '../../server-core/backend/backend.ts';
import type {Visit} from '../../server-core/backend/bolt/tree.ts';
import type {BucketName} from '../../server-core/backend/types.ts';
import {hasTrailer, readDb, TRAILER_SIZE} from '../../server-core/datadir/db-file.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {RESTORE_CHANGES} from '../../server-core/release/ledger/restore.ts';
import type {Comparison} from './rebuilt-parts.ts';

function bucketInWords(name: ByteString, forEach: (visit: Visit) => void): string {
  let count = 0;
  let crc = 0;
  forEach((key, value) => {
    count++;
    crc = crc32cOfShared(crc32c(crc, toBytes(key)), value);
  });
  return `the bucket ${describeBytes(name)} with ${count} ${count === 1 ? 'record' : 'records'} (checksum ${crc >>> 0})`;
}

/** Each bucket in words. */
export const bucketsOf = (backend: Backend): string[] =>
  backend.bucketNames().map((name) => bucketInWords(name, (visit) => backend.batch.forEach(name as BucketName, visit)));

/** What the tool writes for the new cluster. etcdutl: saveDB, updateCIndex. */
const NEW_BUCKETS = ['members', 'members_removed'];
const NEW_META_KEYS = ['consistent_index', 'term'];

interface Restore {
  readonly release: string;
  readonly bumpRevision?: number | undefined;
}

/** The database that `snapshot restore` has written, next to the snapshot. A raised revision adds a record and a compaction. */
export function restoredDatabase(
  snapshot: Uint8Array,
  database: Uint8Array,
  {release, bumpRevision = 0}: Restore,
): Comparison {
  const original = readDb('snapshot', hasTrailer(snapshot.length) ? snapshot.subarray(0, -TRAILER_SIZE) : snapshot);
  const names = original.bucketNames().filter((name) => !NEW_BUCKETS.includes(name));
  const isNew = (name: ByteString, key: ByteString, value: Uint8Array): boolean =>
    name === 'meta'
      ? NEW_META_KEYS.includes(key) || (bumpRevision > 0 && key === 'scheduledCompactRev')
      : name === 'key' && value.length === 0;
  const inWords = (db: typeof original) =>
    names.map((name) =>
      bucketInWords(name, (visit) =>
        db.bucket(name)?.forEach((key, value) => {
          if (!isNew(name, key, value)) visit(key, value);
        }),
      ),
    );
  return {
    part: 'database',
    own: inWords(readDb('db', database)),
    due: inWords(original),
    source: 'the snapshot',
    hasKnownBug: !switchesOf(RESTORE_CHANGES, release).restoreReplacesMembers,
  };
}
