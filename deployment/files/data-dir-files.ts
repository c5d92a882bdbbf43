// deployment/files/data-dir-files.ts: copies etcd's files from a real disk into memory, and back. Symbolic links are followed;
// sockets and similar files are skipped.
import {closeSync, ftruncateSync, openSync, readdirSync, readFileSync, readSync, statSync, writeSync} from 'node:fs';
import {dirname, join, normalize, relative} from 'node:path';
import {sizeWithoutZeros} from '../../base/byte-string.ts';
import type {FileData, FileImage} from '../../base/env/file-image.ts';
import {piecesOf} from '../../base/env/file-image.ts';
import {MORE_MEMORY} from '../../base/host/host-lack.ts';
import {makeFolder} from '../../base/host/write-file.ts';
import {HostLimit, InputError} from '../../base/input-error.ts';
import type {OnStep} from '../../server-core/datadir/inspect.ts';
import {pathBelow} from '../../server-core/datadir/inspect.ts';
import type {DataFiles} from '../../server-core/datadir/memory-disk.ts';
import type {Machine} from '../../sim/machine.ts';
import {notDataDir} from './data-dir-place.ts';
import type {FileFormat} from './file-format.ts';
import {formatOf} from './file-format.ts';

/** From this size on, a file is read only where it is needed. */
const LARGE_SIZE = 1_000_000;
/** Short pieces are read together with what follows. The pages of a database can be in any order, so a block grows only while reads follow each other. */
const BLOCK_SIZE_MIN = 1 << 14;
const BLOCK_SIZE_MAX = 1 << 18;
/** One system call reads less than 2 GiB. */
const READ_SIZE_MAX = 1 << 30;
const DEPTH_MAX = 4;

/** The data directory of a simulated member. */
export const DATA_DIR = '/etcd';

/** The path of the user, and its files. */
export interface NamedFiles {
  /** The file or folder, which is the prefix of all file paths. */
  readonly root: string;
  /** By path as given, for messages. */
  readonly files: Map<string, FileData>;
}

/** Reads the file, or etcd's files in the folder. `shown`: its name in later messages. Throws InputError. */
export function readDataFiles(path: string, shown = path): NamedFiles {
  const files = new Map<string, FileData>();
  return withReadableError(path, () => {
    const isFolder = statSync(path).isDirectory();
    for (const part of isFolder ? partsOf(path) : [path]) collect(part, join(shown, relative(path, part)), 0, files);
    return {root: isFolder ? normalize(path) : path, files};
  });
}

/** Files, and what the user calls them. */
export interface UserFiles extends NamedFiles {
  readonly path: string;
  /** Where files lie that were added from another folder. */
  readonly origins?: ReadonlyMap<string, string>;
}

const ARCHIVE = 'an archive; unpack it, or give it to `etcdsim upgrade`';
const FOREIGN: Partial<Record<FileFormat, string>> = {
  gzip: ARCHIVE,
  zip: ARCHIVE,
  tar: ARCHIVE,
  packed: 'compressed in another format than gzip or zip; unpack it',
  text: 'a text file, not data of etcd; `etcdsim upgrade` takes a manifest or a configuration with --config',
};

/** `shown`: the name in all messages, if the path is a temporary one. Throws InputError, also for a file that is certainly not etcd's. */
export function readUserFiles(path: string, shown = path): UserFiles {
  const foreign = withReadableError(shown, () => (statSync(path).isFile() ? FOREIGN[formatOf(path)] : undefined));
  if (foreign !== undefined) throw new InputError(`${shown}: ${foreign}`);
  const {root, files} = readDataFiles(path, shown);
  if (shown === path) return {path, root, files};
  const renamed = (file: string): string => (file === root ? shown : `${shown}/${pathBelow(file, root)}`);
  return {path: shown, root: shown, files: new Map([...files].map(([file, data]) => [renamed(file), data]))};
}

/** From this size on, the user sees what is done, because it takes many seconds. */
const SLOW_SIZE = 500_000_000;

/** Prints the size of large files, and then each step, to standard error. */
export function stepsWith(path: string, files: DataFiles): OnStep {
  const sizeBytes = [...files.values()].reduce((sum, {length}) => sum + length, 0);
  if (sizeBytes < SLOW_SIZE) return () => undefined;
  const print: OnStep = (text) => console.error(`${path}: ${text}`);
  print(`${Math.round(sizeBytes / 1_000_000)} MB`);
  return print;
}

