// server-core/wal/page-writer.ts: gathers records and writes them in whole pages, so that a torn write tears at sectors.
// etcd: wal/encoder.go and pkg/ioutil/pagewriter.go. What is buffered is in no file: a killed process loses it.
import {crc32c, crc32cOfShared} from '../../base/crc32c.ts';
import type {DiskFile} from '../../base/env/disk.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {FRAME_HEAD_SIZE, NO_DATA, paddingOf, recordSize, writeFrameHead, writeRecordHead} from './record.ts';

const PAGE_SIZE = 4096;
/** Above this size the complete pages are written without a sync. */
const WATERMARK = 128 * 1024;

export class PageWriter {
  private readonly file: DiskFile;
  private buffer = new Uint8Array(PAGE_SIZE);
  private bufferedSize = 0;
  private fileOffset: number;
  private crc: number;
  private readonly isAligned: boolean;

  /** Continues at this offset of the file, with the checksum of everything before. `isAligned`: each record ends at a multiple of 8 bytes. */
  constructor(file: DiskFile, fileOffset: number, crc: number, isAligned = true) {
    this.isAligned = isAligned;
    this.file = file;
    this.fileOffset = fileOffset;
    this.crc = crc;
  }

  /** Where the file is written to; what is buffered is not counted. */
  get writtenOffset(): number {
    return this.fileOffset;
  }

  get lastCrc(): number {
    return this.crc;
  }

  /** Adds a record whose checksum covers its data; writes only if the buffer is full. */
  *append(type: number, data: Uint8Array): Fiber<void> {
    this.add(type, data);
    if (this.isFull) yield* this.flushPages();
  }

  /** As append(), but the caller flushes the pages if it is full. The data continues with `shared`, which never changes. */
  add(type: number, data: Uint8Array, shared = NO_DATA): void {
    this.crc = crc32cOfShared(crc32c(this.crc, data), shared);
    const dataSize = data.length + shared.length;
    const size = recordSize(type, this.crc, dataSize);
    const padding = this.isAligned ? paddingOf(size) : 0;
    const total = FRAME_HEAD_SIZE + size + padding;
    this.reserve(total);
    const {buffer, bufferedSize: start} = this;
    writeFrameHead(buffer, start, size, padding);
    const dataAt = writeRecordHead(buffer, start + FRAME_HEAD_SIZE, type, this.crc, dataSize);
    buffer.set(data, dataAt);
    if (shared.length > 0) buffer.set(shared, dataAt + data.length);
    for (let at = dataAt + dataSize; at < start + total; at++) buffer[at] = 0;
    this.bufferedSize += total;
  }

  get isFull(): boolean {
    return this.bufferedSize > WATERMARK;
  }

  /** Writes all that is buffered. */
  flush(): Fiber<void> {
    return this.write(this.bufferedSize);
  }

  /** Forgets what is buffered; for a deliberate defect. */
  discard(): void {
    this.bufferedSize = 0;
  }

  /** Writes the complete pages. */
  flushPages(): Fiber<void> {
    const slack = (this.fileOffset + this.bufferedSize) % PAGE_SIZE;
    return this.write(this.bufferedSize - slack);
  }

  private *write(size: number): Fiber<void> {
    if (size <= 0) return;
    yield* this.file.write(this.fileOffset, this.buffer.subarray(0, size));
    this.fileOffset += size;
    if (size < this.bufferedSize) this.buffer.copyWithin(0, size, this.bufferedSize);
    this.bufferedSize -= size;
  }

  private reserve(count: number): void {
    if (this.bufferedSize + count <= this.buffer.length) return;
    const grown = new Uint8Array(Math.max(this.buffer.length * 2, this.bufferedSize + count));
    grown.set(this.buffer.subarray(0, this.bufferedSize));
    this.buffer = grown;
  }
}
