// sim/linux/calls-descriptors.ts: system calls on descriptors in general, and on open files.

import {type Fiber, sleepUs} from '../../env/fiber.ts';
import {give, type Handlers, on, onDisk, take, unsupported} from './call-support.ts';
import {Descriptor, Output, type ReadResult} from './descriptor.ts';
import {OpenDirectory, OpenFile, Seekable} from './files.ts';
import {requireRoomToMap} from './host-limits.ts';
import {MAPPING_SLOT_BYTES, SHARED_FD} from './layout.ts';
import {type Arguments, NATIVE, type Thread} from './thread.ts';
import {TRANSFER_BYTES_MAX} from './tracee.ts';
import {E, getWord} from './x86-64/abi.ts';

// biome-ignore format: a table
const FCNTL = {GETFD: 1, SETFD: 2, GETFL: 3, SETFL: 4, SETLK: 6, SETLKW: 7, OFD_GETLK: 36, OFD_SETLK: 37, OFD_SETLKW: 38};
const F_UNLCK = 2;
const FLOCK = {NON_BLOCKING: 4, UNLOCK: 8} as const;
const LOCK_RETRY_US = 10_000;
const PROT_WRITE = 2;
const MAP = {SHARED: 1, FIXED: 0x10, POPULATE: 0x8000} as const;
const FALLOC_KEEP_SIZE = 1;

/** Runs a fiber of the disk, and has the result 0. */
function* succeed(operation: Fiber<void>): Fiber<number> {
  yield* operation;
  return 0;
}

function* giveLater(thread: Thread, into: number, read: Fiber<ReadResult>): Fiber<number> {
  return give(thread, into, yield* read);
}

function read(from: Descriptor, thread: Thread, into: number, wanted: number): number | Fiber<number> {
  const result = from.read(Math.min(wanted, TRANSFER_BYTES_MAX));
  if (typeof result === 'number' || result instanceof Uint8Array) return give(thread, into, result);
  return onDisk(thread, giveLater(thread, into, result));
}

/** Output goes into the digest as text, without the random addresses that it may contain. */
const bytesFor = (to: Descriptor, thread: Thread, address: number, length: number): Uint8Array =>
  to instanceof Output
    ? Buffer.from(thread.process.tracee.peek(address, Math.min(length, TRANSFER_BYTES_MAX)))
    : take(thread, address, length);

function write(to: Descriptor, thread: Thread, bytes: Uint8Array): number | Fiber<number> {
  const result = to.write(bytes);
  return typeof result === 'number' ? result : onDisk(thread, result);
}

function gather(to: Descriptor, thread: Thread, vectorAddress: number, count: number): Uint8Array {
  const vector = thread.process.tracee.peekInts(vectorAddress, count * 16).slice(0, count * 4);
  const parts: Uint8Array[] = [];
  for (let at = 0; at < count * 16; at += 16) {
    const length = getWord(vector, at + 8);
    parts.push(bytesFor(to, thread, getWord(vector, at), length));
    if (length > TRANSFER_BYTES_MAX) break;
  }
  return new Uint8Array(Buffer.concat(parts));
}

/** Every lock is exclusive, covers the whole file, and lasts until the file is closed. etcd needs no more. */
function* lock({file}: OpenFile, {process}: Thread, waits: boolean): Fiber<number> {
  while (!file.tryLock()) {
    if (!waits) return E.AGAIN;
    yield* sleepUs(process.machine.clock, LOCK_RETRY_US);
  }
  return 0;
}

function fcntl(target: Descriptor, thread: Thread, [, given, argument]: Readonly<Arguments>): number | Fiber<number> {
  const command = given | 0;
  switch (command) {
    case FCNTL.GETFL:
      return target.flags;
    case FCNTL.SETFL:
      target.flags = argument | 0;
      return 0;
    case FCNTL.GETFD:
    case FCNTL.SETFD:
    case FCNTL.OFD_GETLK:
      return 0;
    case FCNTL.SETLK:
    case FCNTL.SETLKW:
    case FCNTL.OFD_SETLK:
    case FCNTL.OFD_SETLKW: {
      if (!(target instanceof OpenFile)) return E.INVAL;
      if (thread.process.tracee.peek(argument, 2).readInt16LE() === F_UNLCK) return 0;
      return onDisk(thread, lock(target, thread, command === FCNTL.SETLKW || command === FCNTL.OFD_SETLKW));
    }
    default:
      return unsupported(thread, `fcntl command ${command}`);
  }
}