/** In any other folder there is no search for data directories, because there may be several. */
function partsOf(folder: string): string[] {
  const names = readdirSync(folder);
  if (names.includes('member')) return [join(folder, 'member')];
  const isOwn = (name: string): boolean => name === 'wal' || name === 'snap' || name.endsWith('.wal');
  if (names.some(isOwn)) return [folder];
  throw notDataDir(folder, names.length === 0 ? 'the folder is empty' : 'not a data directory of etcd');
}

function collect(path: string, shown: string, depth: number, files: Map<string, FileData>): void {
  const stat = statSync(path);
  if (stat.isDirectory()) {
    if (depth > DEPTH_MAX) return;
    for (const name of readdirSync(path).sort()) collect(join(path, name), join(shown, name), depth + 1, files);
    return;
  }
  if (stat.isFile()) files.set(path, readFileData(path, shown));
}

/** `shown`: the name in messages. Throws InputError, and so does a later read of a large file. */
export function readFileData(path: string, shown: string): FileData {
  return withReadableError(shown, () => {
    const {size} = statSync(path);
    if (size >= LARGE_SIZE) return largeFile(path, shown, size);
    const buffer = readFileSync(path);
    return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length);
  });
}

/** Without zeros first: all of it is read, or the read fails. */
function memoryFor(shown: string, sizeBytes: number): Uint8Array {
  try {
    return new Uint8Array(Buffer.allocUnsafeSlow(sizeBytes).buffer);
  } catch {
    throw new HostLimit(
      `${shown}: reading it needs another ${Math.ceil(sizeBytes / 1_000_000)} MB of memory; ${MORE_MEMORY}`,
    );
  }
}

/** The file stays open until the program ends. */
function largeFile(path: string, shown: string, sizeBytes: number): FileImage {
  const file = openSync(path, 'r');
  let block: Uint8Array = new Uint8Array(0);
  let blockAt = 0;
  const read = (offset: number, length: number): Uint8Array => {
    const bytes = memoryFor(shown, Math.max(0, Math.min(length, sizeBytes - offset)));
    for (let at = 0; at < bytes.length;) {
      const count = readSync(file, bytes, at, Math.min(bytes.length - at, READ_SIZE_MAX), offset + at);
      if (count === 0)
        throw new InputError(`${shown}: the file became shorter; copy the directory of a stopped member`);
      at += count;
    }
    return bytes;
  };
  return {
    length: sizeBytes,
    isInMemory: false,
    read: (offset, length) => {
      if (offset < blockAt || offset + length > blockAt + block.length) {
        if (length >= BLOCK_SIZE_MAX) return read(offset, length);
        const follows = offset >= blockAt && offset < blockAt + block.length + BLOCK_SIZE_MIN;
        const size = follows ? Math.min(2 * block.length, BLOCK_SIZE_MAX) : 0;
        block = read(offset, Math.max(size, length, BLOCK_SIZE_MIN));
        blockAt = offset;
      }
      return block.subarray(offset - blockAt, offset - blockAt + length);
    },
  };
}

/**
 * Rejects an output folder that is not empty, or not a folder. Call it before any expensive work. Throws InputError.
 */
export function requireEmpty(folder: string): void {
  withReadableError(folder, () => {
    const stat = statSync(folder, {throwIfNoEntry: false});
    if (stat !== undefined && (!stat.isDirectory() || readdirSync(folder).length > 0))
      throw new InputError(`${folder} already exists and is not an empty folder`);
  });
}

/**
 * Writes files below a folder, which must be empty or new. Modes are those of etcd: 0700 and 0600. Throws InputError.
 */
export function writeDataFiles(folder: string, files: DataFiles): void {
  requireEmpty(folder);
  withReadableError(folder, () => {
    for (const [path, data] of files) {
      const target = join(folder, path);
      makeFolder(dirname(target), 0o700);
      const file = openSync(target, 'w', 0o600);
      for (const {offset, bytes} of piecesOf(data)) writeSync(file, bytes, 0, sizeWithoutZeros(bytes), offset);
      ftruncateSync(file, data.length); // the zeros of a preallocated segment need no space
      closeSync(file);
    }
  });
}

/** The files of a simulated machine below its data directory, by relative path. */
export function memberFiles({disk}: Machine, dataDir: string): Map<string, FileData> {
  const files = new Map<string, FileData>();
  for (const path of disk.paths()) {
    const image = path.startsWith(`${dataDir}/`) ? disk.image(path) : undefined;
    if (image !== undefined) files.set(path.slice(dataDir.length + 1), image);
  }
  return files;
}

function withReadableError<T>(path: string, act: () => T): T {
  try {
    return act();
  } catch (error) {
    if (error instanceof InputError) throw error;
    const {code, message} = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw new InputError(`${path}: no such file or folder`);
    throw new InputError(`${path}: ${message}`);
  }
}
