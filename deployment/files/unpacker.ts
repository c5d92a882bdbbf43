// deployment/files/unpacker.ts: unpacks all entries of archives, each archive once. Files get numbered names in one
// temporary folder. Folders and links exist only in memory, so nothing is read or written through a link.
import {closeSync, ftruncateSync, openSync} from 'node:fs';
import {join, posix} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';
import {archiveEntries, gunzipped, tooLargeError, writeUnlessZeros} from './archive.ts';
import {brokenLink, SPECIAL_ITEM, type StoredItem} from './stored-item.ts';
import {temporaryFolder} from './temporary-folder.ts';

interface PackedFolder {
  readonly kind: 'packed-folder';
  readonly id: string;
  readonly parent: PackedFolder | undefined;
  readonly entries: Map<string, Packed>;
}

type Packed = PackedFolder | {readonly kind: 'link'; readonly target: string} | StoredItem;

/** As in Linux. */
const LINKS_MAX = 40;
/** Of a name in the temporary folder, which only helps to recognize the file. */
const NAME_LENGTH_MAX = 60;

export const tooManyError = (place: string): InputError =>
  new InputError(
    `${place}: the inputs have more than ${limitText('searchedFiles')} files and folders; give only the data directories, backups and logs`,
  );

/** The limits are for all its archives together. Its methods throw for archiveError(); `place` begins each message. */
export class Unpacker {
  private readonly unpacked = new Map<string, Promise<StoredItem>>();
  private folder: string | undefined;
  private entryCount = 0;
  private byteCount = 0;

  /** The folder that a tar, tar.gz or zip file contains. */
  archive(file: {readonly id: string; readonly location: string}, place: string): Promise<StoredItem> {
    return this.once(file.id, async () => {
      const root = this.newFolder(undefined, place);
      for await (const entry of archiveEntries(file.location, place)) {
        const names = entry.name.split('/').filter((name) => name !== '' && name !== '.');
        const name = entry.type === 'folder' ? undefined : (names.pop() ?? '.');
        const folder = names.reduce((parent, one) => this.folderIn(parent, one, place), root);
        if (name === undefined) continue;
        this.count(place);
        if (entry.type === 'file') add(folder, name, await this.write(name, await entry.open(), place));
        else if (entry.type === 'link') add(folder, name, {kind: 'link', target: entry.target});
        else if (entry.type === 'hard-link') add(folder, name, follow(root, entry.target) ?? brokenLink(entry.target));
        else add(folder, name, SPECIAL_ITEM);
      }
      return itemOf(root, root);
    });
  }

  /** The file that a gzip file contains. */
  gzip(file: {readonly id: string; readonly location: string}, name: string, place: string): Promise<StoredItem> {
    return this.once(file.id, () => {
      this.count(place);
      return this.write(name, gunzipped(file.location), place);
    });
  }

  private once(id: string, unpack: () => Promise<StoredItem>): Promise<StoredItem> {
    return this.unpacked.getOrInsertComputed(id, () => unpack());
  }

  private count(place: string): void {
    if (++this.entryCount > LIMITS.searchedFiles.value) throw tooManyError(place);
  }

  private newFolder(parent: PackedFolder | undefined, place: string): PackedFolder {
    this.count(place);
    return {kind: 'packed-folder', id: `folder ${this.entryCount}`, parent, entries: new Map()};
  }

  private folderIn(parent: PackedFolder, name: string, place: string): PackedFolder {
    const known = parent.entries.get(name);
    if (known?.kind === 'packed-folder') return known;
    const folder = this.newFolder(parent, place);
    add(parent, name, folder);
    return folder;
  }

  private async write(name: string, chunks: AsyncIterable<Buffer>, place: string): Promise<StoredItem> {
    this.folder ??= temporaryFolder();
    const location = join(this.folder, `${this.entryCount}-${name.slice(-NAME_LENGTH_MAX).replace(/[^\w.-]/g, '_')}`);
    const file = openSync(location, 'w', 0o600);
    try {
      let size = 0;
      for await (const chunk of chunks) {
        this.byteCount += chunk.length;
        if (this.byteCount > LIMITS.unpackedSize.value) throw tooLargeError(place);
        writeUnlessZeros(file, chunk, size);
        size += chunk.length;
      }
      ftruncateSync(file, size);
    } finally {
      closeSync(file);
    }
    return {kind: 'file', id: location, location};
  }
}

/** A later entry replaces one with the same name, as with tar. The earlier one may have data too, so it stays as `NAME~`. */
function add({entries}: PackedFolder, name: string, entry: Packed): void {
  const earlier = entries.get(name);
  entries.set(name, entry);
  if (earlier === undefined || earlier === entry) return;
  let free = `${name}~`;
  if (entries.has(free)) free += entries.size;
  while (entries.has(free)) free += '~';
  entries.set(free, earlier);
}

/** What a path leads to. Undefined: to nothing, or out of the archive. */
function follow(from: PackedFolder, path: string, budget = {links: LINKS_MAX}): Packed | undefined {
  if (posix.isAbsolute(path) || budget.links-- === 0) return undefined;
  let at: Packed | undefined = from;
  for (const name of path.split('/')) {
    if (name === '' || name === '.') continue;
    if (at?.kind !== 'packed-folder') return undefined;
    const next: Packed | undefined = name === '..' ? at.parent : at.entries.get(name);
    at = next?.kind === 'link' ? follow(at, next.target, budget) : next;
  }
  return at;
}

function itemOf(entry: Packed, folder: PackedFolder): StoredItem {
  if (entry.kind === 'link') return itemOf(follow(folder, entry.target) ?? brokenLink(entry.target), folder);
  if (entry.kind !== 'packed-folder') return entry;
  const list = (): Map<string, StoredItem> =>
    new Map([...entry.entries].map(([name, one]) => [name, itemOf(one, entry)]));
  return {kind: 'folder', id: entry.id, list};
}
