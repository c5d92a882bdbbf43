// deployment/files/archive.ts: unpacks tar, tar.gz, zip and gzip files into a temporary folder, as streams. Only regular files are created, so no entry
// can be written through a link.
import {isUtf8} from 'node:buffer';
import {closeSync, createReadStream, ftruncateSync, linkSync, mkdirSync, openSync, statSync, writeSync} from 'node:fs';
import {basename, dirname, join, posix, relative, sep} from 'node:path';
import type {Readable} from 'node:stream';
import {pipeline} from 'node:stream';
import {text} from 'node:stream/consumers';
import {crc32, createGunzip} from 'node:zlib';
import {isLackOfMemory} from '../../base/host/host-lack.ts';
import {InputError, UnusableFile} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';
import {printable} from '../../base/printable.ts';
import {formatOf, formatOfHead, HEAD_SIZE, isArchive} from './file-format.ts';
import {temporaryFolder} from './temporary-folder.ts';

/** An archive, or a part of one: `backup.tar.gz/young/cp1`. */
export interface ArchivePlace {
  readonly archive: string;
  /** Empty for the whole archive. */
  readonly inner: string;
}

/** Undefined if the path does not lead to or through an archive. */
export function archivePlace(path: string): ArchivePlace | undefined {
  for (let archive = path; archive !== dirname(archive); archive = dirname(archive)) {
    try {
      const isFound = statSync(archive).isFile() && isArchive(formatOf(archive));
      return isFound ? {archive, inner: relative(archive, path).split(sep).join('/')} : undefined;
    } catch (error) {
      // Other errors are reported when the path is read.
      if ((error as NodeJS.ErrnoException).code !== 'ENOTDIR' && (error as NodeJS.ErrnoException).code !== 'ENOENT')
        return undefined;
    }
  }
  return undefined;
}

export interface Unpacked {
  readonly folder: string;
  /** Of the files in the folder, with `/`. */
  readonly names: readonly string[];
}

export interface Wanted {
  readonly name: (name: string) => boolean;
  /** Decides by the first bytes of a file, so that another large one is never unpacked. */
  readonly head?: (head: Buffer) => boolean;
}

/** Unpacks the files that are wanted. A gzip file that is no tar has one file. `place` begins each message. Throws InputError. */
export async function unpack(archive: string, wanted: Wanted, place: string = archive): Promise<Unpacked> {
  try {
    const target = new Target(archive, wanted);
    if (await isCompressedFile(archive)) await target.write(withoutGz(basename(archive)), gunzipped(archive));
    else
      for await (const entry of archiveEntries(archive, archive)) {
        if (!wanted.name(entry.name)) continue;
        if (entry.type === 'file') await target.write(entry.name, await entry.open(), entry.isInStream);
        else if (entry.type === 'hard-link') target.link(entry.name, entry.target);
      }
    return {folder: target.folder, names: [...target.names].sort()};
  } catch (error) {
    throw archiveError(error, place);
  }
}

export const withoutGz = (name: string): string => name.replace(/(?<=[^.])\.gz$/, '');

/** For an error while an archive was read, or while its files were written. UnusableFile: the archive is at fault. */
export function archiveError(error: unknown, place: string): InputError {
  if (error instanceof InputError) return error;
  if (isLackOfMemory(error)) return new InputError(`${place}: there is not enough memory to unpack it; free some`);
  const {message, syscall} = error as NodeJS.ErrnoException;
  return syscall !== undefined
    ? new InputError(`${place}: cannot be unpacked (${printable(message)}); TMPDIR chooses another folder`)
    : new UnusableFile(`${place}: the archive is cut off or damaged (${printable(message)})`, 'copy it again');
}

/** An error of either stream reaches the reader. */
export const gunzipped = (path: string): Readable =>
  pipeline(createReadStream(path), createGunzip({chunkSize: 1 << 18}), () => undefined);

/** The first bytes of what a gzip file contains. Throws if they are damaged. */
export async function gunzippedHead(path: string): Promise<Buffer> {
  let head: Buffer = Buffer.alloc(0);
  for await (const chunk of gunzipped(path)) {
    head = Buffer.concat([head, chunk.subarray(0, HEAD_SIZE - head.length)]);
    if (head.length === HEAD_SIZE) break;
  }
  return head;
}

/** Is it a tar file, with or without gzip? */
export async function isTar(path: string): Promise<boolean> {
  const format = formatOf(path);
  return (format === 'gzip' ? formatOfHead(await gunzippedHead(path)) : format) === 'tar';
}

