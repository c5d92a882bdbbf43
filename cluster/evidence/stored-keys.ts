// cluster/evidence/stored-keys.ts: the keys in the database file of a binary. bbolt commits atomically, so the file can
// be read at any moment. Only keys are read: up to 3.4, leases and compactions can be ahead of the consistent index.
import {toBytes} from '../../base/byte-string.ts';
import {crc32c} from '../../base/crc32c.ts';
import type {FileData} from '../../base/env/file-image.ts';
import {ProgramPanic} from '../../base/env/program-panic.ts';
import {WireError} from '../../base/wire.ts';
import {BackendError} from '../../server-core/backend/backend-error.ts';
import {dbContent} from '../../server-core/datadir/db-content.ts';
import {readDb, storeIn} from '../../server-core/datadir/db-file.ts';
import {stateOf} from './final-state.ts';

export interface StoredKeys {
  readonly consistentIndex: number;
  /** Equal for equal keys at the same revision. Findings show it. */
  readonly summary: string;
}

/** Undefined: the file cannot be read. etcd reports that itself when it starts. */
export function storedKeys(data: FileData): StoredKeys | undefined {
  try {
    const database = readDb('db', data);
    const {consistentIndex} = dbContent('db', database);
    const {revision, kvs} = stateOf(storeIn(database));
    const checksum = kvs.reduce((crc, kv) => crc32c(crc, toBytes(JSON.stringify(kv))), 0);
    return {consistentIndex, summary: `${kvs.length} at revision ${revision}, checksum ${checksum}`};
  } catch (error) {
    if (error instanceof BackendError || error instanceof WireError || error instanceof ProgramPanic) return undefined;
    throw error;
  }
}
