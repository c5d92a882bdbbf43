// sim/linux/calls/calls-paths.ts: system calls that name a file or a directory. Every path is virtual: real files would leak
// inode numbers, times and the order of names into a run.

import {readFileSync} from 'node:fs';
import {posix} from 'node:path';
import {hashText} from '../../../base/digest.ts';
import {DiskFault, type FileStat} from '../../../base/env/disk.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {DiskNode} from '../../disk-names.ts';
import {Descriptor, RandomDevice} from '../descriptors/descriptor.ts';
import {GivenFile, O, OnDisk, OpenDirectory, OpenFile, Seekable} from '../descriptors/files.ts';
import {inodeOf, modeOf, setMode} from '../descriptors/inodes.ts';
import {RESOLVER_FILES} from '../descriptors/name-server.ts';
import {timeZoneFile} from '../descriptors/time-zones.ts';
import {hasRaceDetector} from '../executable/go-build.ts';
import {tableOf} from '../executable/go-table.ts';
import {HOST} from '../processors/processors.ts';
import {PROGRAMS_FOLDER, RUNNING, type Supervision, USER_ID} from '../supervision.ts';
import type {Thread} from '../tracing/thread.ts';
import {E, get64, PAGE_BYTES, set64, words} from './abi.ts';
import {answer, give, type Handlers, on, onDisk, unknownOption, unsupported} from './call-support.ts';

const AT_FDCWD = -100;
const AT_REMOVEDIR = 0x200;
const KIND = {pipe: 0o10000, file: 0o100000, directory: 0o40000, socket: 0o140000} as const;
const OWNER = {READS: 0o400, WRITES: 0o200} as const;
const STAT = {inode: 8, size: 48, blockSize: 56, times: [72, 88, 104], ...HOST.abi.stat} as const;
const DIRENT = {length: 16, name: 19} as const;
/** struct statfs of an ext4 with 64 GiB, half of which are free. */
const FILE_SYSTEM = Buffer.concat(
  [words(0xef53, PAGE_BYTES, 2 ** 24, 2 ** 23, 2 ** 23, 2 ** 22, 2 ** 21, 0, 255, PAGE_BYTES)],
  120,
);
const UTIME = {NOW: 2 ** 30 - 1, OMIT: 2 ** 30 - 2} as const;
/** The operating system's own folders are not on the disk, so that its faults do not affect them. */
export const SYSTEM_PATH = /^\/(?:proc|sys|dev|etc|usr|run)(?:\/|$)/;

export function absolutePath({spec, directory}: Supervision, name: string, base = directory): string {
  const path = posix.resolve(base, name);
  spec.beforePath?.(path, 'name');
  return path;
}

function pathOf({process}: Thread, directoryFd: number, address: number): string {
  const base = process.descriptors[directoryFd | 0];
  const name = process.tracee.peekString(address);
  return absolutePath(process, name, base instanceof OpenDirectory ? (base.currentPath ?? base.path) : undefined);
}

function changeDirectory({process}: Thread, path: string, {kind}: Pick<FileStat, 'kind'>): number {
  if (kind !== 'directory') return E.NOTDIR;
  process.directory = path;
  return 0;
}

function givenFile(thread: Thread, path: string): Uint8Array | undefined {
  const {process} = thread;
  const {files, isFullMachine} = process.spec;
  const text = RESOLVER_FILES[path];
  if (text !== undefined) return files?.get(path) ?? Buffer.from(text);
  const given = files?.get(path);
  if (given !== undefined || isFullMachine !== true) return given;
  // Go's protobuf reads a few bytes of it, in every program.
  if (path !== ownFile(thread)) return timeZoneFile(path);
  return tableOf(process.spec.path)?.file.bytes ?? readFileSync(process.spec.path);
}

/** What /proc/self/exe leads to. */
const ownFile = ({process}: Thread): string => posix.join('/usr/local/bin', posix.basename(process.spec.argv[0] ?? ''));

