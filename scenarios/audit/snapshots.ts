// scenarios/audit/snapshots.ts: the stream of Maintenance/Snapshot: the database with all that the member has applied, and then its checksum.
// etcd: rpc.proto (SnapshotResponse).

import {concatBytes} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {seenInSnapshot} from '../../cluster/evidence/received-snapshot.ts';
import type {SnapshotResponse} from '../../server-core/etcdserverpb/maintenance-messages.ts';
import {ENDED} from './auditor.ts';
import {expectEqual, wrongResult} from './expect.ts';

/** Reads the stream to its end, and returns the first message. Throws WrongResult. */
export function* expectSnapshot(
  next: () => Fiber<SnapshotResponse | string>,
  revision: number,
): Fiber<SnapshotResponse | undefined> {
  const parts: SnapshotResponse[] = [];
  for (let part = yield* next(); part !== ENDED; part = yield* next()) {
    if (typeof part === 'string')
      throw wrongResult('snapshot-stream', 'audit-request-failed', {what: 'Maintenance/Snapshot', error: part});
    parts.push(part);
  }
  const seen = seenInSnapshot(concatBytes(parts.map(({blob}) => blob)));
  const got = {isWhole: seen['isWhole'], revision: seen['revision'], damage: seen['damage']};
  expectEqual('snapshot-contents', 'a snapshot', got, {isWhole: true, revision});
  let left = Number(seen['databaseBytes']);
  for (const {blob, remainingBytes} of parts) {
    left = Math.max(0, left - blob.length);
    expectEqual('snapshot-remaining', 'the remaining bytes in a part of a snapshot', remainingBytes, left);
  }
  return parts[0];
}
