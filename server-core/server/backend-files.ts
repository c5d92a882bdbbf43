// server-core/server/backend-files.ts: where a member's files lie, and how its database is opened. etcd: server/storage/backend.go, datadir.
import type {Disk} from '../../base/env/disk.ts';
import {DiskFault} from '../../base/env/disk.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {Backend, BackendOptions} from '../backend/backend.ts';
import {openBackend, qualifyBackend, replaceWithSnapshot} from '../backend/backend.ts';
import {BackendError} from '../backend/backend-error.ts';
import type {BucketName} from '../backend/types.ts';
import {clusterVersionOf} from '../membership/lower-check.ts';
import {ServerEnded} from '../membership/process-end.ts';
import {mvccBehaviours} from '../mvcc/behaviours.ts';
import {hasFlagNamed} from '../release/flags.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {SNAPSHOT_CHANGES} from '../release/ledger/snapshot.ts';
import {VERSION_CHANGES} from '../release/ledger/version.ts';
import {walBehaviours} from '../wal/behaviours.ts';
import type {ServerConfig} from './config.ts';
import {ConsistentIndex} from './consistent-index.ts';

export const walDirectory = ({dataDir}: ServerConfig): string => `${dataDir}/member/wal`;
export const snapDirectory = ({dataDir}: ServerConfig): string => `${dataDir}/member/snap`;
export const databasePath = (config: ServerConfig): string => `${snapDirectory(config)}/db`;

/** Where the database of a received snapshot lies until it is installed. snap: dbFilePath. */
export const snapshotDbPath = (config: ServerConfig, index: number): string =>
  `${snapDirectory(config)}/${index.toString(16).padStart(16, '0')}.snap.db`;

/** Buckets that a server makes before anything else. schema: CreateMetaBucket, membership, alarms, auth. */
const BUCKETS: readonly BucketName[] = [
  'meta',
  'key',
  'lease',
  'alarm',
  'cluster',
  'members',
  'members_removed',
  'auth',
  'authUsers',
  'authRoles',
];

export interface OpenedBackend {
  readonly backend: Backend;
  readonly consistentIndex: ConsistentIndex;
}

/**
 * Opens the database; if `snapshotPath` is given, a received one replaces it first. Its commit loop runs concurrently.
 */
export function* openServerBackend(env: Env, config: ServerConfig, snapshotPath?: string): Fiber<OpenedBackend> {
  const path = databasePath(config);
  if (snapshotPath !== undefined) yield* installSnapshot(env.disk, config.release, snapshotPath, path);
  const behaviours = switchesOf(VERSION_CHANGES, config.release);
  const {omitsFreelist, opensWithoutFreelist, commitsDeletionsAtUnlock, breaksAfterFailedDefrag} = mvccBehaviours(
    config.release,
  );
  const {quotaBackendBytes} = config;
  const options = qualifyBackend({
    // 10 % more than the quota, for what is written while the alarm is raised. etcd: newBackend.
    ...(quotaBackendBytes > 0 ? {mapBytes: quotaBackendBytes * 1.1} : {}),
    batchIntervalUs: config.backendBatchIntervalMs * 1000,
    batchLimit: config.backendBatchLimit,
    freelistSync: !omitsFreelist,
    opensWithoutFreelist,
    commitsDeletionsAtUnlock,
    breaksAfterFailedDefrag,
    fsync: !config.unsafeNoFsync,
    hooksDefragCommit: !behaviours.defragForgetsIndex,
    reusesDefragmentationFile: walBehaviours(config.release).reusesDefragmentationFile,
  });
  const backend = yield* openOrEnd(env, path, options);
  for (const bucket of BUCKETS) backend.batch.createBucket(bucket);
  if (behaviours.takesNewerStorage && !behaviours.hasDowngrades)
    lowerStorage(backend, config.nextClusterVersionCompatible);
  const consistentIndex = ConsistentIndex.load(backend.batch, behaviours);
  backend.setPreCommitHook((batch) => {
    consistentIndex.beforeCommit(batch);
    if (consistentIndex.isHeldBack(batch)) {
      backend.withdrawAtCommit(env.trace.act('stale-term-in-3.5', {index: consistentIndex.index}));
    }
    if (consistentIndex.isAhead) backend.withdrawAtCommit(env.trace.act('13766', {index: consistentIndex.index}));
  });
  backend.onDefrag = config.observer?.openedDatabase?.(backend);
  env.spawn('backend-commit', backend.commitLoop());
  return {backend, consistentIndex};
}

/** Ends the process if the received database is missing, with the message of the release. etcd: recoverSnapshotBackend. */
function* installSnapshot(disk: Disk, release: string, snapshotPath: string, path: string): Fiber<void> {
  try {
    yield* replaceWithSnapshot(disk, snapshotPath, path);
  } catch (error) {
    if (!(error instanceof DiskFault && error.code === 'ENOENT')) throw error;
    const reason = "snap: snapshot file doesn't exist";
    // A leader of 2.3 sends a snapshot without a database.
    if (!switchesOf(SNAPSHOT_CHANGES, release).installsReceivedSnapshot)
      throw new ServerEnded(`get database snapshot file path error: ${reason}`);
    const text = walBehaviours(release).namesMissingDatabase
      ? `failed to find database snapshot file (${reason})`
      : `database snapshot file path error: ${reason}`;
    // zap has the error in a field of its own.
    throw new ServerEnded(hasFlagNamed(release, 'logger') ? text : `recovering backend from snapshot error: ${text}`);
  }
}

/** A database without a freelist is the end of a release that reads none. bolt: DB.page. */
function* openOrEnd(env: Env, path: string, options: BackendOptions): Fiber<Backend> {
  try {
    return yield* openBackend(env, path, options);
  } catch (error) {
    if (error instanceof BackendError && error.code === 'no-freelist') {
      throw new ServerEnded('runtime error: index out of range');
    }
    throw error;
  }
}

/**
 * A late 3.4 exits on a database that neither it nor 3.5 has written, and removes additions of 3.5 if a flag says so.
 * etcd: store.restore, UnsafeDetectSchemaVersion, unsafeDowngradeMetaBucket.
 */
function lowerStorage({batch}: Backend, lowers: boolean): void {
  const stored = batch.get('meta', 'storageVersion');
  if (stored !== undefined) {
    const version = new TextDecoder().decode(stored);
    if (clusterVersionOf(version) !== '3.4.0' && clusterVersionOf(version) !== '3.5.0') {
      throw new ServerEnded(`unsupported storage version: ${version}`);
    }
  }
  if (!lowers) return;
  batch.delete('meta', 'confState');
  batch.delete('meta', 'term');
}
