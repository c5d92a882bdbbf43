// server-core/wal/wal.ts: the write-ahead log: segments of chained records. etcd 3.6: server/storage/wal/wal.go.
// Modelled: create through a temporary directory, open at a snapshot, append with one fsync if raft needs it, cut into
// segments, release of old ones (their locks; a purge may then delete them), zeroing after a torn end, preparation of
// the next segment.
// Not modelled: renaming a new WAL if its parent directory cannot be synced (etcd then exits too).
// Guarantee: everything that save() returned for (with entries, or a new term or vote) is read back after any crash,
// unless the disk was faulty.

import {assert, must} from '../../base/assert.ts';
import type {Disk, DiskFile} from '../../base/env/disk.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {measuresOf} from '../../base/env/measures.ts';
import {Mutex} from '../../base/env/sync.ts';
import {encodeEntryHead, encodeHardState} from '../raftpb/codec.ts';
import type {Entry, HardState} from '../raftpb/types.ts';
import {EMPTY_HARD_STATE, isEmptyHardState} from '../raftpb/types.ts';
import type {WalBehaviours} from './behaviours.ts';
import {readSegment, readSegments, WalDecoder} from './decoder.ts';
import {FilePipeline} from './file-pipeline.ts';
import {listSegments, parseWalName, segmentsFrom, walName} from './names.ts';
import {PageWriter} from './page-writer.ts';
import type {WalContent} from './read-all.ts';
import {readContent} from './read-all.ts';
import type {WalSnapshot} from './record.ts';
import {
  CRC_RECORD,
  ENTRY_RECORD,
  encodeWalSnapshot,
  METADATA_RECORD,
  NO_DATA,
  NO_SNAPSHOT,
  SNAPSHOT_RECORD,
  STATE_RECORD,
} from './record.ts';
import {WalError} from './wal-error.ts';

/** Deliberate defects; undefined in normal life. */
export interface WalDefects {
  /** save() does not wait for the disk. */
  readonly skipSync?: boolean;
  /** The last save before a segment is cut is not in it. */
  readonly loseLastWriteOfSegment?: boolean;
}

export interface WalOptions {
  readonly directory: string;
  /** A segment is cut when it has grown to that many bytes. */
  readonly segmentBytes: number;
  readonly behaviours: WalBehaviours;
  /** --unsafe-no-fsync. */
  readonly skipsSync?: boolean;
  readonly defects?: WalDefects;
}

/** The environment a WAL works in. */
export type WalEnv = Pick<Env, 'disk' | 'failpoints' | 'trace' | 'spawn'> & Partial<Pick<Env, 'clock'>>;

export class Wal {
  private readonly env: WalEnv;
  readonly options: WalOptions;
  private readonly metadata: Uint8Array;
  private readonly lock = new Mutex();
  /** Open segments, oldest first; the last one is written to. */
  private files: DiskFile[];
  private writer: PageWriter;
  private readonly pipeline: FilePipeline;
  /** The last one saved by this process: what was read at the start does not count, so the first save of a process syncs. */
  private state: HardState = EMPTY_HARD_STATE;
  private lastIndex: number;

  private constructor(
    env: WalEnv,
    options: WalOptions,
    metadata: Uint8Array,
    files: DiskFile[],
    writer: PageWriter,
    lastIndex: number,
  ) {
    this.env = env;
    this.options = options;
    this.metadata = metadata;
    this.files = files;
    this.writer = writer;
    this.lastIndex = lastIndex;
    const {directory, segmentBytes, behaviours} = options;
    this.pipeline = new FilePipeline(env, directory, segmentBytes, behaviours.alignsRecords);
  }

  /** Makes a new WAL. It appears whole or not at all, and replaces a folder without segments: wal.Create. */
  static *create(env: WalEnv, options: WalOptions, metadata: Uint8Array): Fiber<Wal> {
    const {disk} = env;
    const {directory, behaviours} = options;
    const {alignsRecords} = behaviours;
    const temporary = `${directory}.tmp`;
    yield* disk.remove(temporary);
    yield* disk.makeDirectory(temporary);
    const first = `${temporary}/${walName(0, 0)}`;
    const file = yield* disk.open(first, {create: true});
    if (alignsRecords) yield* file.preallocate(options.segmentBytes);
    const writer = new PageWriter(file, 0, 0, alignsRecords);
    yield* writer.append(CRC_RECORD, NO_DATA);
    yield* writer.append(METADATA_RECORD, metadata);
    yield* writer.append(SNAPSHOT_RECORD, encodeWalSnapshot(NO_SNAPSHOT));
    yield* writer.flush();
    yield* file.sync();
    file.close();
    if ((yield* disk.stat(directory)) !== undefined) yield* disk.remove(directory);
    yield* disk.rename(temporary, directory);
    yield* disk.syncDirectory(parentOf(directory));
    const reopened = yield* openLocked(disk, `${directory}/${walName(0, 0)}`);
    const continued = new PageWriter(reopened, writer.writtenOffset, writer.lastCrc, alignsRecords);
    return new Wal(env, options, metadata, [reopened], continued, 0);
  }

