// deployment/examination/inputs/find-inputs.ts: sorts the files below the given paths into data directories, backups and logs.
// Guarantee: the walk visits each entry, and one that nothing takes is skipped with a reason.
import {InputError} from '../../../base/input-error.ts';
import {parseWalName} from '../../../server-core/wal/names.ts';
import {leavesOf, type Tree, type TreeFile, type TreeFolder} from '../../files/file-tree.ts';
import {isLeftover} from './leftovers.ts';
import {harmless, type Skipped, skippedFile, skippedUnread} from './skipped.ts';

export interface FoundDir {
  readonly path: string;
  /** What etcd reads when it starts, by its path in a data directory. */
  readonly files: ReadonlyMap<string, TreeFile>;
  /** What they are worth depends on the directory, so leftovers.ts decides when that has been read. */
  readonly leftovers: readonly TreeFile[];
  /** Its WAL is from a folder outside of member/. */
  readonly hasWalDir: boolean;
}

export interface Found {
  readonly dirs: FoundDir[];
  readonly backups: TreeFile[];
  readonly logs: TreeFile[];
  readonly skipped: Skipped[];
}

type Part = 'snap' | 'wal';

const IN_SNAP = /^(db|[0-9a-f]{16}-[0-9a-f]{16}\.snap|[0-9a-f]{16}\.snap\.db)$/;
const isOwn = (part: Part, {name}: Tree): boolean =>
  part === 'snap' ? IN_SNAP.test(name) : parseWalName(name) !== undefined;

const folderIn = (folder: TreeFolder | undefined, name: string): TreeFolder | undefined =>
  folder?.entries.find((one): one is TreeFolder => one.kind === 'folder' && one.name === name);

const hasOwnFiles = (part: Part, folder: TreeFolder | undefined): boolean =>
  folder?.entries.some((one) => one.kind !== 'folder' && isOwn(part, one)) === true;

/** member/, or a copy of it under another name. A folder `wal` alone is more likely that of --wal-dir. */
function isMemberFolder(folder: TreeFolder): boolean {
  const [snap, wal] = [folderIn(folder, 'snap'), folderIn(folder, 'wal')];
  if (hasOwnFiles('snap', snap)) return true;
  if (hasOwnFiles('wal', wal)) return snap !== undefined || /^member(?![\w-])/.test(folder.name);
  return folder.name === 'member' && leavesOf(folder).length === 0;
}

class Walk {
  readonly found: Found = {dirs: [], backups: [], logs: [], skipped: []};
  /** By a directory that was found above them. */
  private readonly taken = new Set<Tree>();

  /** What the user names must be readable, and is trusted to be a log or a backup. */
  root(tree: Tree): void {
    const {dirs, backups, logs, skipped} = this.found;
    if (tree.kind === 'unread') throw new InputError(`${tree.path}: ${tree.reason}`);
    if (tree.kind === 'file') {
      if (tree.format === 'packed') throw new InputError(`${tree.path}: ${skippedFile(tree).reason}`);
      const isLog = tree.format === 'text' && !skippedFile(tree).mayHaveData;
      if (tree.format === 'text' && !isLog) skipped.push(skippedFile(tree));
      else (isLog ? logs : backups).push(tree);
      return;
    }
    const count = (): number =>
      dirs.length + backups.length + logs.length + skipped.filter(({mayHaveData}) => mayHaveData).length;
    const before = count();
    this.folder(tree, false);
    // That is what a wipe leaves.
    if (count() === before) this.directory(tree.path, {}, false);
  }

  private visit(tree: Tree, isInMember: boolean): void {
    const {backups, logs, skipped} = this.found;
    if (tree.kind === 'folder') this.folder(tree, isInMember);
    else if (this.taken.has(tree)) return;
    else if (tree.kind === 'unread') skipped.push(skippedUnread(tree));
    else if (tree.format === 'bolt') backups.push(tree);
    else if (tree.format === 'text' && tree.name.endsWith('.log')) logs.push(tree);
    else skipped.push(skippedFile(tree));
  }

