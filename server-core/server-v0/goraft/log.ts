// server-core/server-v0/goraft/log.ts: the raft log of etcd 0.4: a list in memory, and one file that grows until a snapshot replaces it.
// goraft: log.go. Its defects are here too: a conflict cuts the log even where the entries agree, and after a snapshot the places of the old entries in the
// file are wrong, so that a later cut leaves a gap that hides everything after it from the next start.
// Not modelled: a write that fails halfway leaves no bytes.
import {must} from '../../../base/assert.ts';
import type {Disk, DiskFile} from '../../../base/env/disk.ts';
import {DiskFault, readWholeFile} from '../../../base/env/disk.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {panicUnless} from '../../../base/env/program-panic.ts';
import {Mutex} from '../../../base/env/sync.ts';
import type {LogEntry} from './entry.ts';
import {decodeRecords, encodeRecord} from './entry.ts';
import type {AppendEntries} from './messages.ts';

/** Why raft did not execute a command. */
export interface RaftError {
  readonly kind: 'raft-error';
  readonly message: string;
}

export const raftError = (message: string): RaftError => ({kind: 'raft-error', message});

/** What applying an entry gives: a value for the client, or an error. */
export type Outcome =
  {readonly kind: 'done'; readonly value: object | undefined} | {readonly kind: 'failed'; readonly error: object};

export const failedWith = (error: object): Outcome => ({kind: 'failed', error});

/** An entry with its place in the file, and who waits for it. */
interface StoredEntry {
  readonly entry: LogEntry;
  position: number;
  readonly finish: ((outcome: Outcome) => void) | undefined;
}

/** Entries of a leader, and the one before them. */
type Added = Pick<AppendEntries, 'prevIndex' | 'prevTerm' | 'entries'>;

const LOST = failedWith(raftError('command failed to be committed due to node failure'));

/** What a checksum would show: sectors that were not written are zero, which names and JSON never are. Only with the fix of keepsTornEntries. */
export const isWhole = ({command, content}: LogEntry): boolean =>
  !command.includes('\0') && content?.includes(0) !== true;

export class GoraftLog {
  private readonly disk: Disk;
  private readonly path: string;
  private readonly apply: (entry: LogEntry) => Fiber<Outcome>;
  private readonly lock = new Mutex();
  private file: DiskFile | undefined;
  /** Where the next record goes. */
  private endsAt = 0;
  private entries: StoredEntry[] = [];
  commitIndex = 0;
  /** Of the last entry that the log no longer has. */
  startIndex = 0;
  startTerm = 0;

  constructor(disk: Disk, path: string, apply: (entry: LogEntry) => Fiber<Outcome>) {
    this.disk = disk;
    this.path = path;
    this.apply = apply;
  }

  get lastIndex(): number {
    return this.entries.at(-1)?.entry.index ?? this.startIndex;
  }

  get lastTerm(): number {
    return this.entries.at(-1)?.entry.term ?? this.startTerm;
  }

  get isEmpty(): boolean {
    return this.entries.length === 0 && this.startIndex === 0;
  }

  /** Where the entries are in the file. */
  get positions(): readonly number[] {
    return this.entries.map(({position}) => position);
  }

  entryAt(index: number): LogEntry | undefined {
    return this.entries[index - this.startIndex - 1]?.entry;
  }

  /** Only raises it: what the file `conf` or a snapshot says. */
  raiseCommitIndex(index: number): void {
    this.commitIndex = Math.max(this.commitIndex, index);
  }

  /** Reads the file, and applies what is known to be committed. goraft: Log.open. */
  *open(keepsTornEntries: boolean): Fiber<void> {
    if ((yield* this.disk.stat(this.path)) === undefined) {
      this.file = yield* this.disk.open(this.path, {create: true});
      return;
    }
    const read = decodeRecords(yield* readWholeFile(this.disk, this.path), keepsTornEntries ? undefined : isWhole);
    const file = yield* this.disk.open(this.path);
    this.file = file;
    this.endsAt = read.isBroken ? read.endsAt : file.sizeBytes;
    if (read.isBroken) yield* file.truncate(read.endsAt);
    for (const [at, entry] of read.entries.entries()) {
      if (entry.index <= this.startIndex) continue;
      this.entries.push({entry, position: must(read.positions[at], 'a position for each'), finish: undefined});
      if (entry.index <= this.commitIndex) yield* this.applied(entry);
    }
  }

  close(): void {
    this.file?.close();
    this.file = undefined;
    this.entries = [];
  }

  *sync(): Fiber<void> {
    yield* must(this.file, 'the log is open').sync();
  }

  /** Adds an entry of a leader, without fsync; an error if that is not possible. */
  *append(entry: LogEntry, finish: (outcome: Outcome) => void): Fiber<RaftError | undefined> {
    yield* this.lock.lock();
    try {
      return yield* this.write([{entry, position: 0, finish}]);
    } finally {
      this.lock.unlock();
    }
  }

  /** Adds the entries of a leader to the log of a follower, and stores them. */
  *appendAll(entries: readonly LogEntry[]): Fiber<RaftError | undefined> {
    yield* this.lock.lock();
    try {
      const failed = yield* this.write(entries.map((entry) => ({entry, position: 0, finish: undefined})));
      // The process ends if the disk fails here.
      if (failed === undefined) yield* this.sync();
      return failed;
    } finally {
      this.lock.unlock();
    }
  }

