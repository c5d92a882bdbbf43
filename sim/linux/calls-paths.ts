// sim/linux/calls-paths.ts: system calls that name a file or a directory. Every path is virtual: real files would leak
// inode numbers, times and the order of names into a run.
import {posix} from 'node:path';
import {hashText} from '../../base/digest.ts';
import {DiskFault, type FileStat} from '../../env/disk.ts';
import type {Fiber} from '../../env/fiber.ts';
import {answer, give, type Handlers, on, onDisk, unsupported} from './call-support.ts';
import {Descriptor, RandomDevice} from './descriptor.ts';
import {GivenFile, O, OpenDirectory, OpenFile, Seekable} from './files.ts';
import {RESOLVER_FILES} from './name-server.ts';
import {PROGRAMS_FOLDER} from './supervision.ts';
import type {Thread} from './thread.ts';
import {E, PAGE_BYTES, set64} from './x86-64/abi.ts';

const AT_FDCWD = -100;
const AT_REMOVEDIR = 0x200;
const MODE = {PIPE: 0o10600, FILE: 0o100600, DIRECTORY: 0o40000} as const;
const STAT = {bytes: 144, inode: 8, links: 16, mode: 24, size: 48, blockSize: 56} as const;
const DIRENT = {length: 16, name: 19} as const;
/** The operating system's own folders are not on the disk, so that its faults do not affect them. */
export const SYSTEM_PATH = /^\/(?:proc|sys|dev|etc|usr|run)(?:\/|$)/;

/** The working directory is the root. */
function pathOf({process}: Thread, directoryFd: number, address: number): string {
  const base = process.descriptors[directoryFd | 0];
  return posix.resolve(base instanceof Seekable ? base.path : '/', process.tracee.peekString(address));
}

function givenFile({process}: Thread, path: string): Uint8Array | undefined {
  const text = RESOLVER_FILES[path];
  return process.spec.files?.get(path) ?? (text === undefined ? undefined : Buffer.from(text));
}

