// server-core/server/bootstrap.ts: starts a member from nothing, or from its disk. etcd 3.6: bootstrap.go; NewServer
// before.
// Modelled: a new cluster from --initial-cluster or discovery, joining a running one, and the restart from WAL, snapshot and
// database, also with --force-new-cluster, with repair of a torn WAL and the checks that make a release reject another one's files.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {Backend} from '../backend/backend.ts';
import {ServerEnded} from '../membership/process-end.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {SNAPSHOT_CHANGES} from '../release/ledger/snapshot.ts';
import {START_CHANGES} from '../release/ledger/start.ts';
import {VERSION_CHANGES} from '../release/ledger/version.ts';
import {isSince} from '../release/release.ts';
import {validateSchema} from '../schema/storage-version.ts';
import {actAtExit} from './act-at-exit.ts';
import type {OpenedBackend} from './backend-files.ts';
import {databasePath, openServerBackend, snapDirectory, snapshotDbPath} from './backend-files.ts';
import type {ServerConfig} from './config.ts';
import type {ConsistentIndex} from './consistent-index.ts';
import {qualifyFlags} from './qualify-flags.ts';
import type {RaftStart} from './raft-core.ts';
import {RaftFiles} from './raft-files.ts';
import type {DiscoveryReach} from './raft-start.ts';
import {beginRaft, foundedCluster, joinedCluster, resumeRaft} from './raft-start.ts';
import {firstLines, recoversDatabase, skipsDefragmentation} from './start-lines.ts';

/** Permissions of directories that etcd creates. etcd: PrivateDirMode. */
const PRIVATE = 0o700;

/** The parts that a server is wired from. */
export interface Bootstrapped extends RaftStart {
  readonly backend: Backend;
  readonly consistentIndex: ConsistentIndex;
}

/**
 * Reads the data directory, or creates it. Throws the errors on which etcd does not start: WalError, BackendError,
 * DiskFault.
 */
export function* bootstrap(env: Env, config: ServerConfig, reach?: DiscoveryReach): Fiber<Bootstrapped> {
  checkFlags(config);
  if (switchesOf(START_CHANGES, config.release).needsPrivateDirectory) yield* checkPermissions(env, config);
  yield* env.disk.makeDirectory(snapDirectory(config));
  if (switchesOf(SNAPSHOT_CHANGES, config.release).deletesTemporaryFiles) yield* deleteTemporaryFiles(env, config);
  const files = new RaftFiles(env, config);
  const hasFiles = yield* files.exist();
  if (config.log !== undefined) for (const line of firstLines(config, hasFiles)) config.log(line);
  if (hasFiles) return yield* restart(env, config, files);
  if (config.initialClusterState === 'new') {
    const founded = yield* foundedCluster(env, config, reach);
    const opened = yield* openOwnBackend(env, config);
    return {...(yield* beginRaft(env, config, files, founded, opened.backend.batch)), ...opened};
  }
  const opened = yield* openOwnBackend(env, config);
  const joined = yield* joinedCluster(env, config);
  const start = yield* beginRaft(env, config, files, joined, opened.backend.batch);
  env.trace.mark('bootstrap: joined a running cluster');
  return {...start, ...opened};
}

/** Opens the database, and defragments it if a flag says so. etcd: maybeDefragBackend. */
function* openOwnBackend(env: Env, config: ServerConfig): Fiber<OpenedBackend> {
  const opened = yield* openServerBackend(env, config);
  const {backend} = opened;
  const thresholdBytes = config.bootstrapDefragMegabytes * 1024 * 1024;
  if (thresholdBytes === 0) return opened;
  if (backend.sizeBytes - backend.sizeInUseBytes < thresholdBytes) {
    config.log?.(skipsDefragmentation(config, backend, thresholdBytes));
    return opened;
  }
  const error = yield* backend.defrag();
  if (error !== undefined) throw new ServerEnded(error.message);
  return opened;
}

/** etcd: bootstrapWithWAL, recoverSnapshot. */
function* restart(env: Env, config: ServerConfig, files: RaftFiles): Fiber<Bootstrapped> {
  const snapshot = yield* files.newestSnapshot();
  const {needsOldDatabase, needsOldIndex} = switchesOf(START_CHANGES, config.release);
  const isOld = (needsOldDatabase || needsOldIndex) && (yield* env.disk.stat(databasePath(config))) !== undefined;
  let opened = yield* openOwnBackend(env, config);
  const snapshotIndex = snapshot?.metadata.index ?? 0;
  if (
    opened.consistentIndex.index < snapshotIndex &&
    switchesOf(SNAPSHOT_CHANGES, config.release).installsReceivedSnapshot &&
    !(yield* hasDataOf2(env, config, opened, snapshotIndex))
  ) {
    // A snapshot was received and its raft part stored, but its database was not yet put in place.
    env.trace.mark('bootstrap: database restored from a received snapshot');
    config.log?.(recoversDatabase(config, opened.consistentIndex.index, snapshotIndex));
    yield* opened.backend.close();
    const isOf2 = opened.consistentIndex.index === 0 && switchesOf(START_CHANGES, config.release).looksForOldDatabase;
    const installed = openServerBackend(env, config, snapshotDbPath(config, snapshotIndex));
    opened = yield* actAtExit(env, isOf2 ? '9480' : undefined, installed);
    if (switchesOf(SNAPSHOT_CHANGES, config.release).exitsAfterInstalling) {
      env.trace.act('13514', {index: snapshotIndex});
      throw new ServerEnded('assertion failed: tx closed');
    }
  }
  if (isOld && needsOldIndex && opened.consistentIndex.index === 0 && snapshotIndex > 0) env.trace.act('6309');
  checkDatabase(config, opened, snapshotIndex, isOld && needsOldIndex);
  const {backend, consistentIndex} = opened;
  const stored = {batch: backend.batch, consistentIndex: consistentIndex.index};
  const start = yield* resumeRaft(env, config, files, snapshot, stored);
  const {version} = start.cluster;
  if (needsOldDatabase && !isOld && version !== undefined && !isSince(version, '3.0.0')) {
    yield* env.disk.remove(databasePath(config));
    env.trace.act('5841');
    throw new ServerEnded(`database file (${databasePath(config)}) of the backend is missing`);
  }
  return {...start, ...opened};
}

