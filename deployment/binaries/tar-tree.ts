// deployment/binaries/tar-tree.ts: reads tar files into a tree, and copies single files out of them. Both are streamed.
import {createWriteStream} from 'node:fs';
import {posix} from 'node:path';
import {pipeline} from 'node:stream/promises';
import {LIMITS} from '../../base/limits.ts';
import {leavingError, type TarEntry, tarEntries, tooLargeError} from '../files/archive.ts';
import {type FileTree, newFolder, type TreeNode} from './file-tree.ts';

/** Reads the uncompressed bytes of a tar file from their beginning. */
export type OpenTar = () => AsyncIterable<Buffer>;

/** Where the content of a file is. */
export interface InTar {
  readonly open: OpenTar;
  readonly start: number;
}

/** The names of whiteouts are from the OCI image specification, layer.md. */
const WHITEOUT = '.wh.';
const OPAQUE = '.wh..wh..opq';

/** Adds the files of each tar file to those of the ones before. Only layers have whiteouts. Throws. */
export async function addTars(
  tree: FileTree<InTar>,
  tars: readonly OpenTar[],
  kind: 'layers' | 'archive',
  place: string,
): Promise<void> {
  let totalSize = 0;
  async function* limited(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of chunks) {
      totalSize += chunk.length;
      if (totalSize > LIMITS.unpackedSize.value) throw tooLargeError(place);
      yield chunk;
    }
  }
  for (const open of tars) {
    // A whiteout hides only files of lower layers, wherever it stands in its own layer. So the files are added last.
    const added: [string, TreeNode<InTar> | {readonly kind: 'hard'; readonly target: string}][] = [];
    for await (const entry of tarEntries(limited(open()))) {
      const {name, type, linkname} = entry;
      if (name.split('/').includes('..')) throw leavingError(place, name);
      tree.count(name.length + linkname.length);
      const base = posix.basename(name);
      if (kind === 'layers' && base.startsWith(WHITEOUT))
        tree.remove(posix.dirname(name), base === OPAQUE ? undefined : base.slice(WHITEOUT.length));
      else added.push([name, type === 'link' ? {kind: 'hard', target: linkname} : nodeOf(entry, open)]);
    }
    for (const [name, node] of added) {
      const same = node.kind === 'hard' ? tree.nodeAt(node.target) : node;
      const isBroken = same === undefined || (node.kind === 'hard' && same.kind === 'folder');
      tree.add(name, isBroken ? {kind: 'other'} : same);
    }
  }
}

function nodeOf({type, size, mode, linkname, start}: TarEntry, open: OpenTar): TreeNode<InTar> {
  if (type === 'file') return {kind: 'file', size, mode, source: {open, start}};
  if (type === 'symlink') return {kind: 'link', target: linkname};
  return type === 'directory' ? newFolder() : {kind: 'other'};
}

/** Writes files to the given paths, and reads each tar file only once and as far as needed. Throws. */
export async function copyOut(wanted: ReadonlyMap<InTar, string>): Promise<void> {
  for (const open of new Set([...wanted.keys()].map((source) => source.open))) {
    const paths = new Map(
      [...wanted].filter(([source]) => source.open === open).map(([{start}, path]) => [start, path]),
    );
    for await (const {start, content} of tarEntries(open())) {
      const path = paths.get(start);
      if (path !== undefined) await pipeline(content, createWriteStream(path));
      if (paths.delete(start) && paths.size === 0) break;
    }
  }
}
