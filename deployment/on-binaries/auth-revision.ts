// deployment/on-binaries/auth-revision.ts: the revision of the users in the database of a running member. Only a
// few pages are read, because each call of a client needs it, and the file can have gigabytes.
import type {FileImage} from '../../base/env/file-image.ts';
import {BackendError} from '../../server-core/backend/backend-error.ts';
import {ELEMENT_BUCKET, viewOf} from '../../server-core/backend/bolt/format.ts';
import {decodeMeta, META_SIZE} from '../../server-core/backend/bolt/meta.ts';
import {PageReader} from '../../server-core/backend/bolt/page-reader.ts';
import {Tree} from '../../server-core/backend/bolt/tree.ts';

/** Undefined: there is none yet, or the member has changed the file while it was read. */
export function authRevisionIn(database: FileImage): number | undefined {
  const first = decodeMeta(database.read(0, META_SIZE), 0);
  if (typeof first === 'string') return undefined;
  const second = decodeMeta(database.read(first.pageSize, META_SIZE), 0);
  const {pageSize, pageCount, rootPage} = typeof second !== 'string' && second.txid > first.txid ? second : first;
  try {
    const reader = new PageReader('db', database, pageSize, pageCount);
    const bucket = new Tree(reader.readTree(rootPage, ELEMENT_BUCKET)).get('auth');
    // With its two keys, the bucket is always inline.
    const value = bucket && new Tree(reader.readInlineBucket(bucket, rootPage)).get('authRevision');
    return value && Number(viewOf(value).getBigUint64(0));
  } catch (error) {
    if (error instanceof BackendError) return undefined;
    throw error;
  }
}
