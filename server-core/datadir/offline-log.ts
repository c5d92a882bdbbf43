// server-core/datadir/offline-log.ts: the newest snapshot and the log after it, as etcdctl reads them from a data directory: without a server, and
// also while one runs. A torn end of the log is its end.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {Snapshot} from '../raftpb/types.ts';
import {Snapshotter} from '../snap/snapshotter.ts';
import {walBehaviours} from '../wal/behaviours.ts';
import {readSegments, WalDecoder} from '../wal/decoder.ts';
import {listSegments, segmentsFrom} from '../wal/names.ts';
import type {WalContent} from '../wal/read-all.ts';
import {readContentOnly} from '../wal/read-all.ts';
import {NO_SNAPSHOT} from '../wal/record.ts';
import {WalError} from '../wal/wal-error.ts';

export const walFolder = (dataDir: string): string => `${dataDir}/member/wal`;
export const snapFolder = (dataDir: string): string => `${dataDir}/member/snap`;

export interface OfflineLog {
  readonly snapshot: Snapshot | undefined;
  /** Entries that were not committed are in it, too. */
  readonly log: WalContent & {readonly isSnapshotFound: boolean};
}

/** Throws WalError, or DiskFault of the disk. etcd: snap.Load, wal.OpenForRead, ReadAll. */
export function* readOfflineLog(env: Pick<Env, 'disk' | 'trace'>, dataDir: string, release: string): Fiber<OfflineLog> {
  const {disk} = env;
  const behaviours = walBehaviours(release);
  const snapshot = yield* new Snapshotter(env, snapFolder(dataDir), behaviours).loadNewestAvailable(undefined);
  const start = snapshot?.metadata ?? NO_SNAPSHOT;
  const directory = walFolder(dataDir);
  const names = segmentsFrom(yield* listSegments(disk, directory), start.index);
  if (names === undefined) throw new WalError('file-not-found', directory, 0, 'wal: file not found');
  const decoder = new WalDecoder(yield* readSegments(disk, directory, names), behaviours);
  return {snapshot, log: readContentOnly(decoder, directory, start)};
}