  /**
   * Opens at a snapshot that was saved in it, reads everything after it, and is ready to append. Throws WalError;
   * repairWal() may fix 'unexpected-eof' once. wal.Open and ReadAll.
   */
  static *open(
    env: WalEnv,
    options: WalOptions,
    snapshot: WalSnapshot,
  ): Fiber<{readonly wal: Wal; readonly content: WalContent}> {
    const {disk} = env;
    const {directory} = options;
    const names = segmentsFrom(yield* listSegments(disk, directory), snapshot.index);
    if (names === undefined) throw noSegments(directory, snapshot);
    const files: DiskFile[] = [];
    try {
      return yield* openFiles(env, options, snapshot, names, files);
    } catch (error) {
      for (const file of files) file.close(); // or its own locks would stand in the way of a second try
      throw error;
    }
  }

  /** Takes over open segments whose content was read. */
  static resume(env: WalEnv, options: WalOptions, content: WalContent, files: DiskFile[], writer: PageWriter): Wal {
    return new Wal(env, options, content.metadata, files, writer, content.lastEntryIndex);
  }

  /** Stores entries and hard state, with an fsync if raft needs one (raft.MustSync): new entries, term or vote. */
  *save(hardState: HardState | undefined, entries: readonly Entry[]): Fiber<void> {
    const state = hardState === undefined || isEmptyHardState(hardState) ? undefined : hardState;
    if (state === undefined && entries.length === 0) return;
    if (!this.lock.tryLock()) yield* this.lock.lock();
    try {
      yield* this.saveLocked(state, entries);
    } finally {
      this.lock.unlock();
    }
  }

  private *saveLocked(hardState: HardState | undefined, entries: readonly Entry[]): Fiber<void> {
    const {env, options} = this;
    const {failpoints} = env;
    const {term, vote} = this.state;
    const mustSync =
      entries.length > 0 || (hardState !== undefined && (hardState.term !== term || hardState.vote !== vote));
    for (const entry of entries) {
      this.writer.add(ENTRY_RECORD, encodeEntryHead(entry), entry.data);
      if (this.writer.isFull) yield* this.writer.flushPages();
      this.lastIndex = entry.index;
    }
    if (hardState !== undefined) yield* this.appendState(hardState);
    const {cutsLogBySize} = options.behaviours;
    if (cutsLogBySize && this.writer.writtenOffset >= options.segmentBytes) return yield* this.cut();
    if (!mustSync) return;
    if (failpoints.armed) yield* failpoints.hit('walBeforeSync');
    if (options.defects?.skipSync === true) yield* this.writer.flush();
    else yield* this.syncTail();
    if (failpoints.armed) yield* failpoints.hit('walAfterSync');
  }

  /** Notes that a snapshot was saved; entries before it may go. Releases that know it want its configuration: ValidateSnapshotForWrite. */
  *saveSnapshot({index, term, confState}: WalSnapshot): Fiber<void> {
    const {recordsConfState} = this.options.behaviours;
    assert(!recordsConfState || confState !== undefined, 'a snapshot without its configuration', {index});
    const snapshot = recordsConfState ? {index, term, confState} : {index, term};
    yield* this.lock.lock();
    try {
      yield* this.writer.append(SNAPSHOT_RECORD, encodeWalSnapshot(snapshot));
      this.lastIndex = Math.max(this.lastIndex, snapshot.index);
      yield* this.syncTail();
    } finally {
      this.lock.unlock();
    }
  }

  /** 2.0 ends the segment with each snapshot; others do it by size. */
  *endSegment(): Fiber<void> {
    if (this.options.behaviours.cutsLogBySize) return;
    yield* this.lock.lock();
    try {
      yield* this.syncTail();
      yield* this.cut();
    } finally {
      this.lock.unlock();
    }
  }

  /** Everything so far is durable afterwards. */
  *sync(): Fiber<void> {
    yield* this.lock.lock();
    try {
      yield* this.syncTail();
    } finally {
      this.lock.unlock();
    }
  }

  /**
   * The entries after a snapshot, everything so far included. Throws WalError. etcd: Reopen and ReadAll, without
   * releasing locks.
   */
  *readEntries(snapshot: WalSnapshot): Fiber<readonly Entry[]> {
    const {env, options} = this;
    const {directory, behaviours} = options;
    yield* this.lock.lock();
    try {
      yield* this.syncTail();
      const names = segmentsFrom(yield* listSegments(env.disk, directory), snapshot.index);
      if (names === undefined) throw noSegments(directory, snapshot);
      const segments = yield* readSegments(env.disk, directory, names);
      return readContent(new WalDecoder(segments, behaviours), directory, snapshot).entries;
    } finally {
      this.lock.unlock();
    }
  }

  /** Gives up segments that hold only what lies before that index, except the newest of them. ReleaseLockTo. */
  *releaseTo(index: number): Fiber<void> {
    yield* this.lock.lock();
    try {
      const later = this.files.findIndex(({path}) => indexOf(path) >= index);
      const keepFrom = (later < 0 ? this.files.length : later) - 1;
      for (const file of this.files.slice(0, Math.max(0, keepFrom))) file.close();
      this.files = this.files.slice(Math.max(0, keepFrom));
    } finally {
      this.lock.unlock();
    }
  }