  private folder(folder: TreeFolder, isInMember: boolean): void {
    const [only, ...others] = folder.isArchive ? leavesOf(folder) : [];
    const member = [folderIn(folder, 'member'), folder].find(
      (one) => one !== undefined && !this.taken.has(one) && isMemberFolder(one),
    );
    if (member !== undefined) {
      this.taken.add(member);
      this.directory(folder.path, {snap: folderIn(member, 'snap'), wal: folderIn(member, 'wal')}, false);
    } else if (!this.taken.has(folder) && hasOwnFiles('wal', folder)) {
      // etcd creates its first segment there, and renames the folder before it saves an entry (wal.Create).
      if (isInMember && folder.name === 'wal.tmp') this.skipSegments(folder);
      // Within member/, it is a WAL that was moved aside, and etcd would not start on it.
      else this.directory(folder.path, {wal: folder}, !isInMember);
    }
    const {backups} = this.found;
    const before = backups.length;
    const isMember = this.taken.has(folder) && isMemberFolder(folder);
    for (const entry of folder.entries) this.visit(entry, isMember);
    // k3s and RKE2 compress a snapshot as a zip file, which their users know as the backup.
    if (only?.kind === 'file' && others.length === 0 && backups.length > before)
      backups[before] = {...only, path: folder.path};
  }

  private skipSegments(folder: TreeFolder): void {
    for (const entry of folder.entries.filter((one) => one.kind === 'file' && isOwn('wal', one))) {
      this.taken.add(entry);
      this.found.skipped.push(harmless(entry, 'it is from a first start of etcd that did not finish'));
    }
  }

  private directory(path: string, parts: Partial<Record<Part, TreeFolder | undefined>>, hasWalDir: boolean): void {
    const files = new Map<string, TreeFile>();
    const leftovers: TreeFile[] = [];
    for (const part of ['snap', 'wal'] as const) {
      const folder = parts[part];
      if (folder === undefined) continue;
      this.taken.add(folder);
      for (const entry of folder.entries) {
        const place = `member/${part}/${entry.name}`;
        const isNeeded = isOwn(part, entry) && !files.has(place);
        // Otherwise a healthy member would seem to have lost the file.
        if (isNeeded && entry.kind === 'unread' && entry.cause === 'denied')
          throw new InputError(`${entry.path}: ${entry.reason}`);
        if (entry.kind !== 'file' || !(isNeeded || isLeftover(part, entry))) continue;
        this.taken.add(entry);
        if (isNeeded) files.set(place, entry);
        if (isLeftover(part, entry)) leftovers.push(entry);
      }
    }
    this.found.dirs.push({path, files, leftovers, hasWalDir});
  }
}

/** Links, and paths that contain each other, lead to the same files. The input with more of them stays. */
function withoutRepeats({dirs, backups, logs, skipped}: Found): Found {
  const owners = new Map<string, string>();
  const repeats: Skipped[] = [];
  const isNew = (one: {readonly path: string}, files: readonly TreeFile[]): boolean => {
    const [owner] = files.map(({id}) => owners.get(id));
    if (owner === undefined || files.some(({id}) => !owners.has(id))) {
      for (const {id} of files) owners.set(id, one.path);
      return true;
    }
    if (owner !== one.path) repeats.push(harmless(one, `it was read as ${owner}`));
    return false;
  };
  const kept = dirs
    .toSorted((a, b) => b.files.size - a.files.size)
    .filter((dir) => isNew(dir, [...dir.files.values()]));
  return {
    dirs: dirs.filter((dir) => kept.includes(dir)),
    backups: backups.filter((file) => isNew(file, [file])),
    logs: logs.filter((file) => isNew(file, [file])),
    skipped: [...new Map([...skipped, ...repeats].map((one) => [`${one.path}\n${one.reason}`, one])).values()],
  };
}

/** Throws InputError for a root that cannot be read. */
export function findInputs(roots: readonly Tree[]): Found {
  const walk = new Walk();
  for (const root of roots) walk.root(root);
  return withoutRepeats(walk.found);
}