const isCompressedFile = async (path: string): Promise<boolean> => formatOf(path) === 'gzip' && !(await isTar(path));

/** The bytes of a tar file, with or without gzip. */
export const tarBytes = (path: string): Readable =>
  formatOf(path) === 'gzip' ? gunzipped(path) : createReadStream(path, {highWaterMark: 1 << 18});

export const TAR_BLOCK_SIZE = 512;

export interface TarEntry {
  readonly name: string;
  /** As tar-stream calls it: `file`, `link`, `symlink`, `directory` and others; `sparse` cannot be read. */
  readonly type: string;
  readonly size: number;
  readonly mode: number;
  readonly linkname: string;
  /** Where its content begins in the tar file. */
  readonly start: number;
  /** Can be read only until the next entry is asked for. */
  readonly content: AsyncIterable<Buffer>;
}

/** Throws if the tar file is damaged or cut off. */
export async function* tarEntries(bytes: AsyncIterable<Buffer>): AsyncGenerator<TarEntry> {
  const entries = (await import('tar-stream')).extract();
  let [readBytes, usedBytes] = [0, 0];
  async function* counted(): AsyncGenerator<Buffer> {
    for await (const chunk of bytes) {
      readBytes += chunk.length;
      yield chunk;
    }
  }
  pipeline(counted(), entries as unknown as NodeJS.WritableStream, () => undefined);
  for await (const entry of entries) {
    const {name, type, size, mode, linkname, pax} = entry.header;
    const start = entry.offset + TAR_BLOCK_SIZE;
    usedBytes = start + Math.ceil(size / TAR_BLOCK_SIZE) * TAR_BLOCK_SIZE;
    // tar-stream has no type for GNU's old format.
    const isSparse = type === null || Object.keys(pax ?? {}).some((key) => key.startsWith('GNU.sparse.'));
    const kind = isSparse ? 'sparse' : type === 'contiguous-file' ? 'file' : type;
    yield {name, type: kind, size, mode, linkname: linkname ?? '', start, content: entry as AsyncIterable<Buffer>};
    entry.resume();
  }
  // Without the zeros that end it, an archive was cut between two files.
  if (readBytes < usedBytes + TAR_BLOCK_SIZE) throw new Error('its end is missing');
}

export const tooLargeError = (place: string): InputError =>
  new InputError(
    `${place}: it unpacks to more than ${limitText('unpackedSize')}; unpack it yourself, and give the files`,
  );

export const leavingError = (place: string, entry: string): InputError =>
  new UnusableFile(
    `${place}: the entry ${printable(entry)} leaves the folder of the archive`,
    'pack it with relative names',
  );

/** An entry of a tar or zip file. `special`: a device or a pipe. */
export type ArchiveEntry = {readonly name: string} & (
  | {readonly type: 'folder' | 'special'}
  | {readonly type: 'link' | 'hard-link'; readonly target: string}
  | {
      readonly type: 'file';
      /** The next entry follows in the same stream, so the content must be read to its end, or not at all. */
      readonly isInStream: boolean;
      readonly open: () => Promise<AsyncIterable<Buffer>>;
    }
);

/** Names are relative, and stay within the archive. `place` begins each message. Throws for archiveError(). */
export const archiveEntries = (archive: string, place: string): AsyncGenerator<ArchiveEntry> =>
  formatOf(archive) === 'zip' ? entriesOfZip(archive, place) : entriesOfTar(archive, place);

function relativeName(entry: string, place: string): string {
  if (/^([/\\]|[A-Za-z]:)/.test(entry) || entry.split(/[/\\]/).includes('..')) throw leavingError(place, entry);
  return posix.normalize(entry);
}

async function* entriesOfTar(archive: string, place: string): AsyncGenerator<ArchiveEntry> {
  for await (const {type, linkname, content, ...entry} of tarEntries(tarBytes(archive))) {
    if (type === 'sparse')
      throw new UnusableFile(`${place}: it has sparse files, which cannot be read`, 'unpack it with tar');
    const name = relativeName(entry.name, place);
    if (type === 'file') yield {name, type, isInStream: true, open: async () => content};
    else if (type === 'link') yield {name, type: 'hard-link', target: relativeName(linkname, place)};
    else if (type === 'symlink') yield {name, type: 'link', target: linkname};
    else yield {name, type: type === 'directory' ? 'folder' : 'special'};
  }
}

