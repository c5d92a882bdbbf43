// cluster/evidence/received-snapshot.ts: what a client sees in a snapshot that it has received, for checkers/kv/received-snapshots.ts.
import {sha256} from '@noble/hashes/sha2.js';
import {equalBytes} from '../../base/byte-string.ts';
import type {LoggedFields} from '../../history/call-log.ts';
import {contentsHash} from '../../history/contents-hash.ts';
import {describeStepFailure, type StepFailure} from '../../history/findings/step-failure.ts';
import {BackendError} from '../../server-core/backend/backend-error.ts';
import {readDb, storeIn, TRAILER_SIZE, understood} from '../../server-core/datadir/db-file.ts';
import {stateOf} from './final-state.ts';
import {type Caller, logCall} from './record-call.ts';

const FILE = 'snapshot';

/** Records the request for a snapshot. Returns what records its bytes, or why there are none. */
export function recordSnapshot(caller: Caller): (saved: Uint8Array | StepFailure) => void {
  const logged = logCall(caller, 'Maintenance/Snapshot', {});
  return (saved) =>
    logged(
      'kind' in saved
        ? {kind: 'error', error: describeStepFailure(saved), effect: 'none'}
        : {kind: 'ok', response: seenInSnapshot(saved)},
    );
}

/**
 * The size of the database and whether the checksum after it fits; if so, its revision and the hash of its contents, or why it cannot be read.
 * etcd appends the checksum: Maintenance.Snapshot.
 */
export function seenInSnapshot(bytes: Uint8Array): LoggedFields {
  const [database, checksum] = [bytes.subarray(0, -TRAILER_SIZE), bytes.subarray(-TRAILER_SIZE)];
  const isWhole = equalBytes(sha256(database), checksum);
  const seen = {databaseBytes: database.length, isWhole};
  if (!isWhole) return seen;
  try {
    const {revision, kvs} = understood(FILE, 'key', '', () => stateOf(storeIn(readDb(FILE, database))));
    return {...seen, revision, contents: contentsHash(kvs)};
  } catch (error) {
    if (!(error instanceof BackendError)) throw error;
    return {...seen, damage: error.message};
  }
}
