// sim/linux/calls/calls-descriptors.ts: system calls on descriptors in general, and on open files.

import type {Fiber} from '../../../base/env/fiber.ts';
import {Descriptor, Output, type ReadResult} from '../descriptors/descriptor.ts';
import {GivenFile, O, OnDisk, OpenDirectory, OpenFile, Seekable} from '../descriptors/files.ts';
import {setMode} from '../descriptors/inodes.ts';
import {Socket} from '../descriptors/socket.ts';
import {UnixSocket} from '../descriptors/unix-socket.ts';
import {requireRoomToMap} from '../tracing/host-limits.ts';
import {MAPPING_SLOT_BYTES, SHARED_FD} from '../tracing/layout.ts';
import {freeAddress} from '../tracing/page-size.ts';
import {type Arguments, NATIVE, type Thread} from '../tracing/thread.ts';
import {TRANSFER_BYTES_MAX} from '../tracing/tracee.ts';
import {E, getWord} from './abi.ts';
import {give, type Handlers, on, onDisk, take, unknownOption, unsupported} from './call-support.ts';
import {LOCK_COMMANDS, lockRange} from './calls-locks.ts';

const FCNTL = {GETFD: 1, SETFD: 2, GETFL: 3, SETFL: 4} as const;
/** O_APPEND, O_NONBLOCK, and hints. F_SETFL ignores the other flags. */
const CHANGEABLE_FLAGS = 0x400 | 0x800 | 0x2000 | O.DIRECT | 0x40000;
/** TCGETS and TIOCGWINSZ, with which programs ask whether they write to a terminal. */
const TERMINAL_REQUESTS: readonly number[] = [0x5401, 0x5413];
const SEEK_FOR_HOLES: readonly number[] = [3, 4];
const PROT_WRITE = 2;
const MAP = {SHARED: 1, FIXED: 0x10, ANONYMOUS: 0x20, POPULATE: 0x8000} as const;
const FALLOC = {KEEP_SIZE: 1, PUNCH_HOLE: 2} as const;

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

function* writeSlowly(to: Socket | UnixSocket, thread: Thread, bytes: Uint8Array, us: number): Fiber<number> {
  yield* thread.process.monitor.during(thread.block(us));
  return to.write(bytes);
}