function* lookUp(thread: Thread, path: string): Fiber<FileStat | undefined> {
  const given = givenFile(thread, path);
  if (given !== undefined) return {kind: 'file', sizeBytes: given.length};
  if (posix.dirname(path) === PROGRAMS_FOLDER) unsupported(thread, RUNNING + posix.basename(path));
  return SYSTEM_PATH.test(path) ? undefined : yield* thread.process.disk.stat(path);
}

/** A call that fails with ENOENT unless the path exists. */
function existing(thread: Thread, path: string, then: (found: FileStat) => number | Fiber<number>): Fiber<number> {
  function* call(): Fiber<number> {
    const found = yield* lookUp(thread, path);
    const result = found === undefined ? E.NOENT : then(found);
    return typeof result === 'number' ? result : yield* result;
  }
  return onDisk(thread, call());
}

/** Of what is on no disk. Those of the disk count from 1. */
const numberOf = (path: string): number => 2 ** 32 + (hashText(path) >>> 0);

/** `node`: undefined if it is on no disk. `found`: undefined for a pipe, a socket or a device. */
function writeStat(thread: Thread, into: number, path: string, found: FileStat | undefined, node?: DiskNode): number {
  const {machine, unixSockets} = thread.process;
  const bytes = Buffer.alloc(STAT.bytes);
  const {number = numberOf(path), modifiedUs = 0} = node === undefined ? {} : inodeOf(machine, node);
  const kind = node !== undefined && unixSockets.has(node) ? 'socket' : (found?.kind ?? 'pipe');
  set64(bytes, STAT.inode, number);
  bytes.writeUInt32LE(node === undefined || machine.disk.pathOf(node) !== undefined ? 1 : 0, STAT.links);
  bytes.writeUInt32LE(KIND[kind] | (node === undefined ? 0o600 : modeOf(machine, node)), STAT.mode);
  for (const at of [STAT.owner, STAT.group]) bytes.writeUInt32LE(USER_ID, at);
  set64(bytes, STAT.size, found?.sizeBytes ?? 0);
  set64(bytes, STAT.blockSize, PAGE_BYTES);
  for (const at of STAT.times)
    bytes.set(words(Math.floor(modifiedUs / 1_000_000), (modifiedUs % 1_000_000) * 1_000), at);
  return answer(thread, into, bytes);
}

const nodeAt = ({process}: Thread, path: string): DiskNode | undefined => process.machine.disk.nodeAt(path);

const statPath = (thread: Thread, path: string, into: number): Fiber<number> =>
  existing(thread, path, (found) => writeStat(thread, into, path, found, nodeAt(thread, path)));

function open(thread: Thread, path: string, flags: number, mode: number): number | Fiber<number> {
  const {process} = thread;
  if ((flags & (O.PATH | O.TMPFILE)) !== 0)
    return unknownOption(thread, 'opening a file with O_PATH or O_TMPFILE', E.INVAL);
  if (path === '/dev/null') return process.install(new Descriptor(), thread);
  if (path === '/dev/urandom')
    return process.install(new RandomDevice((length) => process.randomBytes(length)), thread);
  const given = givenFile(thread, path);
  if (given !== undefined) return process.install(new GivenFile(path, given), thread);
  if (SYSTEM_PATH.test(path)) return (flags & O.CREAT) === 0 ? E.NOENT : E.ACCES;
  return onDisk(thread, openOnDisk(thread, path, flags, mode));
}

function* openOnDisk(thread: Thread, path: string, flags: number, mode: number): Fiber<number> {
  const {process} = thread;
  const has = (flag: number): boolean => (flags & flag) !== 0;
  const before = nodeAt(thread, path);
  const needed = ((flags & O.ACCESS) === O.WRONLY ? 0 : OWNER.READS) | (has(O.ACCESS | O.TRUNC) ? OWNER.WRITES : 0);
  if (before?.kind === 'file' && !has(O.EXCL) && (modeOf(process.machine, before) & needed) !== needed) return E.ACCES;
  try {
    const options = {create: has(O.CREAT), exclusive: has(O.EXCL), truncate: has(O.TRUNC)};
    const file = new OpenFile(process, yield* process.disk.open(path, options), flags);
    if (before === undefined && has(O.CREAT)) setMode(process.machine, file.node, mode & ~process.umask);
    if (has(O.TRUNC)) file.modified();
    if (!has(O.DIRECTORY)) return process.install(file, thread);
    file.close();
    return E.NOTDIR;
  } catch (error) {
    const node = nodeAt(thread, path);
    const isDirectory = error instanceof DiskFault && error.code === 'EISDIR';
    if (!isDirectory || has(O.ACCESS | O.CREAT | O.TRUNC) || node === undefined) throw error;
    return process.install(new OpenDirectory(process, node, path, flags), thread);
  }
}

