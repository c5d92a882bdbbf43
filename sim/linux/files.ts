// sim/linux/files.ts: open files and directories of the virtual disk, and the read-only files that a process is given.
import type {DiskFile} from '../../env/disk.ts';
import type {Fiber} from '../../env/fiber.ts';
import {Descriptor, type ReadResult} from './descriptor.ts';
import {E} from './x86-64/abi.ts';

// biome-ignore format: a table
export const O = {ACCESS: 3, RDONLY: 0, WRONLY: 1, CREAT: 0x40, EXCL: 0x80, TRUNC: 0x200, APPEND: 0x400, DIRECTORY: 0x10000} as const;

/** Something with a path and a position. */
export abstract class Seekable extends Descriptor {
  readonly path: string;
  position = 0;
  abstract readonly sizeBytes: number;

  constructor(path: string, flags: number) {
    super();
    this.path = path;
    this.flags = flags;
  }
}

export class OpenFile extends Seekable {
  readonly file: DiskFile;

  constructor(file: DiskFile, flags: number) {
    super(file.path, flags);
    this.file = file;
  }

  get sizeBytes(): number {
    return this.file.sizeBytes;
  }

  override *read(bytesMax: number): Fiber<ReadResult> {
    if ((this.flags & O.ACCESS) === O.WRONLY) return E.BADF;
    const bytes = yield* this.file.read(this.position, bytesMax);
    this.position += bytes.length;
    return bytes;
  }

  override *write(bytes: Uint8Array): Fiber<number> {
    if ((this.flags & O.APPEND) !== 0) this.position = this.sizeBytes;
    const count = yield* this.writeAt(this.position, bytes);
    this.position += Math.max(0, count);
    return count;
  }

  *writeAt(offset: number, bytes: Uint8Array): Fiber<number> {
    if ((this.flags & O.ACCESS) === O.RDONLY) return E.BADF;
    yield* this.file.write(offset, bytes);
    return bytes.length;
  }

  override close(): void {
    this.file.close();
  }
}

export class OpenDirectory extends Seekable {
  readonly sizeBytes = 0;
  /** The names as they were when the listing began. */
  names: readonly string[] = [];

  override read(): ReadResult {
    return E.ISDIR;
  }
}

/** A file of the machine's configuration, such as a certificate. No fault of the disk affects it. */
export class GivenFile extends Seekable {
  private readonly bytes: Uint8Array;

  constructor(path: string, bytes: Uint8Array) {
    super(path, O.RDONLY);
    this.bytes = bytes;
  }

  get sizeBytes(): number {
    return this.bytes.length;
  }

  override read(bytesMax: number): ReadResult {
    const bytes = this.bytes.subarray(this.position, this.position + bytesMax);
    this.position += bytes.length;
    return bytes;
  }

  override write(): number {
    return E.BADF;
  }
}
