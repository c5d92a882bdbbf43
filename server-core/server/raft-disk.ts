// server-core/server/raft-disk.ts: where the raft loop stores what raft wants stored: WAL and snapshot files together.
// etcd 3.6: server/storage/storage.go.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {NEVER, until} from '../../base/env/fiber.ts';
import type {FileData} from '../../base/env/file-image.ts';
import {ServerEnded} from '../membership/process-end.ts';
import type {Entry, HardState, Snapshot} from '../raftpb/types.ts';
import type {Snapshotter} from '../snap/snapshotter.ts';
import type {WalBehaviours} from '../wal/behaviours.ts';
import {NO_SNAPSHOT} from '../wal/record.ts';
import {validSnapshots} from '../wal/repair.ts';
import type {Wal} from '../wal/wal.ts';
import {WalError} from '../wal/wal-error.ts';

export class RaftDisk {
  private readonly env: Env;
  private readonly wal: Wal;
  private readonly snapshotter: Snapshotter;
  private readonly behaviours: WalBehaviours;
  /** Set once and for all: what raft would still store waits for ever, and the process ends. */
  private isClosed = false;

  constructor(env: Env, wal: Wal, snapshotter: Snapshotter, behaviours: WalBehaviours) {
    this.env = env;
    this.wal = wal;
    this.snapshotter = snapshotter;
    this.behaviours = behaviours;
  }

  /** Hard state and entries, durable where raft needs it. */
  save(hardState: HardState | undefined, entries: readonly Entry[]): Fiber<void> {
    return this.isClosed ? this.waitForEver() : this.wal.save(hardState, entries);
  }

  /** Would save() do anything? Most Readys only have messages. */
  hasToSave(hardState: HardState | undefined, entries: readonly Entry[]): boolean {
    return hardState !== undefined || entries.length > 0 || this.isClosed;
  }

  private *waitForEver(): Fiber<void> {
    yield* until(NEVER);
  }

  /** This member is about to save a snapshot of its own. */
  endSegment(): Fiber<void> {
    return this.wal.endSegment();
  }

  /**
   * The file first, then the record of it: a file without a record is ignored, but a record without a file would not
   * be.
   */
  *saveSnapshot(snapshot: Snapshot): Fiber<void> {
    const {failpoints} = this.env;
    const {index, term, confState} = snapshot.metadata;
    if (!this.behaviours.savesSnapshotFirst) {
      // etcd-io/etcd#11888: killed between the two, the member had a record without a file.
      yield* this.wal.saveSnapshot({index, term, confState});
      yield* this.snapshotter.save(snapshot);
      yield* this.wal.releaseTo(index);
      return;
    }
    yield* this.snapshotter.save(snapshot);
    if (failpoints.armed) yield* failpoints.hit('raftBeforeWALSaveSnaphot');
    yield* this.wal.saveSnapshot({index, term, confState});
  }

  /** Everything written so far is durable. */
  sync(): Fiber<void> {
    return this.wal.sync();
  }

  /**
   * The entries after the newest snapshot, which a downgrade of the database checks. `readsSnapFile`: the newest .snap file determines it,
   * not the WAL. etcd: MinimalEtcdVersion.
   */
  *loggedEntries(readsSnapFile: boolean): Fiber<readonly Entry[]> {
    const newest = readsSnapFile
      ? (yield* this.snapshotter.loadNewestAvailable(undefined))?.metadata
      : (yield* validSnapshots(this.env.disk, this.wal.options)).at(-1);
    try {
      return yield* this.wal.readEntries(newest ?? NO_SNAPSHOT);
    } catch (error) {
      if (error instanceof WalError && error.code === 'file-not-found') throw new ServerEnded('wal: file not found');
      throw error;
    }
  }

  /** Nothing before the snapshot is needed any more. */
  *release(snapshot: Snapshot): Fiber<void> {
    if (!this.behaviours.savesSnapshotFirst) return; // saveSnapshot() did
    yield* this.wal.releaseTo(snapshot.metadata.index);
    yield* this.snapshotter.releaseDbs(snapshot.metadata.index);
  }

  /** An orderly end: everything is durable, and the locks are released. */
  *close(): Fiber<void> {
    this.isClosed = true;
    yield* this.wal.close();
  }

  /** Stores a received database until its snapshot is installed. */
  saveSnapshotDb(index: number, db: FileData): Fiber<void> {
    return this.snapshotter.saveDb(index, db);
  }
}