  private *write(added: readonly StoredEntry[]): Fiber<RaftError | undefined> {
    const {file} = this;
    if (file === undefined) return raftError('raft.Log: Log is not open');
    for (const one of added) {
      const {index, term} = one.entry;
      if (this.entries.length > 0 && (term < this.lastTerm || (term === this.lastTerm && index <= this.lastIndex)))
        return raftError(`raft.Log: Cannot append entry with earlier ${term < this.lastTerm ? 'term' : 'index'}`);
      const record = encodeRecord(one.entry);
      try {
        yield* file.write(this.endsAt, record);
      } catch (error) {
        if (error instanceof DiskFault) return raftError(error.message);
        throw error;
      }
      one.position = this.endsAt;
      this.endsAt += record.length;
      this.entries.push(one);
    }
    return undefined;
  }

  /** The entries after that one, and its term; undefined: the log no longer has them. goraft: getEntriesAfter. */
  after(index: number, countMax: number): {readonly entries: readonly LogEntry[]; readonly term: number} | undefined {
    const {startIndex, entries, startTerm} = this;
    if (index < startIndex) return undefined;
    panicUnless(index <= startIndex + entries.length, `raft: Index is beyond end of log: ${entries.length} ${index}`);
    // From the start of the log on there is no limit.
    if (index === startIndex) return {entries: entries.map(({entry}) => entry), term: startTerm};
    const from = index - startIndex;
    const chosen = entries.slice(from, from + countMax).map(({entry}) => entry);
    return {entries: chosen, term: must(entries[from - 1], 'an entry').entry.term};
  }

  /** Undefined: the entry cannot be read. The file has no checksums, so a power failure can leave such entries. */
  private *applied(entry: LogEntry): Fiber<Outcome | undefined> {
    try {
      return yield* this.apply(entry);
    } catch (error) {
      if (error instanceof SyntaxError) return undefined;
      throw error;
    }
  }

  /**
   * Applies committed entries up to that one; what they give goes to those who wait. False: one of them cannot be read, and the rest must wait.
   * goraft: setCommitIndex.
   */
  *commit(given: number): Fiber<boolean> {
    yield* this.lock.lock();
    try {
      const index = Math.min(given, this.startIndex + this.entries.length);
      for (let at = this.commitIndex + 1; at <= index; at++) {
        const {entry, finish} = must(this.entries[at - 1 - this.startIndex], 'a committed entry is in the log', {at});
        this.commitIndex = entry.index;
        const outcome = yield* this.applied(entry);
        if (outcome === undefined) return false;
        finish?.(outcome);
      }
      return true;
    } finally {
      this.lock.unlock();
    }
  }

  /** The part of the entries that this log lacks; undefined: it has all of them, and those before. Only with the fix of cutsEqualEntries. */
  newIn({prevIndex, prevTerm, entries}: Added): Added | undefined {
    const has = (index: number, term: number): boolean =>
      index <= this.startIndex || this.entryAt(index)?.term === term;
    if (!has(prevIndex, prevTerm)) return {prevIndex, prevTerm, entries};
    const first = entries.findIndex(({index, term}) => !has(index, term));
    if (first < 0) return undefined;
    const before = entries[first - 1];
    const rest = entries.slice(first);
    return before === undefined
      ? {prevIndex, prevTerm, entries}
      : {prevIndex: before.index, prevTerm: before.term, entries: rest};
  }

  /** Removes everything after that entry, if the log has it with that term; an error if not. goraft: truncate. */
  *truncate(index: number, term: number): Fiber<RaftError | undefined> {
    yield* this.lock.lock();
    try {
      return yield* this.cut(index, term);
    } finally {
      this.lock.unlock();
    }
  }

  private *cut(index: number, term: number): Fiber<RaftError | undefined> {
    const {startIndex, entries, commitIndex} = this;
    if (index < commitIndex) return raftError(`raft.Log: Index is already committed (${commitIndex})`);
    if (index > startIndex + entries.length) return raftError('raft.Log: Entry index does not exist');
    const kept = index - startIndex;
    const last = entries[kept - 1];
    if (last !== undefined && last.entry.term !== term)
      return raftError(`raft.Log: Entry at index does not have matching term (${last.entry.term})`);
    const removed = entries.slice(kept);
    if (removed.length === 0 && kept > 0) return undefined;
    const position = kept === 0 ? 0 : must(removed[0], 'it is cut at an entry').position;
    yield* must(this.file, 'the log is open').truncate(position);
    this.endsAt = position;
    for (const {finish} of removed) finish?.(LOST);
    this.entries = entries.slice(0, kept);
    return undefined;
  }

  /** Removes all entries up to that one, by writing the others to a new file. goraft: compact. */
  *compact(index: number, term: number): Fiber<void> {
    yield* this.lock.lock();
    try {
      if (index === 0) return;
      const kept = index >= this.lastIndex ? [] : this.entries.slice(index - this.startIndex);
      const path = `${this.path}.new`;
      const file = yield* this.disk.open(path, {create: true});
      let endsAt = file.sizeBytes;
      for (const one of kept) {
        // goraft takes the place from the old file.
        one.position = this.endsAt;
        const record = encodeRecord(one.entry);
        yield* file.write(endsAt, record);
        endsAt += record.length;
      }
      yield* file.sync();
      yield* this.disk.rename(path, this.path);
      this.file?.close();
      this.file = file;
      this.endsAt = endsAt;
      this.entries = kept;
      this.startIndex = index;
      this.startTerm = term;
    } finally {
      this.lock.unlock();
    }
  }
}
