// cluster/engines/binary/checkout-files.ts: a test reads fixtures and certificates anywhere in its checkout. Each is copied to
// the virtual disk when the test first names it, and into the record, from which a replay takes it. Nothing is copied back.
import {readdirSync, readFileSync, statSync} from 'node:fs';
import {join, posix} from 'node:path';
import {LIMITS, limitText} from '../../../base/limits.ts';
import type {SimDisk} from '../../../sim/disk.ts';

/** In base64, by their virtual paths. That of a folder ends with a slash. */
type Files = Readonly<Record<string, string>>;

export interface FileSource {
  read(path: string): Buffer | 'folder' | undefined;
  namesIn(folder: string): readonly string[];
}

/** `root`: the virtual path of this computer's folder `real`. */
export function filesOfComputer(root: string, real: string): FileSource {
  const realOf = (path: string): string => join(real, posix.relative(root, path));
  const attempt = <T>(read: () => T): T | undefined => {
    try {
      return read();
    } catch {
      // To the test, a file that the user cannot read is missing.
      return undefined;
    }
  };
  return {
    read: (path) =>
      attempt(() => {
        const stat = statSync(realOf(path));
        return stat.isDirectory() ? 'folder' : stat.isFile() ? readFileSync(realOf(path)) : undefined;
      }),
    namesIn: (folder) => attempt(() => readdirSync(realOf(folder)).sort()) ?? [],
  };
}

export function filesOfRecord(files: Files): FileSource {
  const paths = Object.keys(files).map((path) => path.replace(/\/$/, ''));
  return {
    read(path) {
      if (Object.hasOwn(files, `${path}/`)) return 'folder';
      return Object.hasOwn(files, path) ? Buffer.from(files[path] ?? '', 'base64') : undefined;
    },
    namesIn: (folder) =>
      paths
        .filter((path) => posix.dirname(path) === folder)
        .map((path) => posix.basename(path))
        .sort(),
  };
}

export class CheckoutFiles {
  readonly copied: Record<string, string> = {};
  /** Why the run says nothing. */
  obstacle: string | undefined;
  private readonly root: string;
  private readonly source: FileSource;
  private readonly disk: SimDisk;
  /** What the test has changed or removed since then stays so. */
  private readonly named = new Set<string>();
  private sizeBytes = 0;

  constructor(root: string, source: FileSource, disk: SimDisk) {
    this.root = root;
    this.source = source;
    this.disk = disk;
  }

  /** Returns the absolute path of the working directory. */
  enter(directory: string): string {
    const path = posix.resolve('/', directory);
    this.name(path);
    return path;
  }

  /** A system call is about to use this absolute path. */
  name(path: string): void {
    const {disk, named} = this;
    if (named.has(path) || !this.isInside(path)) return;
    named.add(path);
    // A new file needs its folder.
    this.name(posix.dirname(path));
    const found = disk.nodeAt(path) === undefined || path === this.root ? this.source.read(path) : undefined;
    const hasFolder = path === this.root || disk.nodeAt(posix.dirname(path))?.kind === 'directory';
    if (found === undefined || !hasFolder) return;
    if (found === 'folder') {
      disk.setPermissions(path, 0o755);
      this.copied[`${path}/`] = '';
    } else if (this.hasRoomFor(found)) {
      disk.importFile(path, new Uint8Array(found));
      this.copied[path] = found.toString('base64');
    }
  }

  list(folder: string): void {
    if (this.isInside(folder)) for (const name of this.source.namesIn(folder)) this.name(posix.join(folder, name));
  }

  private isInside(path: string): boolean {
    return `${path}/`.startsWith(`${this.root}/`);
  }

  private hasRoomFor({length}: Buffer): boolean {
    this.sizeBytes += length;
    if (this.sizeBytes > LIMITS.programFiles.value)
      this.obstacle ??= `it reads more than ${limitText('programFiles')} of files`;
    return this.obstacle === undefined;
  }
}
