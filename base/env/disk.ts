// base/env/disk.ts: the disk interface of a server, and what it guarantees.
// Durability: a write is readable immediately and survives a killed process. It survives a power cut only after sync()
// of the file has returned. A new name, a rename and a removal survive a power cut only after syncDirectory() of the
// parent has returned. After a failed sync() it is open which of the earlier writes are durable, and later syncs do not
// repair this.
import type {Fiber} from './fiber.ts';
import type {FileImage} from './file-image.ts';

export type DiskFaultCode =
  'EIO' | 'ENOSPC' | 'ENOENT' | 'EEXIST' | 'EBADF' | 'ENOTDIR' | 'EISDIR' | 'ENOTEMPTY' | 'EWOULDBLOCK';

/**
 * The disk returns an error, because of an injected fault or because the name does not exist. The caller handles it.
 */
export class DiskFault extends Error {
  override readonly name = 'DiskFault';
  readonly code: DiskFaultCode;
  readonly path: string;
  constructor(code: DiskFaultCode, path: string, operation: string) {
    super(`${operation} ${path}: ${code}`);
    this.code = code;
    this.path = path;
  }
}

/** An open file. Every call may take (virtual) time and may throw DiskFault; offsets and sizes are in bytes. */
export interface DiskFile {
  readonly path: string;
  /** The size as this process sees it, written or preallocated. */
  readonly sizeBytes: number;
  /** A copy of up to `length` bytes from `offset`; shorter at the end of the file. `into`: a buffer of that length that the result may be a view of. */
  read(offset: number, length: number, into?: Uint8Array): Fiber<Uint8Array>;
  /** Up to `length` bytes from the beginning, as they are now. mmap(2), but later writes do not change it. */
  map(length: number): Fiber<FileImage>;
  /** All of the bytes, or a fault that leaves a prefix of them written. The caller may reuse its buffer afterwards. */
  write(offset: number, bytes: Uint8Array): Fiber<void>;
  /** A new file gets this content, which is durable and is read when it is needed. For files that are too large for the memory. */
  fill(image: FileImage): Fiber<void>;
  /** fsync (fdatasync is the same here: sizes are always kept). */
  sync(): Fiber<void>;
  truncate(sizeBytes: number): Fiber<void>;
  /** Reserves room and extends the file with zeros up to that size. fallocate(2). */
  preallocate(sizeBytes: number): Fiber<void>;
  /**
   * Takes the exclusive advisory lock of the file (flock); false if another open file holds it. Closing the file or
   * ending the process releases it.
   */
  tryLock(): boolean;
  close(): void;
}

export interface OpenOptions {
  /** Create it if it does not exist. */
  readonly create?: boolean;
  /** With create: fault EEXIST if it exists. */
  readonly exclusive?: boolean;
  /** Truncate it to zero bytes. */
  readonly truncate?: boolean;
}

export interface FileStat {
  readonly kind: 'file' | 'directory';
  readonly sizeBytes: number;
  /** Of a directory, as for chmod(2). Absent: 0o700. */
  readonly permissions?: number;
}

/** Paths are absolute, with '/' and without '..'; the root directory exists. */
export interface Disk {
  open(path: string, options?: OpenOptions): Fiber<DiskFile>;
  /** Creates the directory and its parents; no error if it exists. */
  makeDirectory(path: string): Fiber<void>;
  /** The names in a directory, sorted by code unit. */
  list(path: string): Fiber<readonly string[]>;
  stat(path: string): Fiber<FileStat | undefined>;
  /** Atomic for readers: the target is replaced. */
  rename(from: string, to: string): Fiber<void>;
  /** Removes a file, or a directory with its contents. No error if it does not exist. */
  remove(path: string): Fiber<void>;
  syncDirectory(path: string): Fiber<void>;
}

/** The whole content of a file. */
export function* readWholeFile(disk: Disk, path: string): Fiber<Uint8Array> {
  const file = yield* disk.open(path);
  try {
    return yield* file.read(0, file.sizeBytes);
  } finally {
    file.close();
  }
}