function* lookUp(thread: Thread, path: string): Fiber<FileStat | undefined> {
  const given = givenFile(thread, path);
  if (given !== undefined) return {kind: 'file', sizeBytes: given.length};
  if (posix.dirname(path) === PROGRAMS_FOLDER) unsupported(thread, `running ${posix.basename(path)}`);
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

const inodeOf = (path: string): number => (hashText(path) >>> 0) + 1;

function writeStat(thread: Thread, into: number, path: string, found: FileStat | undefined): number {
  const bytes = Buffer.alloc(STAT.bytes);
  const modes = {file: MODE.FILE, directory: MODE.DIRECTORY | (found?.permissions ?? 0o700)};
  set64(bytes, STAT.inode, inodeOf(path));
  set64(bytes, STAT.links, 1);
  bytes.writeUInt32LE(found === undefined ? MODE.PIPE : modes[found.kind], STAT.mode);
  set64(bytes, STAT.size, found?.sizeBytes ?? 0);
  set64(bytes, STAT.blockSize, PAGE_BYTES);
  return answer(thread, into, bytes);
}

const statPath = (thread: Thread, path: string, into: number): Fiber<number> =>
  existing(thread, path, (found) => writeStat(thread, into, path, found));

function open(thread: Thread, path: string, flags: number): number | Fiber<number> {
  const {process} = thread;
  if (path === '/dev/null') return process.install(new Descriptor());
  if (path === '/dev/urandom') return process.install(new RandomDevice((length) => process.randomBytes(length)));
  const given = givenFile(thread, path);
  if (given !== undefined) return process.install(new GivenFile(path, given));
  if (SYSTEM_PATH.test(path)) return (flags & O.CREAT) === 0 ? E.NOENT : E.ACCES;
  return onDisk(thread, openOnDisk(thread, path, flags));
}

function* openOnDisk({process}: Thread, path: string, flags: number): Fiber<number> {
  const has = (flag: number): boolean => (flags & flag) !== 0;
  try {
    const options = {create: has(O.CREAT), exclusive: has(O.EXCL), truncate: has(O.TRUNC)};
    const file = yield* process.disk.open(path, options);
    if (!has(O.DIRECTORY)) return process.install(new OpenFile(file, flags));
    file.close();
    return E.NOTDIR;
  } catch (error) {
    if (!(error instanceof DiskFault && error.code === 'EISDIR') || has(O.ACCESS)) throw error;
    return process.install(new OpenDirectory(path, flags));
  }
}

/** The type of each entry is "unknown", so Go asks for it when it needs it. */
function* listDirectory(directory: OpenDirectory, thread: Thread, into: number, bytesMax: number): Fiber<number> {
  if (directory.position === 0) directory.names = yield* thread.process.disk.list(directory.path);
  const records: Buffer[] = [];
  let room = bytesMax;
  for (const name of directory.names.slice(directory.position)) {
    const record = Buffer.alloc((DIRENT.name + Buffer.byteLength(name) + 8) & ~7);
    if (record.length > room) break;
    set64(record, 0, inodeOf(posix.join(directory.path, name)));
    record.writeUInt16LE(record.length, DIRENT.length);
    record.write(name, DIRENT.name);
    records.push(record);
    room -= record.length;
  }
  directory.position += records.length;
  return give(thread, into, Buffer.concat(records));
}

function* makeDirectory(thread: Thread, path: string): Fiber<number> {
  if (SYSTEM_PATH.test(path)) return E.ACCES;
  if ((yield* lookUp(thread, path)) !== undefined) return E.EXIST;
  if ((yield* lookUp(thread, posix.dirname(path))) === undefined) return E.NOENT;
  yield* thread.process.disk.makeDirectory(path);
  return 0;
}

function* remove({process: {disk}}: Thread, path: string, {kind}: FileStat, flags: number): Fiber<number> {
  const isDirectory = kind === 'directory';
  if (isDirectory !== ((flags & AT_REMOVEDIR) !== 0)) return isDirectory ? E.ISDIR : E.NOTDIR;
  if (isDirectory && (yield* disk.list(path)).length > 0) return E.NOTEMPTY;
  yield* disk.remove(path);
  return 0;
}

function* rename({process: {disk}}: Thread, from: string, to: string): Fiber<number> {
  yield* disk.rename(from, to);
  return 0;
}

export const PATH_CALLS: Handlers = {
  open: (thread, [path, flags]) => open(thread, pathOf(thread, AT_FDCWD, path), flags | 0),
  openat: (thread, [base, path, flags]) => open(thread, pathOf(thread, base, path), flags | 0),
  stat: (thread, [path, into]) => statPath(thread, pathOf(thread, AT_FDCWD, path), into),
  lstat: (thread, [path, into]) => statPath(thread, pathOf(thread, AT_FDCWD, path), into),
  newfstatat: (thread, [base, path, into]) => statPath(thread, pathOf(thread, base, path), into),
  fstat: on(Descriptor, (target, thread, [, into]) => {
    if (!(target instanceof Seekable)) return writeStat(thread, into, '', undefined);
    const kind = target instanceof OpenDirectory ? 'directory' : 'file';
    return writeStat(thread, into, target.path, {kind, sizeBytes: target.sizeBytes});
  }),
  faccessat: (thread, [base, path]) => existing(thread, pathOf(thread, base, path), () => 0),
  faccessat2: (thread, [base, path]) => existing(thread, pathOf(thread, base, path), () => 0),
  fchmodat: (thread, [base, path]) => existing(thread, pathOf(thread, base, path), () => 0),
  // Nothing is a link.
  readlinkat: (thread, [base, path]) => existing(thread, pathOf(thread, base, path), () => E.INVAL),
  // Only Prometheus asks, about /proc.
  statfs: () => E.NOENT,
  getcwd: (thread, [into]) => give(thread, into, Buffer.from('/\0')),
  getdents64: on(Seekable, (target, thread, [, into, bytesMax]) =>
    target instanceof OpenDirectory ? onDisk(thread, listDirectory(target, thread, into, bytesMax >>> 0)) : E.NOTDIR,
  ),
  mkdirat: (thread, [base, path]) => onDisk(thread, makeDirectory(thread, pathOf(thread, base, path))),
  unlinkat: (thread, [base, address, flags]) => {
    const path = pathOf(thread, base, address);
    return existing(thread, path, (found) => remove(thread, path, found, flags | 0));
  },
  renameat: (thread, [fromBase, from, toBase, to]) =>
    onDisk(thread, rename(thread, pathOf(thread, fromBase, from), pathOf(thread, toBase, to))),
};