  /** Ends the preparation of the next segment, makes everything durable and gives all locks up. */
  *close(): Fiber<void> {
    yield* this.pipeline.close();
    yield* this.sync();
    for (const file of this.files) file.close();
  }

  private get tail(): DiskFile {
    return must(this.files.at(-1), 'a closed WAL is used');
  }

  private syncTail(): Fiber<void> {
    return this.syncTo(this.tail);
  }

  /** `file`: where the writer writes. etcd: WAL.sync. */
  private *syncTo(file: DiskFile): Fiber<void> {
    const {skipsSync = false, behaviours} = this.options;
    if (skipsSync && behaviours.losesUnsyncedRecords) return;
    yield* this.writer.flush();
    if (skipsSync) return;
    // Offline tools have no clock.
    const {clock} = this.env;
    const startedUs = clock?.monotonicUs() ?? 0;
    yield* file.sync();
    if (clock !== undefined) measuresOf(this.env).walSyncs.observe(clock.monotonicUs() - startedUs);
  }

  private appendState(hardState: HardState): Fiber<void> {
    this.state = hardState;
    return this.writer.append(STATE_RECORD, encodeHardState(hardState));
  }

  /** Ends the segment and begins the next, which lies prepared under a temporary name. wal.cut. */
  private *cut(): Fiber<void> {
    const {env, options, tail} = this;
    const {disk} = env;
    const {alignsRecords} = options.behaviours;
    if (options.defects?.loseLastWriteOfSegment === true) this.writer.discard();
    yield* tail.truncate(this.writer.writtenOffset); // what is still buffered makes it grow again
    yield* this.syncTail();
    const sequence = (parseWalName(nameOf(tail.path))?.sequence ?? 0) + 1;
    const path = `${options.directory}/${walName(sequence, this.lastIndex + 1)}`;
    const file = yield* this.pipeline.take(path);
    this.writer = new PageWriter(file, 0, this.writer.lastCrc, alignsRecords);
    yield* this.writer.append(CRC_RECORD, NO_DATA);
    yield* this.writer.append(METADATA_RECORD, this.metadata);
    if (this.state !== EMPTY_HARD_STATE) yield* this.appendState(this.state);
    yield* this.syncTo(file);
    env.trace.mark('wal: head of the next segment written');
    yield* disk.rename(file.path, path);
    yield* disk.syncDirectory(options.directory);
    file.close();
    const reopened = yield* openLocked(disk, path);
    this.files.push(reopened);
    this.writer = new PageWriter(reopened, this.writer.writtenOffset, this.writer.lastCrc, alignsRecords);
    env.trace.mark('wal: segment cut');
  }
}

const noSegments = (directory: string, {index}: WalSnapshot): WalError =>
  new WalError('file-not-found', directory, 0, `no unbroken row of segments from index ${index} on`);

/** Is there a WAL at all? Up to 3.3 any file counts. wal.Exist. */
export function* walExists(disk: Disk, directory: string, ignoresForeignFiles = true): Fiber<boolean> {
  if (ignoresForeignFiles || (yield* disk.stat(directory)) === undefined)
    return (yield* listSegments(disk, directory)).length > 0;
  return (yield* disk.list(directory)).length > 0;
}

/** Opens and reads the segments; those that were opened are in `files`, also when it throws. */
function* openFiles(
  env: WalEnv,
  options: WalOptions,
  snapshot: WalSnapshot,
  names: readonly string[],
  files: DiskFile[],
): Fiber<{readonly wal: Wal; readonly content: WalContent}> {
  const segments = [];
  for (const name of names) {
    const file = yield* openLocked(env.disk, `${options.directory}/${name}`);
    files.push(file);
    segments.push(yield* readSegment(file));
  }
  const decoder = new WalDecoder(segments, options.behaviours);
  const content = readContent(decoder, options.directory, snapshot);
  const tail = must(files.at(-1), 'a WAL without segments was opened');
  const {alignsRecords} = options.behaviours;
  yield* zeroBehind(tail, decoder.lastOffset, alignsRecords);
  const writer = new PageWriter(tail, decoder.lastOffset, decoder.lastCrc, alignsRecords);
  return {wal: Wal.resume(env, options, content, files, writer), content};
}

/** What a torn write left behind the end must not be taken for records later. fileutil.ZeroToEnd. */
function* zeroBehind(file: DiskFile, offset: number, keepsSize: boolean): Fiber<void> {
  const size = file.sizeBytes;
  if (size <= offset) return;
  yield* file.truncate(offset);
  if (keepsSize) yield* file.preallocate(size);
}

function* openLocked(disk: Disk, path: string): Fiber<DiskFile> {
  const file = yield* disk.open(path);
  if (!file.tryLock()) throw new WalError('locked', path, 0, 'another process holds the lock of the segment');
  return file;
}

const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/')) || '/';
const indexOf = (path: string): number => parseWalName(nameOf(path))?.index ?? 0;
