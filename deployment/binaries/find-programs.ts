// deployment/binaries/find-programs.ts: finds etcd and its tools among the files of an image or an archive.
import {posix} from 'node:path';
import {InputError} from '../../base/input-error.ts';
import {PROGRAMS} from './cache-entry.ts';
import type {FileTree, TreeFile} from './file-tree.ts';
import type {ImageFacts, ImageFile, ImageSettings} from './image-facts.ts';

/** Docker's default PATH, which includes the folder of etcd's own image, and the folder of Bitnami's. */
const USUAL_FOLDERS = [
  '/usr/local/sbin',
  '/usr/local/bin',
  '/usr/sbin',
  '/usr/bin',
  '/sbin',
  '/bin',
  '/opt/bitnami/etcd/bin',
];

export interface FoundPrograms<Source> {
  /** By the name of the program. */
  readonly files: ReadonlyMap<string, TreeFile<Source>>;
  /** Undefined: the files are no root, as in the archive of a release. */
  readonly facts: ImageFacts | undefined;
}

/** Where a container would look for etcd. */
function foldersOf({entryPoint, command, environment, workingDir}: ImageSettings): string[] {
  const [first = ''] = [...entryPoint, ...command];
  const path = environment.findLast((one) => one.startsWith('PATH='))?.slice('PATH='.length);
  const folders = [...(first.endsWith('/etcd') ? [posix.dirname(first)] : []), ...(path?.split(':') ?? [])];
  return folders.map((folder) => posix.resolve('/', workingDir, folder));
}

/** The folder of a file with that name: the executable one that is nearest to the root. */
function anyFolderWith<Source>(tree: FileTree<Source>, name: string, isRoot: boolean): string | undefined {
  let other: string | undefined;
  for (const [path] of tree.entries()) {
    const file = path.endsWith(`/${name}`) ? tree.fileAt(path) : undefined;
    if (file !== undefined && (file.mode & 0o111) !== 0) return posix.dirname(path);
    // Archives can lose the modes of their files. In a root, such a file is a configuration like /etc/default/etcd.
    if (file !== undefined && !isRoot) other ??= posix.dirname(path);
  }
  return other;
}

/** Throws InputError. */
export function findPrograms<Source>(
  tree: FileTree<Source>,
  settings: ImageSettings | undefined,
  place: string,
): FoundPrograms<Source> {
  const isRoot = settings !== undefined || ['usr', 'opt'].some((name) => tree.nodeAt(name)?.kind === 'folder');
  const folders = [...(settings === undefined ? [] : foldersOf(settings)), ...USUAL_FOLDERS];
  const files = new Map<string, TreeFile<Source>>();
  const programs: Record<string, string> = {};
  for (const name of PROGRAMS) {
    const folder = folders.find((one) => tree.fileAt(`${one}/${name}`)) ?? anyFolderWith(tree, name, isRoot);
    const file = folder === undefined ? undefined : tree.fileAt(`${folder}/${name}`);
    if (folder === undefined || file === undefined) continue;
    files.set(name, file);
    programs[name] = posix.join(folder, name);
    // The tools next to etcd are those of its release.
    if (name === 'etcd') folders.unshift(folder);
  }
  if (!files.has('etcd')) throw noEtcdError(place, isRoot);
  return {
    files,
    facts: isRoot ? {...(settings === undefined ? {} : {settings}), programs, files: listOf(tree)} : undefined,
  };
}

export const noEtcdError = (place: string, isRoot: boolean): InputError =>
  new InputError(
    isRoot
      ? `${place}: there is no file named etcd in it that can be executed; give an image of etcd, or the program itself`
      : `${place}: the archive has no file named etcd; give that of a release for Linux`,
  );

function listOf<Source>(tree: FileTree<Source>): ImageFile[] {
  const files = Array.from(tree.entries(), ([path, node]): ImageFile => {
    if (node.kind === 'file') return {path, kind: node.kind, size: node.size, mode: node.mode & 0o7777};
    return node.kind === 'link' ? {path, kind: node.kind, target: node.target} : {path, kind: node.kind};
  });
  return files.sort((a, b) => (a.path < b.path ? -1 : 1));
}