function write(to: Descriptor, thread: Thread, bytes: Uint8Array): number | Fiber<number> {
  const {socketWriteUs = 0} = thread.process.spec;
  if (socketWriteUs > 0 && (to instanceof Socket || to instanceof UnixSocket))
    return writeSlowly(to, thread, bytes, socketWriteUs);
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

function fcntl(target: Descriptor, thread: Thread, [, given, argument]: Readonly<Arguments>): number | Fiber<number> {
  const command = given | 0;
  switch (command) {
    case FCNTL.GETFL:
      return target.flags;
    case FCNTL.SETFL:
      target.flags = (target.flags & ~CHANGEABLE_FLAGS) | (argument & CHANGEABLE_FLAGS);
      return 0;
    case FCNTL.GETFD:
    case FCNTL.SETFD:
      return 0;
    default:
      return Object.values<number>(LOCK_COMMANDS).includes(command)
        ? lockRange(target, thread, command, argument)
        : unsupported(thread, `fcntl command ${command}`);
  }
}

const sync = on(Seekable, (target, thread) => {
  const {env, spec} = thread.process;
  const path = target instanceof OpenDirectory ? target.currentPath : undefined;
  if (path !== undefined) return onDisk(thread, succeed(env.disk.syncDirectory(path)));
  return target instanceof OpenFile && spec.ignoresSyncs !== true ? onDisk(thread, succeed(target.file.sync())) : 0;
});

function* punchHole({file}: OpenFile, offset: number, length: number): Fiber<number> {
  const end = Math.min(file.sizeBytes, offset + length);
  for (let at = offset; at < end; at += TRANSFER_BYTES_MAX)
    yield* file.write(at, new Uint8Array(Math.min(TRANSFER_BYTES_MAX, end - at)));
  return 0;
}

const allocate = on(OpenFile, (target, thread, [, given, offset, length]) => {
  const {file} = target;
  const mode = given | 0;
  if (length <= 0 || offset < 0) return E.INVAL;
  if (!target.canWrite) return E.BADF;
  target.modified();
  if (mode === (FALLOC.PUNCH_HOLE | FALLOC.KEEP_SIZE)) return onDisk(thread, punchHole(target, offset, length));
  if (mode > FALLOC.KEEP_SIZE) return unsupported(thread, `fallocate mode ${mode}`);
  const end = mode === FALLOC.KEEP_SIZE ? Math.min(file.sizeBytes, offset + length) : offset + length;
  return onDisk(thread, succeed(file.preallocate(end)));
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

/** Such a call stops only if page-size.ts must choose the address. */
function mapAnonymous(thread: Thread, [, length, ...rest]: Readonly<Arguments>): number {
  thread.setArguments([freeAddress(thread.process.tracee, length), length, ...rest]);
  return NATIVE;
}

export const DESCRIPTOR_CALLS: Handlers = {
  read: on(Descriptor, (from, thread, [, into, wanted]) => read(from, thread, into, wanted)),
  write: on(Descriptor, (to, thread, [, from, length]) => write(to, thread, bytesFor(to, thread, from, length))),
  writev: on(Descriptor, (to, thread, [, vector, count]) => write(to, thread, gather(to, thread, vector, count | 0))),
  pread64: on(Seekable, (from, thread, [, into, wanted, offset]) => {
    const length = Math.min(wanted, TRANSFER_BYTES_MAX);
    if (offset < 0) return E.INVAL;
    if (from instanceof GivenFile) return give(thread, into, from.readAt(offset, length));
    if (!(from instanceof OpenFile)) return E.ISDIR;
    return from.canRead ? onDisk(thread, giveLater(thread, into, from.file.read(offset, length))) : E.BADF;
  }),
  pwrite64: on(OpenFile, (to, thread, [, from, length, offset]) =>
    offset < 0 ? E.INVAL : onDisk(thread, to.writeAt(offset, take(thread, from, length))),
  ),
  close: on(Descriptor, (descriptor, {process}, [fd]) => {
    const fails = descriptor instanceof OpenFile && process.machine.disk.closeFails(descriptor.file);
    descriptor.close();
    process.descriptors[fd | 0] = undefined;
    if (fails) process.spec.diskFailed?.('EIO');
    return fails ? E.IO : 0;
  }),
  lseek: on(Descriptor, (target, thread, [, offset, whence]) => {
    if (!(target instanceof Seekable)) return thread.process.spec.isFullMachine === true ? E.SPIPE : E.INVAL;
    if (SEEK_FOR_HOLES.includes(whence | 0)) return unsupported(thread, 'seeking holes');
    const position = offset + ([0, target.position, target.sizeBytes][whence | 0] ?? Number.NaN);
    if (!(position >= 0)) return E.INVAL;
    target.position = position;
    return position;
  }),
  fcntl: on(Descriptor, fcntl),
  ftruncate: on(OpenFile, (target, thread, [, size]) => {
    if (size < 0 || !target.canWrite) return E.INVAL;
    target.modified();
    return onDisk(thread, succeed(target.file.truncate(size)));
  }),
  fallocate: allocate,
  fsync: sync,
  fdatasync: sync,
  mmap: (thread, args) => ((args[3] & MAP.ANONYMOUS) === 0 ? mapFile : mapAnonymous)(thread, args),
  munmap: ({process}, [address]) => {
    process.memory.unmap(address);
    return NATIVE;
  },
  ioctl: (thread, [, request]) =>
    TERMINAL_REQUESTS.includes(request | 0)
      ? E.NOTTY
      : unknownOption(thread, `ioctl request 0x${(request >>> 0).toString(16)}`, E.NOTTY),
  fchmod: on(Descriptor, (target, {process}, [, mode]) => {
    if (target instanceof OnDisk) setMode(process.machine, target.node, mode);
    return 0;
  }),
  // After these errors, Go copies with read and write.
  sendfile: () => E.NOSYS,
  splice: () => E.INVAL,
  copy_file_range: () => E.NOSYS,
};
