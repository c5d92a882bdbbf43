// sim/linux/descriptors/files.ts: open files and directories of the virtual disk, and the read-only files that a process is given.

import type {DiskFile} from '../../../base/env/disk.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {DiskNode} from '../../disk-names.ts';
import type {Machine} from '../../machine.ts';
import {E} from '../calls/abi.ts';
import {HOST} from '../processors/processors.ts';
import {Descriptor, type ReadResult} from './descriptor.ts';
import type {FileLocks} from './file-locks.ts';
import {type Inode, inodeOf} from './inodes.ts';

// biome-ignore format: a table
export const O = {ACCESS: 3, RDONLY: 0, WRONLY: 1, CREAT: 0x40, EXCL: 0x80, TRUNC: 0x200, APPEND: 0x400, DSYNC: 0x1000, PATH: 0x200000, TMPFILE: 0x400000, ...HOST.abi.openFlags} as const;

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

/** What the open files of one process share. */
export interface FilePlace {
  readonly machine: Machine;
  readonly locks: FileLocks;
  /** See LinuxSpec. */
  readonly spec: {readonly ignoresSyncs?: boolean};
}

/** A file or a directory of the virtual disk. It stays the same one if it is renamed or removed. */
export abstract class OnDisk extends Seekable {
  readonly node: DiskNode;
  protected readonly place: FilePlace;

  constructor(place: FilePlace, node: DiskNode, path: string, flags: number) {
    super(path, flags);
    this.place = place;
    this.node = node;
  }

  override close(): void {
    this.place.locks.closed(this.node, this);
  }
}

export class OpenFile extends OnDisk {
  readonly file: DiskFile;
  private readonly inode: Inode;

  constructor(place: FilePlace, file: DiskFile, flags: number) {
    super(place, place.machine.disk.nodeOf(file), file.path, flags);
    this.file = file;
    this.inode = inodeOf(place.machine, this.node);
  }

  get canRead(): boolean {
    return (this.flags & O.ACCESS) !== O.WRONLY;
  }

  get canWrite(): boolean {
    return (this.flags & O.ACCESS) !== O.RDONLY;
  }

  modified(): void {
    this.inode.modifiedUs = this.place.machine.clock.wallUs();
  }

  get sizeBytes(): number {
    return this.file.sizeBytes;
  }

  override *read(bytesMax: number): Fiber<ReadResult> {
    if (!this.canRead) return E.BADF;
    const bytes = yield* this.file.read(this.position, bytesMax);
    this.position += bytes.length;
    return bytes;
  }

  override *write(bytes: Uint8Array): Fiber<number> {
    if ((this.flags & O.APPEND) !== 0 && this.canWrite && bytes.length > 0) this.position = this.sizeBytes;
    const count = yield* this.writeAt(this.position, bytes);
    this.position += Math.max(0, count);
    return count;
  }

  *writeAt(offset: number, bytes: Uint8Array): Fiber<number> {
    if (!this.canWrite) return E.BADF;
    // Linux appends here too, whatever the offset is.
    yield* this.file.write((this.flags & O.APPEND) === 0 ? offset : this.sizeBytes, bytes);
    this.modified();
    // O_SYNC has this bit too.
    if ((this.flags & O.DSYNC) !== 0 && this.place.spec.ignoresSyncs !== true) yield* this.file.sync();
    return bytes.length;
  }

  override close(): void {
    super.close();
    this.file.close();
  }
}

export class OpenDirectory extends OnDisk {
  readonly sizeBytes = 0;
  /** The names as they were when the listing began. */
  names: readonly string[] = [];

  override read(): ReadResult {
    return E.ISDIR;
  }

  override write(): number {
    return E.BADF;
  }

  /** Undefined: it was removed. */
  get currentPath(): string | undefined {
    return this.place.machine.disk.pathOf(this.node);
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
    const bytes = this.readAt(this.position, bytesMax);
    this.position += bytes.length;
    return bytes;
  }

  readAt(offset: number, bytesMax: number): Uint8Array {
    return this.bytes.subarray(offset, offset + bytesMax);
  }

  override write(): number {
    return E.BADF;
  }
}