/** Linux's PATH_MAX. */
const LINK_SIZE_MAX = 4096;
const UTF8_FLAG = 0x800;

async function* entriesOfZip(archive: string, place: string): AsyncGenerator<ArchiveEntry> {
  const {openPromise, getFileNameLowLevel} = (await import('yauzl')).default;
  // The names are checked here, so that the message is the same for all formats.
  const zip = await openPromise(archive, {decodeStrings: false});
  for await (const entry of zip.eachEntry()) {
    const {generalPurposeBitFlag: flags, fileNameRaw, extraFields} = entry;
    // Info-ZIP and macOS write UTF-8 without the flag that says so.
    const written = getFileNameLowLevel(
      isUtf8(fileNameRaw) ? flags | UTF8_FLAG : flags,
      fileNameRaw,
      extraFields,
      false,
    );
    const name = relativeName(written, place);
    const open = async (): Promise<AsyncIterable<Buffer>> => {
      if (entry.isEncrypted()) throw new UnusableFile(`${place}: it is encrypted`, 'unpack it with unzip');
      if (!entry.canDecodeFileData())
        throw new UnusableFile(`${place}: it is compressed with another method than deflate`, 'unpack it');
      return checked(await zip.openReadStreamPromise(entry), entry.crc32);
    };
    const isLink = entry.externalFileAttributes >>> 28 === 0xa && entry.uncompressedSize <= LINK_SIZE_MAX;
    if (name.endsWith('/')) yield {name, type: 'folder'};
    else if (isLink) yield {name, type: 'link', target: await text(await open())};
    else yield {name, type: 'file', isInStream: false, open};
  }
}

/** yauzl leaves the checksum to its caller. Damage of the archive must not look like damage of a member. */
async function* checked(chunks: AsyncIterable<Buffer>, expected: number): AsyncGenerator<Buffer> {
  let crc = 0;
  for await (const chunk of chunks) {
    crc = crc32(chunk, crc);
    yield chunk;
  }
  if (crc !== expected) throw new Error('a file has a wrong checksum');
}

/** The zeros of preallocated files need no space. The caller sets the size of the file at the end. */
export function writeUnlessZeros(file: number, chunk: Buffer, offset: number): void {
  if (chunk[0] === 0 && chunk.subarray(1).equals(chunk.subarray(0, -1))) return;
  for (let at = 0; at < chunk.length;) at += writeSync(file, chunk, at, chunk.length - at, offset + at);
}

/** The folder of one archive. */
class Target {
  private readonly archive: string;
  readonly folder = temporaryFolder();
  readonly names = new Set<string>();
  private readonly wanted: Wanted;
  private byteCount = 0;

  constructor(archive: string, wanted: Wanted) {
    this.archive = archive;
    this.wanted = wanted;
  }

  /** `mustReadAll`: the next entry follows in the same stream. */
  async write(name: string, chunks: AsyncIterable<Buffer>, mustReadAll = false): Promise<void> {
    let file: number | undefined;
    let size = 0;
    let head = Buffer.alloc(0);
    const put = (chunk: Buffer): void => {
      file ??= openSync(this.created(name), 'w', 0o600);
      writeUnlessZeros(file, chunk, size);
      size += chunk.length;
    };
    const {head: isWanted = () => true} = this.wanted;
    try {
      for await (const chunk of chunks) {
        this.count(chunk.length);
        if (file !== undefined) put(chunk);
        else if (head.length < HEAD_SIZE) {
          head = Buffer.concat([head, chunk]);
          if (head.length >= HEAD_SIZE && isWanted(head)) put(head);
        } else if (!mustReadAll) return;
      }
      if (head.length < HEAD_SIZE && isWanted(head)) put(head);
      if (file !== undefined) ftruncateSync(file, size);
    } finally {
      if (file !== undefined) closeSync(file);
    }
  }

  private count(bytes: number): void {
    this.byteCount += bytes;
    if (this.byteCount > LIMITS.unpackedSize.value) throw tooLargeError(this.archive);
  }

  /** tar stores the second name of a file as a link to the first. */
  link(name: string, first: string): void {
    if (this.names.has(first) && !this.names.has(name)) linkSync(join(this.folder, first), this.created(name));
  }

  private created(name: string): string {
    const path = join(this.folder, name);
    mkdirSync(dirname(path), {recursive: true, mode: 0o700});
    this.names.add(name);
    return path;
  }
}