const sync = on(Seekable, (target, thread) => {
  const {env, spec} = thread.process;
  if (target instanceof OpenDirectory) return onDisk(thread, succeed(env.disk.syncDirectory(target.path)));
  return target instanceof OpenFile && spec.ignoresSyncs !== true ? onDisk(thread, succeed(target.file.sync())) : 0;
});

/** The process maps a copy of the file, which follows every change of it. */
function mapFile(thread: Thread, [, length, protection, flags, fd, offset]: Readonly<Arguments>): number {
  const {descriptors, memory, machine, tracee} = thread.process;
  const target = descriptors[fd | 0];
  if (!(target instanceof OpenFile)) return E.BADF;
  if ((protection & PROT_WRITE) !== 0 && (flags & MAP.SHARED) !== 0)
    return unsupported(thread, 'a shared mapping of a file that can be written');
  if (offset + length > MAPPING_SLOT_BYTES) return E.NOMEM;
  requireRoomToMap(tracee.pid, length);
  // Go 1.26 puts its heap at a random address, and MAP_FIXED would replace it.
  const used = tracee.mappings();
  const isTaken = (address: number): boolean => used.some(({start, end}) => start < address + length && address < end);
  const place = memory.map((mirror) => machine.disk.mirror(target.file, mirror), isTaken);
  if (place === undefined) return E.NOMEM;
  // MAP_POPULATE would fill all of the 10 GB that etcd maps.
  const ownFlags = (flags & ~MAP.POPULATE) | MAP.FIXED;
  thread.setArguments([place.address, length, protection, ownFlags, SHARED_FD, place.fileOffset + offset]);
  return NATIVE;
}

export const DESCRIPTOR_CALLS: Handlers = {
  read: on(Descriptor, (from, thread, [, into, wanted]) => read(from, thread, into, wanted)),
  write: on(Descriptor, (to, thread, [, from, length]) => write(to, thread, bytesFor(to, thread, from, length))),
  writev: on(Descriptor, (to, thread, [, vector, count]) => write(to, thread, gather(to, thread, vector, count | 0))),
  pread64: on(OpenFile, ({file}, thread, [, into, wanted, offset]) =>
    offset < 0
      ? E.INVAL
      : onDisk(thread, giveLater(thread, into, file.read(offset, Math.min(wanted, TRANSFER_BYTES_MAX)))),
  ),
  pwrite64: on(OpenFile, (to, thread, [, from, length, offset]) =>
    offset < 0 ? E.INVAL : onDisk(thread, to.writeAt(offset, take(thread, from, length))),
  ),
  close: on(Descriptor, (descriptor, {process}, [fd]) => {
    descriptor.close();
    process.descriptors[fd | 0] = undefined;
    return 0;
  }),
  lseek: on(Seekable, (target, _, [, offset, whence]) => {
    const position = offset + ([0, target.position, target.sizeBytes][whence | 0] ?? Number.NaN);
    if (!(position >= 0)) return E.INVAL;
    target.position = position;
    return position;
  }),
  fcntl: on(Descriptor, fcntl),
  flock: on(OpenFile, (target, thread, [, operation]) =>
    (operation & FLOCK.UNLOCK) !== 0 ? 0 : onDisk(thread, lock(target, thread, (operation & FLOCK.NON_BLOCKING) === 0)),
  ),
  ftruncate: on(OpenFile, ({file}, thread, [, size]) =>
    size < 0 ? E.INVAL : onDisk(thread, succeed(file.truncate(size))),
  ),
  fallocate: on(OpenFile, ({file}, thread, [, mode, offset, length]) => {
    if (length <= 0 || offset < 0) return E.INVAL;
    const end = (mode | 0) === FALLOC_KEEP_SIZE ? Math.min(file.sizeBytes, offset + length) : offset + length;
    return onDisk(thread, succeed(file.preallocate(end)));
  }),
  fsync: sync,
  fdatasync: sync,
  mmap: mapFile,
  munmap: ({process}, [address]) => {
    process.memory.unmap(address);
    return NATIVE;
  },
  ioctl: () => E.NOTTY,
  // The virtual disk has no modes for files.
  fchmod: () => 0,
  // After these errors, Go copies with read and write.
  sendfile: () => E.NOSYS,
  splice: () => E.INVAL,
  copy_file_range: () => E.NOSYS,
};