/** The type of each entry is "unknown", so Go asks for it when it needs it. */
function* listDirectory(directory: OpenDirectory, thread: Thread, into: number, bytesMax: number): Fiber<number> {
  const path = directory.currentPath;
  if (path === undefined) return E.NOENT;
  if (directory.position === 0) thread.process.spec.beforePath?.(path, 'list');
  if (directory.position === 0) directory.names = yield* thread.process.disk.list(path);
  const records: Buffer[] = [];
  let room = bytesMax;
  for (const name of directory.names.slice(directory.position)) {
    const record = Buffer.alloc((DIRENT.name + Buffer.byteLength(name) + 8) & ~7);
    if (record.length > room) break;
    const node = nodeAt(thread, posix.join(path, name));
    set64(record, 0, node === undefined ? numberOf(name) : inodeOf(thread.process.machine, node).number);
    record.writeUInt16LE(record.length, DIRENT.length);
    record.write(name, DIRENT.name);
    records.push(record);
    room -= record.length;
  }
  directory.position += records.length;
  return give(thread, into, Buffer.concat(records));
}

function* makeDirectory(thread: Thread, path: string, mode: number): Fiber<number> {
  if (SYSTEM_PATH.test(path)) return E.ACCES;
  if ((yield* lookUp(thread, path)) !== undefined) return E.EXIST;
  if ((yield* lookUp(thread, posix.dirname(path))) === undefined) return E.NOENT;
  const {disk, machine, umask} = thread.process;
  yield* disk.makeDirectory(path);
  const node = nodeAt(thread, path);
  if (node !== undefined) setMode(machine, node, mode & ~umask);
  return 0;
}

function* remove({process: {disk}}: Thread, path: string, {kind}: FileStat, flags: number): Fiber<number> {
  const isDirectory = kind === 'directory';
  if (isDirectory !== ((flags & AT_REMOVEDIR) !== 0)) return isDirectory ? E.ISDIR : E.NOTDIR;
  if (isDirectory && (yield* disk.list(path)).length > 0) return E.NOTEMPTY;
  yield* disk.remove(path);
  return 0;
}

function* rename(thread: Thread, from: string, to: string): Fiber<number> {
  if (SYSTEM_PATH.test(from) || SYSTEM_PATH.test(to) || from === '/' || to === '/') return E.ACCES;
  const isInside = (inner: string, outer: string): boolean => inner.startsWith(posix.join(outer, '/'));
  if (isInside(to, from) && nodeAt(thread, posix.dirname(to))?.kind === 'directory') return E.INVAL;
  if (isInside(from, to) && nodeAt(thread, from) !== undefined) return E.NOTEMPTY;
  yield* thread.process.disk.rename(from, to);
  return 0;
}

function changeMode(thread: Thread, path: string, mode: number): number {
  const node = nodeAt(thread, path);
  if (node !== undefined) setMode(thread.process.machine, node, mode);
  return 0;
}

/** Only the time of the last change is kept. */
function setTimes(thread: Thread, node: DiskNode | undefined, address: number): number {
  const {machine, tracee} = thread.process;
  const times = address === 0 ? words(0, 0, 0, UTIME.NOW) : Buffer.from(tracee.peek(address, 32));
  const [seconds, ns] = [get64(times, 16), get64(times, 24)];
  if (node !== undefined && ns !== UTIME.OMIT)
    inodeOf(machine, node).modifiedUs =
      ns === UTIME.NOW ? machine.clock.wallUs() : Math.max(0, seconds * 1_000_000 + Math.floor(ns / 1_000));
  return 0;
}

