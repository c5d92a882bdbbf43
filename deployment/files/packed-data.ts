// deployment/files/packed-data.ts: finds data directories and snapshot files in archives. Messages name them as `backup.tar.gz/cp1`, which is also
// how the user chooses among them.
import {join, posix} from 'node:path';
import {imageOf} from '../../base/env/file-image.ts';
import {InputError} from '../../base/input-error.ts';
import {printable} from '../../base/printable.ts';
import {listed} from '../../reports/format.ts';
import {dumpWal} from '../../server-core/datadir/wal-dump.ts';
import type {ArchivePlace, Unpacked} from './archive.ts';
import {archivePlace, unpack} from './archive.ts';
import type {UserFiles} from './data-dir-files.ts';
import {readUserFiles} from './data-dir-files.ts';
import {formatOfHead} from './file-format.ts';

const SEGMENT = /(^|\/)[0-9a-f]{16}-[0-9a-f]{16}\.wal$/;
const IN_SNAP = /(^|\/)snap\/(db|[0-9a-f]{16}-[0-9a-f]{16}\.snap|[0-9a-f]{16}\.snap\.db)$/;

/** Reads data directories and folders of logs. Each archive is unpacked once. */
export class PackedDirs {
  private readonly unpacked = new Map<string, Unpacked>();

  /** What the path contains; a path outside of an archive is one folder or file. Throws InputError. */
  async read(path: string, option: string): Promise<UserFiles[]> {
    const place = archivePlace(path);
    if (place === undefined) return [readUserFiles(path)];
    const {archive} = place;
    const whole = this.unpacked.get(archive) ?? (await unpackDirs(archive));
    this.unpacked.set(archive, whole);
    const all = foldersIn(whole.names);
    const dirs = dirsIn(whole, place);
    if (all.length === 0)
      throw new InputError(
        `${archive}: it contains no data directory of etcd; for a compressed snapshot, use --snapshot`,
      );
    const shown = all.map((name) => shownIn(archive, name));
    if (dirs.length === 0)
      throw new InputError(`${path}: the archive has no data directory there; it has ${listed(shown)}`);
    requireOneChoice(path, dirs, option);
    return dirs;
  }
}

const isBelow = (name: string, inner: string): boolean => inner === '' || `${name}/`.startsWith(`${inner}/`);

const shownIn = (archive: string, name: string): string => printable(posix.join(archive, name));

const unpackDirs = (archive: string): Promise<Unpacked> =>
  unpack(archive, {name: (name) => SEGMENT.test(name) || IN_SNAP.test(name)});

const dirsIn = ({folder, names}: Unpacked, {archive, inner}: ArchivePlace): UserFiles[] =>
  foldersIn(names)
    .filter((name) => isBelow(name, inner) || `${name}/member` === inner)
    .map((name) => readUserFiles(join(folder, name), shownIn(archive, name)));

/** Data directories, and the folders of logs that lie outside of them. */
function foldersIn(names: readonly string[]): string[] {
  const members = new Set(names.filter((name) => IN_SNAP.test(name)).map((name) => posix.dirname(posix.dirname(name))));
  const logs = names.filter((name) => SEGMENT.test(name)).map((name) => posix.dirname(name));
  const separate = logs.filter((log) => posix.basename(log) !== 'wal' || !members.has(posix.dirname(log)));
  const dirs = [...members].map((member) => (posix.basename(member) === 'member' ? posix.dirname(member) : member));
  return [...new Set([...dirs, ...separate])].sort();
}

/** The first records of a segment say whose log it is. */
const HEAD_SIZE = 4096;

function ownerOf({files}: UserFiles): {readonly nodeId: string; readonly clusterId: string} | undefined {
  const first = [...files].find(([path]) => SEGMENT.test(path));
  return first === undefined
    ? undefined
    : dumpWal(new Map([[first[0], imageOf(first[1]).read(0, HEAD_SIZE)]])).metadata;
}

function isOneCluster(dirs: readonly UserFiles[]): boolean {
  const owners = dirs.flatMap((dir) => ownerOf(dir) ?? []);
  const isEachOnce = new Set(owners.map(({nodeId}) => nodeId)).size === owners.length;
  return isEachOnce && new Set(owners.map(({clusterId}) => clusterId)).size <= 1;
}

/** Two copies of one cluster are two choices, too. */
function requireOneChoice(path: string, dirs: readonly UserFiles[], option: string): void {
  if (isOneCluster(dirs)) return;
  const choices = choicesOf(dirs, 1);
  throw new InputError(
    `${path}: it contains several clusters, or copies of one; choose ${listed(
      choices.map((choice) => `${option} ${choice}`),
      'or',
    )}`,
  );
}

/** The shortest paths that have one cluster each, with their directories. */
function choicesOf(dirs: readonly UserFiles[], depth: number): string[] {
  const groups = Map.groupBy(dirs, ({path}) => path.split('/').slice(0, depth).join('/'));
  const singles: UserFiles[] = [];
  const choices = [...groups].flatMap(([folder, group]) => {
    const isDeepest = group.every(({path}) => path.split('/').length <= depth);
    if (group.length === 1 || isDeepest) singles.push(...group);
    else if (!isOneCluster(group)) return choicesOf(group, depth + 1);
    else return [`${folder} (${group.map(({path}) => path.slice(folder.length + 1) || '.').join(', ')})`];
    return [];
  });
  const clusters = [...Map.groupBy(singles, (dir) => ownerOf(dir)?.clusterId).values()];
  const lists = clusters.flatMap((group) => (isOneCluster(group) ? [group] : group.map((dir) => [dir])));
  return [...choices, ...lists.map((group) => group.map(({path}) => path).join(','))];
}

/** The database in a file that may be compressed (k3s and RKE2 use zip), or lie in an archive. Throws InputError. */
export async function readPackedDatabase(path: string): Promise<UserFiles> {
  const place: ArchivePlace | undefined = archivePlace(path);
  if (place === undefined) return readUserFiles(path);
  const {archive, inner} = place;
  const {folder, names: databases} = await unpack(archive, {
    name: (name) => isBelow(name, inner) && !SEGMENT.test(name),
    head: (head) => formatOfHead(head) === 'bolt',
  });
  const saved = databases.filter((name) => !IN_SNAP.test(name) || name === inner);
  const [only, ...others] = saved;
  if (only === undefined)
    throw new InputError(
      `${path}: it contains no snapshot of etcd${databases.length === 0 ? '' : '; for its data directories, use --data-dir'}`,
    );
  if (others.length > 0) {
    const choices = saved.map((name) => `--snapshot ${printable(posix.join(archive, name))}`);
    throw new InputError(`${path}: it contains several snapshots; choose ${listed(choices, 'or')}`);
  }
  return readUserFiles(join(folder, only), path);
}
