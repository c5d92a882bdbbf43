// deployment/files/archive.ts: unpacks tar, tar.gz, zip and gzip files into a temporary folder, as streams. Only regular files are created, so no entry
// can be written through a link.
import {closeSync, createReadStream, ftruncateSync, linkSync, mkdirSync, openSync, statSync, writeSync} from 'node:fs';
import {basename, dirname, join, posix, relative, sep} from 'node:path';
import type {Readable} from 'node:stream';
import {pipeline} from 'node:stream';
import {crc32, createGunzip} from 'node:zlib';
import {InputError} from '../../base/input-error.ts';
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
  const format = formatOf(archive);
  try {
    const target = new Target(archive, wanted);
    if (format === 'zip') await unpackZip(target);
    else if (await isTar(archive)) await unpackTar(target);
    else await target.write(basename(archive).replace(/(?<=[^.])\.gz$/, ''), gunzipped(archive));
    return {folder: target.folder, names: [...target.names].sort()};
  } catch (error) {
    throw archiveError(error, place);
  }
}

/** For an error while an archive was read, or while its files were written. */
export function archiveError(error: unknown, place: string): InputError {
  if (error instanceof InputError) return error;
  const {message, syscall} = error as NodeJS.ErrnoException;
  return syscall !== undefined
    ? new InputError(`${place}: cannot be unpacked (${printable(message)}); TMPDIR chooses another folder`)
    : new InputError(`${place}: the archive is cut off or damaged (${printable(message)}); copy it again`);
}

/** An error of either stream reaches the reader. */
const gunzipped = (path: string): Readable =>
  pipeline(createReadStream(path), createGunzip({chunkSize: 1 << 18}), () => undefined);

/** Is it a tar file, with or without gzip? */
export async function isTar(path: string): Promise<boolean> {
  const format = formatOf(path);
  if (format === 'gzip') for await (const chunk of gunzipped(path)) return formatOfHead(chunk) === 'tar';
  return format === 'tar';
}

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

const sparseError = (place: string): InputError =>
  new InputError(`${place}: it has sparse files, which cannot be read; unpack it with tar`);

export const tooLargeError = (place: string): InputError =>
  new InputError(
    `${place}: it unpacks to more than ${limitText('unpackedSize')}; unpack it yourself, and give the files`,
  );

export const leavingError = (place: string, entry: string): InputError =>
  new InputError(
    `${place}: the entry ${printable(entry)} leaves the folder of the archive; pack it with relative names`,
  );

async function unpackTar(target: Target): Promise<void> {
  for await (const {name, type, linkname, content} of tarEntries(tarBytes(target.archive))) {
    if (type === 'sparse') throw sparseError(target.archive);
    if (target.wants(name) && type === 'file') await target.write(name, content, true);
    else if (target.wants(name) && type === 'link') target.link(name, linkname);
  }
}

async function unpackZip(target: Target): Promise<void> {
  const {openPromise, getFileNameLowLevel} = (await import('yauzl')).default;
  // The names are checked here, so that the message is the same for all formats.
  const zip = await openPromise(target.archive, {decodeStrings: false});
  for await (const entry of zip.eachEntry()) {
    const name = getFileNameLowLevel(entry.generalPurposeBitFlag, entry.fileNameRaw, entry.extraFields, false);
    const isLink = entry.externalFileAttributes >>> 28 === 0xa;
    if (!target.wants(name) || name.endsWith('/') || isLink) continue;
    if (entry.isEncrypted()) throw new InputError(`${target.archive}: it is encrypted; unpack it with unzip`);
    const stream = await zip.openReadStreamPromise(entry);
    await target.write(name, checked(stream, entry.crc32));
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

/** The folder of one archive. */
class Target {
  readonly archive: string;
  readonly folder = temporaryFolder();
  readonly names = new Set<string>();
  private readonly wanted: Wanted;
  private byteCount = 0;

  constructor(archive: string, wanted: Wanted) {
    this.archive = archive;
    this.wanted = wanted;
  }

  /** Throws InputError for a name that leaves the folder, also if the file is not wanted. */
  wants(entry: string): boolean {
    return this.wanted.name(this.nameOf(entry));
  }

  /** `mustReadAll`: the next entry follows in the same stream. */
  async write(entry: string, chunks: AsyncIterable<Buffer>, mustReadAll = false): Promise<void> {
    let file: number | undefined;
    let size = 0;
    let head = Buffer.alloc(0);
    const put = (chunk: Buffer): void => {
      file ??= openSync(this.created(entry), 'w', 0o600);
      // The zeros of preallocated files need no space.
      const isZero = chunk[0] === 0 && chunk.subarray(1).equals(chunk.subarray(0, -1));
      for (let at = 0; !isZero && at < chunk.length; ) at += writeSync(file, chunk, at, chunk.length - at, size + at);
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
  link(entry: string, first: string): void {
    const name = this.nameOf(first);
    if (this.names.has(name) && !this.names.has(this.nameOf(entry)))
      linkSync(join(this.folder, name), this.created(entry));
  }

  private created(entry: string): string {
    const name = this.nameOf(entry);
    const path = join(this.folder, name);
    mkdirSync(dirname(path), {recursive: true, mode: 0o700});
    this.names.add(name);
    return path;
  }

  private nameOf(entry: string): string {
    if (/^([/\\]|[A-Za-z]:)/.test(entry) || entry.split(/[/\\]/).includes('..'))
      throw leavingError(this.archive, entry);
    return posix.normalize(entry);
  }
}