/** Nothing is a link, but programs find their own file through one. */
function readLink(thread: Thread, path: string, into: number, bytesMax: number): number | Fiber<number> {
  const {spec} = thread.process;
  // Without this link, the race detector prints warnings.
  if (path !== '/proc/self/exe' || !(spec.isFullMachine === true || hasRaceDetector(spec.path)))
    return existing(thread, path, () => E.INVAL);
  return give(thread, into, Buffer.from(ownFile(thread)).subarray(0, bytesMax));
}

export const PATH_CALLS: Handlers = {
  open: (thread, [path, flags, mode]) => open(thread, pathOf(thread, AT_FDCWD, path), flags | 0, mode),
  openat: (thread, [base, path, flags, mode]) => open(thread, pathOf(thread, base, path), flags | 0, mode),
  stat: (thread, [path, into]) => statPath(thread, pathOf(thread, AT_FDCWD, path), into),
  lstat: (thread, [path, into]) => statPath(thread, pathOf(thread, AT_FDCWD, path), into),
  newfstatat: (thread, [base, path, into]) => statPath(thread, pathOf(thread, base, path), into),
  fstat: on(Descriptor, (target, thread, [, into]) => {
    if (!(target instanceof Seekable)) return writeStat(thread, into, '', undefined);
    const kind = target instanceof OpenDirectory ? 'directory' : 'file';
    return writeStat(
      thread,
      into,
      target.path,
      {kind, sizeBytes: target.sizeBytes},
      target instanceof OnDisk ? target.node : undefined,
    );
  }),
  faccessat: (thread, [base, path]) => existing(thread, pathOf(thread, base, path), () => 0),
  faccessat2: (thread, [base, path]) => existing(thread, pathOf(thread, base, path), () => 0),
  fchmodat: (thread, [base, address, mode]) => {
    const path = pathOf(thread, base, address);
    return existing(thread, path, () => changeMode(thread, path, mode));
  },
  utimensat: (thread, [base, address, times]) => {
    const target = thread.process.descriptors[base | 0];
    if (address === 0) return target instanceof OnDisk ? setTimes(thread, target.node, times) : E.BADF;
    const path = pathOf(thread, base, address);
    return existing(thread, path, () => setTimes(thread, nodeAt(thread, path), times));
  },
  readlinkat: (thread, [base, path, into, bytesMax]) =>
    readLink(thread, pathOf(thread, base, path), into, bytesMax | 0),
  statfs: (thread, [address, into]) => {
    const path = pathOf(thread, AT_FDCWD, address);
    return SYSTEM_PATH.test(path) || nodeAt(thread, path) === undefined ? E.NOENT : answer(thread, into, FILE_SYSTEM);
  },
  getcwd: (thread, [into]) => give(thread, into, Buffer.from(`${thread.process.directory}\0`)),
  chdir: (thread, [address]) => {
    const path = pathOf(thread, AT_FDCWD, address);
    return existing(thread, path, (found) => changeDirectory(thread, path, found));
  },
  fchdir: on(Descriptor, (target, thread) =>
    target instanceof OpenDirectory
      ? changeDirectory(thread, target.currentPath ?? target.path, {kind: 'directory'})
      : E.NOTDIR,
  ),
  getdents64: on(Seekable, (target, thread, [, into, bytesMax]) =>
    target instanceof OpenDirectory ? onDisk(thread, listDirectory(target, thread, into, bytesMax >>> 0)) : E.NOTDIR,
  ),
  mkdirat: (thread, [base, path, mode]) => onDisk(thread, makeDirectory(thread, pathOf(thread, base, path), mode)),
  unlinkat: (thread, [base, address, flags]) => {
    const path = pathOf(thread, base, address);
    return existing(thread, path, (found) => remove(thread, path, found, flags | 0));
  },
  renameat: (thread, [fromBase, from, toBase, to]) =>
    onDisk(thread, rename(thread, pathOf(thread, fromBase, from), pathOf(thread, toBase, to))),
};
