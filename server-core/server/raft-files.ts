// server-core/server/raft-files.ts: WAL and snapshots of a data directory, found, opened or made. etcd: bootstrap.go.
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {NEVER} from '../../base/env/fiber.ts';
import {ServerEnded} from '../membership/process-end.ts';
import type {Snapshot} from '../raftpb/types.ts';
import {EMPTY_CONF_STATE} from '../raftpb/types.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {MEMBERSHIP_CHANGES} from '../release/ledger/membership.ts';
import {SNAPSHOT_CHANGES} from '../release/ledger/snapshot.ts';
import {START_CHANGES} from '../release/ledger/start.ts';
import {Snapshotter} from '../snap/snapshotter.ts';
import type {WalBehaviours} from '../wal/behaviours.ts';
import {walBehaviours} from '../wal/behaviours.ts';
import type {PurgeOptions} from '../wal/purge.ts';
import {FILES_KEPT, purgeLoop} from '../wal/purge.ts';
import type {WalContent} from '../wal/read-all.ts';
import type {WalSnapshot} from '../wal/record.ts';
import {NO_SNAPSHOT} from '../wal/record.ts';
import {repairWal, validSnapshots} from '../wal/repair.ts';
import type {WalOptions} from '../wal/wal.ts';
import {Wal, walExists} from '../wal/wal.ts';
import {WalError} from '../wal/wal-error.ts';
import {snapDirectory, walDirectory} from './backend-files.ts';
import type {ServerConfig} from './config.ts';
import {RaftDisk} from './raft-disk.ts';

export class RaftFiles {
  private readonly env: Env;
  private readonly behaviours: WalBehaviours;
  private readonly options: WalOptions;
  private readonly snapshotter: Snapshotter;
  /** The .snap files are written for older releases only. */
  private readonly readsWalOnly: boolean;
  private readonly ignoresForeignFiles: boolean;

  constructor(env: Env, config: ServerConfig) {
    this.env = env;
    this.ignoresForeignFiles = switchesOf(START_CHANGES, config.release).ignoresForeignWalFiles;
    this.behaviours = walBehaviours(config.release);
    this.options = {
      directory: walDirectory(config),
      segmentBytes: config.walSegmentBytes,
      behaviours: this.behaviours,
      skipsSync: config.unsafeNoFsync,
      defects: {
        skipSync: config.defects.acknowledgeBeforeFsync === true,
        loseLastWriteOfSegment: config.defects.loseLastWriteOfSegment === true,
      },
    };
    this.readsWalOnly = switchesOf(MEMBERSHIP_CHANGES, config.release).dropsV2Store;
    this.snapshotter = new Snapshotter(env, snapDirectory(config), this.behaviours);
  }

  /** Has this member been here before? */
  exist(): Fiber<boolean> {
    return walExists(this.env.disk, this.options.directory, this.ignoresForeignFiles);
  }

  *create(metadata: Uint8Array): Fiber<RaftDisk> {
    return this.raftDisk(yield* Wal.create(this.env, this.options, metadata));
  }

  /** The newest snapshot that file and WAL agree on; in releases that write the WAL first, the newest file; in 3.7, the WAL's last record. */
  *newestSnapshot(): Fiber<Snapshot | undefined> {
    if (!this.behaviours.savesSnapshotFirst) return yield* this.snapshotter.loadNewestAvailable(undefined);
    const known = yield* this.reportingCutRecord(validSnapshots(this.env.disk, this.options));
    if (this.readsWalOnly) {
      const newest = known.at(-1);
      if (newest === undefined) return undefined;
      return {data: undefined, metadata: {...newest, confState: newest.confState ?? EMPTY_CONF_STATE}};
    }
    return yield* this.snapshotter.loadNewestAvailable(known);
  }

  /** Opens the WAL after the snapshot; a torn end is cut off once. */
  *open(snapshot: Snapshot | undefined): Fiber<WalContent & {readonly disk: RaftDisk}> {
    const {env, options} = this;
    const start: WalSnapshot = snapshot === undefined ? NO_SNAPSHOT : snapshot.metadata;
    // A release that does not compare the file with the WAL is right only if the WAL opens there, and has committed its index.
    const isUnchecked = snapshot !== undefined && !this.behaviours.savesSnapshotFirst;
    const withdraw = isUnchecked ? env.trace.act('10219', {index: start.index}) : undefined;
    for (let isRepaired = false; ; isRepaired = true) {
      try {
        const {wal, content} = yield* this.reportingCutRecord(Wal.open(env, options, start));
        if (content.hardState.commit >= start.index) withdraw?.();
        return {...content, disk: this.raftDisk(wal)};
      } catch (error) {
        if (error instanceof WalError && error.code === 'file-not-found') throw new ServerEnded('wal: file not found');
        const isTorn = error instanceof WalError && error.code === 'unexpected-eof';
        if (isTorn && !this.behaviours.repairsLog) env.trace.act('2819');
        if (!isTorn || isRepaired || !this.behaviours.repairsLog || !(yield* repairWal(env.disk, options))) throw error;
        env.trace.mark('wal: torn tail repaired');
      }
    }
  }

  private *reportingCutRecord<T>(reading: Fiber<T>): Fiber<T> {
    try {
      return yield* reading;
    } catch (error) {
      const isTooLarge = error instanceof WalError && error.code === 'record-too-large';
      if (isTooLarge && this.behaviours.exitsAtCutRecord) this.env.trace.act('15069');
      throw error;
    }
  }

  private raftDisk(wal: Wal): RaftDisk {
    return new RaftDisk(this.env, wal, this.snapshotter, this.behaviours);
  }
}

/** How many files of a kind a purge leaves; 0: no purge. etcd: --max-snapshots, --max-wals. */
export interface PurgeLimits {
  readonly snapFilesMax: number;
  readonly walFilesMax: number;
}

/**
 * Starts the fibers that delete old snapshots, received databases and segments. Returns their ends, for which a member that stops must wait.
 * etcd: EtcdServer.purgeFile.
 */
export function spawnPurgeLoops(
  env: Env,
  config: ServerConfig,
  stopped: Waitable<unknown>,
  {snapFilesMax, walFilesMax}: PurgeLimits = {snapFilesMax: config.maxSnapshots, walFilesMax: FILES_KEPT},
): readonly Waitable<unknown>[] {
  const snap = snapDirectory(config);
  const loops: PurgeOptions[] = [];
  if (snapFilesMax > 0) {
    if (switchesOf(SNAPSHOT_CHANGES, config.release).purgesReceivedDatabases)
      loops.push({directory: snap, suffix: 'snap.db', keptCountMax: snapFilesMax});
    loops.push({directory: snap, suffix: 'snap', keptCountMax: snapFilesMax});
  }
  if (walFilesMax > 0) loops.push({directory: walDirectory(config), suffix: 'wal', keptCountMax: walFilesMax});
  const {purgesWhileStopping} = walBehaviours(config.release);
  const ends = loops.map((options) => {
    return env.spawn(
      `purge-${options.suffix}`,
      purgeLoop(env, options, purgesWhileStopping ? NEVER : stopped, config.purgeUs),
    ).ended;
  });
  return purgesWhileStopping ? [] : ends;
}
