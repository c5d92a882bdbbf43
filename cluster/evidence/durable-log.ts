// cluster/evidence/durable-log.ts: reads from a member's WAL, while it grows, what a power failure would leave of it. Each record is read once.
import {NO_MEMBER} from '../../base/ids.ts';
import {WireError, WireReader} from '../../base/wire.ts';
import type {DurableRaft} from '../../checkers/raft/durable-promises.ts';
import {decodeHardState, readEntry} from '../../server-core/raftpb/codec.ts';
import type {HardState} from '../../server-core/raftpb/types.ts';
import {frameAt} from '../../server-core/wal/decoder.ts';
import {parseWalName} from '../../server-core/wal/names.ts';
import {
  decodeWalSnapshot,
  ENTRY_RECORD,
  FRAME_HEAD_SIZE,
  readRecord,
  SNAPSHOT_RECORD,
  STATE_RECORD,
} from '../../server-core/wal/record.ts';
import type {SimDisk} from '../../sim/disk.ts';

/** Most reads find one entry and one state. */
const READ_SIZE = 1_024;
/** Nothing of a record is kept, so all reads share it. */
const BUFFER = new Uint8Array(READ_SIZE);

/** A segment, and where its next record begins. */
interface Place {
  readonly path: string;
  readonly sequence: number;
  readonly firstIndex: number;
  offset: number;
  hasEntry?: boolean;
}

/** With --unsafe-no-fsync, members promise what is not durable. The flag may be limited to a minor. */
export const promisesDurability = (flags: Readonly<Record<string, string>>): boolean =>
  !Object.keys(flags).some((flag) => flag.endsWith('unsafe-no-fsync'));

export class DurableLog {
  private readonly disk: SimDisk;
  private readonly directory: string;
  private hardState: HardState;
  private lastIndex: number;
  private readonly startIndex: number;
  /** The index of a received snapshot. Without a commit index that covers it, a member does not use it. etcd: ValidSnapshotEntries. */
  private snapshotIndex = 0;
  private place: Place | undefined;
  /** An entry is missing: what follows cannot be read either. */
  private isBroken = false;

  /** `start`: what the member has read when it started, which is treated as durable. */
  constructor(disk: SimDisk, directory: string, {lastIndex, ...hardState}: HardState & {readonly lastIndex: number}) {
    this.disk = disk;
    this.directory = directory;
    this.hardState = hardState;
    this.lastIndex = lastIndex;
    this.startIndex = lastIndex;
    this.place = this.segments().at(-1);
  }

  read(): DurableRaft {
    this.place ??= this.segments()[0];
    while (this.place !== undefined && !this.isBroken) {
      this.readSegment(this.place);
      // A new segment can still have records of a cut that a crash interrupted; its first entry overwrites them. etcd: filePipeline.alloc.
      if (this.place.hasEntry !== true) this.place.offset = 0;
      const next = this.after(this.place);
      if (next === undefined) break;
      this.place = next;
    }
    const {term, vote, commit} = this.hardState;
    const isUsed = this.snapshotIndex <= commit;
    return {term, vote, lastIndex: isUsed ? Math.max(this.lastIndex, this.snapshotIndex) : this.lastIndex};
  }

  private segments(): Place[] {
    return this.disk.durableNames(this.directory).flatMap((name) => {
      const parsed = parseWalName(name);
      return parsed === undefined
        ? []
        : [{path: `${this.directory}/${name}`, sequence: parsed.sequence, firstIndex: parsed.index, offset: 0}];
    });
  }

  private after({path, sequence}: Place): Place | undefined {
    // Mostly it is the newest one. Names sort by sequence.
    const newest = this.disk.durableNames(this.directory).findLast((name) => name.endsWith('.wal'));
    if (path === `${this.directory}/${newest}`) return undefined;
    const segments = this.segments();
    const next = segments.find((segment) => segment.sequence > sequence);
    if (next === undefined || segments.some((segment) => segment.sequence === sequence))
      return next?.sequence === sequence + 1 ? next : undefined;
    // The member has removed segments that were not read here. Their entries are in a snapshot. etcd: purgeFile, --max-wals.
    this.lastIndex = Math.max(this.lastIndex, next.firstIndex - 1);
    return next;
  }

  private readSegment(place: Place): void {
    let size = READ_SIZE;
    for (;;) {
      const bytes = this.disk.durable(place.path, place.offset, size, size === READ_SIZE ? BUFFER : undefined);
      let at = 0;
      let missing = FRAME_HEAD_SIZE;
      while (at + FRAME_HEAD_SIZE <= bytes.length) {
        const frame = frameAt(bytes, at);
        if (frame === undefined) {
          place.offset += at;
          return;
        }
        const end = at + FRAME_HEAD_SIZE + frame.record + frame.padding;
        missing = end - at;
        if (end > bytes.length) break;
        if (!this.take(bytes, at + FRAME_HEAD_SIZE, at + FRAME_HEAD_SIZE + frame.record)) {
          place.offset += at;
          return;
        }
        at = end;
        missing = FRAME_HEAD_SIZE;
      }
      place.offset += at;
      // The end of the file, or a record of which only a part is durable.
      if (bytes.length < size) return;
      size = Math.max(READ_SIZE, missing);
    }
  }

  /** False: it is not durable as a whole. */
  private take(bytes: Uint8Array, start: number, end: number): boolean {
    try {
      const {type, data} = readRecord(bytes, start, end);
      if (type === ENTRY_RECORD) this.takeEntry(readEntry(new WireReader(data), false).index);
      else if (type === STATE_RECORD) this.takeState(decodeHardState(data));
      else if (type === SNAPSHOT_RECORD)
        this.snapshotIndex = Math.max(this.snapshotIndex, decodeWalSnapshot(data).index);
      return true;
    } catch (error) {
      if (error instanceof WireError) return false;
      throw error;
    }
  }

  /** The newest segment begins with states from before the start. */
  private takeState(state: HardState): void {
    const {term, vote, commit} = this.hardState;
    if (state.term < term) return;
    const isVoteKept = state.term === term && state.vote === NO_MEMBER;
    this.hardState = {...state, vote: isVoteKept ? vote : state.vote, commit: Math.max(commit, state.commit)};
  }

  private takeEntry(index: number): void {
    if (this.place !== undefined) this.place.hasEntry = true;
    if (index <= this.startIndex) return;
    if (index > Math.max(this.lastIndex, this.snapshotIndex) + 1) this.isBroken = true;
    else this.lastIndex = index;
  }
}
