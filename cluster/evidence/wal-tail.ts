// cluster/evidence/wal-tail.ts: reads the records of a member's WAL as processes see them, while it grows. Each record
// is read once, so it does not matter that etcd removes old segments.
import {crc32c} from '../../base/crc32c.ts';
import type {ClusterId, MemberId} from '../../base/ids.ts';
import {WireError} from '../../base/wire.ts';
import {decodeEntry, decodeHardState} from '../../server-core/raftpb/codec.ts';
import type {Entry, HardState} from '../../server-core/raftpb/types.ts';
import {decodeMetadata} from '../../server-core/server/raft-start.ts';
import {frameAt} from '../../server-core/wal/decoder.ts';
import {parseWalName} from '../../server-core/wal/names.ts';
import {
  CRC_RECORD,
  decodeWalSnapshot,
  ENTRY_RECORD,
  FRAME_HEAD_SIZE,
  METADATA_RECORD,
  readRecord,
  SNAPSHOT_RECORD,
  STATE_RECORD,
  type WalRecord,
  type WalSnapshot,
} from '../../server-core/wal/record.ts';
import type {SimDisk} from '../../sim/disk.ts';
import type {DiskPlace} from '../../sim/disk-faults.ts';

export type LogRecord =
  | {readonly kind: 'entry'; readonly entry: Entry}
  | {readonly kind: 'state'; readonly state: HardState}
  | {readonly kind: 'snapshot'; readonly snapshot: WalSnapshot};

export class WalTail {
  /** Whose log it is. Undefined: there is none yet. */
  owner: {readonly id: MemberId; readonly clusterId: ClusterId} | undefined;
  private readonly disk: SimDisk;
  private readonly directory: string;
  /** The segment and the offset of the next record. */
  private path: string | undefined;
  private offset = 0;
  private crc = 0;

  constructor(disk: SimDisk, directory: string) {
    this.disk = disk;
    this.directory = directory;
  }

  /** A new segment has another name until its first records are written, and so has the directory of a new WAL. */
  isSegment(path: string): boolean {
    return path.endsWith('.wal') && path.startsWith(`${this.directory}/`);
  }

  /** The records that were not read yet. As for etcd, a torn record is the end. */
  readAll(): LogRecord[] {
    const records: LogRecord[] = [];
    this.passSegments(undefined, records);
    return records;
  }

  /** The records that this write has completed. Undefined: it does not continue what was read, so the log is unknown. */
  readWritten({path, offset, sizeBytes}: DiskPlace): LogRecord[] | undefined {
    const records: LogRecord[] = [];
    if (path !== this.path) this.passSegments(path, records);
    if (path !== this.path || offset < this.offset) return undefined;
    return this.readSegment(path, offset + sizeBytes, records) ? records : undefined;
  }

  /** Reads the segments before `next`, or all of them. */
  private passSegments(next: string | undefined, records: LogRecord[]): void {
    const {path: current} = this;
    for (const path of this.segments()) {
      if (current !== undefined && path < current) continue;
      if (path !== current) [this.path, this.offset] = [path, 0];
      if (path === next) return;
      this.readSegment(path, Number.POSITIVE_INFINITY, records);
    }
  }

  /** Oldest first. A power cut can bring back a removed segment without the one after it; that one is left out. */
  private segments(): string[] {
    const paths = this.disk.paths().filter((path) => this.isSegment(path));
    const sequences = paths.map((path) => parseWalName(path.slice(this.directory.length + 1))?.sequence ?? -1);
    return paths.slice(sequences.findLastIndex((sequence, at) => sequence - 1 !== sequences[at - 1]));
  }

  /** False: something other than records lies before `end`. */
  private readSegment(path: string, end: number, records: LogRecord[]): boolean {
    while (this.offset + FRAME_HEAD_SIZE <= end) {
      const head = this.disk.peek(path, this.offset, FRAME_HEAD_SIZE);
      const frame = head?.length === FRAME_HEAD_SIZE ? frameAt(head, 0) : undefined;
      if (frame === undefined) return false;
      const start = this.offset + FRAME_HEAD_SIZE;
      const next = start + frame.record + frame.padding;
      if (next > end) return true;
      const bytes = this.disk.peek(path, start, frame.record);
      try {
        if (bytes?.length !== frame.record || !this.take(readRecord(bytes), records)) return false;
      } catch (error) {
        if (error instanceof WireError) return false;
        throw error;
      }
      this.offset = next;
    }
    return true;
  }

  /** False: the checksum differs. */
  private take({type, crc, data}: WalRecord, records: LogRecord[]): boolean {
    if (type !== CRC_RECORD && crc32c(this.crc, data) !== crc) return false;
    if (type === ENTRY_RECORD) records.push({kind: 'entry', entry: decodeEntry(data)});
    else if (type === STATE_RECORD) records.push({kind: 'state', state: decodeHardState(data)});
    else if (type === SNAPSHOT_RECORD) records.push({kind: 'snapshot', snapshot: decodeWalSnapshot(data)});
    else if (type === METADATA_RECORD) this.owner = decodeMetadata(data);
    else if (type !== CRC_RECORD) return false;
    this.crc = crc;
    return true;
  }
}