/** Did the cluster come from 2.3, and use only the v2 API since? Then its database has no index. Real releases do not consider that. */
function* hasDataOf2(
  {disk}: Env,
  config: ServerConfig,
  {consistentIndex}: OpenedBackend,
  snapshotIndex: number,
): Fiber<boolean> {
  if (consistentIndex.index > 0 || switchesOf(START_CHANGES, config.release).looksForOldDatabase) return false;
  return (yield* disk.stat(snapshotDbPath(config, snapshotIndex))) === undefined;
}

/** Ends the start if the data directory has other permissions than etcd gives it. etcd: TouchDirAll, CheckDirPermission. */
function* checkPermissions({disk}: Env, {dataDir}: ServerConfig): Fiber<void> {
  const {permissions = PRIVATE} = (yield* disk.stat(dataDir)) ?? {};
  if (permissions === PRIVATE) return;
  const found = `directory "${dataDir}","d${modeText(permissions)}"`;
  throw new ServerEnded(
    `cannot access data directory: ${found} exist without desired file permission "-${modeText(PRIVATE)}".`,
  );
}

/** 0o755 -> `rwxr-xr-x`. */
const modeText = (permissions: number): string =>
  [...'rwxrwxrwx'].map((letter, i) => ((permissions >> (8 - i)) & 1 ? letter : '-')).join('');

/** Incompletely received snapshots, and what an ended defragmentation has left. */
function* deleteTemporaryFiles({disk, trace}: Env, config: ServerConfig): Fiber<void> {
  const directory = snapDirectory(config);
  for (const name of yield* disk.list(directory)) {
    if (!name.startsWith('tmp')) continue;
    trace.mark('bootstrap: temporary file deleted');
    yield* disk.remove(`${directory}/${name}`);
  }
}

/**
 * Ends the start because of flags that the release rejects, and of options that represent a flag that it does not have.
 */
export function checkFlags({
  release,
  flags,
  shadowedVariables,
  discovery,
  nextClusterVersionCompatible,
}: ServerConfig): void {
  const [shadowed] = shadowedVariables;
  const {rejectsDoubleSetting, logsWithZap, hasV3Discovery} = switchesOf(START_CHANGES, release);
  if (shadowed !== undefined && rejectsDoubleSetting) throw new ServerEnded(shadowedText(shadowed, logsWithZap));
  const outcome = qualifyFlags(release, flags);
  if (outcome.kind === 'refused') throw new ServerEnded(outcome.message);
  const {takesNewerStorage, hasDowngrades} = switchesOf(VERSION_CHANGES, release);
  const options = {
    'discovery-token': discovery !== undefined && discovery.isV2 !== true && !hasV3Discovery,
    'next-cluster-version-compatible': nextClusterVersionCompatible && (!takesNewerStorage || hasDowngrades),
  };
  for (const [name, isUnknown] of Object.entries(options)) {
    if (isUnknown) throw new ServerEnded(`flag provided but not defined: -${name}`);
  }
}

/** etcd: verifyEnv. zap has the variable in a separate field, and a second bracket at the end. */
function shadowedText(variable: string, isZap: boolean): string {
  const reason = 'is shadowed by corresponding command-line flag (either unset environment variable or disable flag)';
  return isZap
    ? `conflicting environment variable ${reason})`
    : `conflicting environment variable "${variable}" ${reason}`;
}

/** Checks that make a release reject a database. Throws ServerEnded. etcd: recoverSnapshot, schema.Validate. */
function checkDatabase(config: ServerConfig, opened: OpenedBackend, snapshotIndex: number, needsIndex: boolean): void {
  const {index} = opened.consistentIndex;
  if ((index !== 0 || needsIndex) && index < snapshotIndex) {
    throw new ServerEnded(
      `database file (${databasePath(config)} index ${index}) does not match with snapshot (index ${snapshotIndex})`,
    );
  }
  const behaviours = switchesOf(VERSION_CHANGES, config.release);
  if (!behaviours.keepsStorageVersion) return;
  const {error, warning} = validateSchema(opened.backend.batch, behaviours, config.release);
  if (error !== undefined) throw new ServerEnded(error.message);
  if (warning !== undefined) config.observer?.noted(`Failed to detect storage schema version: ${warning.message}`);
}
