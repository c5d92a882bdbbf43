// deployment/binaries/file-tree.ts: the files of an image or an archive, without their content.
// Guarantee: links are followed only in this tree, so no path leads to a file of this computer.
import {InputError} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';

/** `Source` says where the content of a file is. */
export type TreeNode<Source> =
  | Folder<Source>
  | {readonly kind: 'file'; readonly size: number; readonly mode: number; readonly source: Source}
  | {readonly kind: 'link'; readonly target: string}
  | {readonly kind: 'other'};

export type TreeFile<Source> = Extract<TreeNode<Source>, {kind: 'file'}>;

interface Folder<Source> {
  readonly kind: 'folder';
  readonly children: Map<string, TreeNode<Source>>;
}

/** As in Linux. */
const LINK_COUNT_MAX = 40;

export const newFolder = <Source>(): Folder<Source> => ({kind: 'folder', children: new Map()});

const partsOf = (path: string): string[] => path.split('/').filter((part) => part !== '' && part !== '.');

export class FileTree<Source> {
  private readonly root = newFolder<Source>();
  private readonly place: string;
  private fileCount = 0;
  private nameSize = 0;

  constructor(place: string) {
    this.place = place;
  }

  /** Counts an entry before it is kept in memory. Throws InputError. */
  count(nameSize: number): void {
    this.nameSize += nameSize;
    const isMany = ++this.fileCount > LIMITS.imageFiles.value;
    if (!isMany && this.nameSize <= LIMITS.imageNames.value) return;
    const problem = isMany
      ? `it has more than ${limitText('imageFiles')} files`
      : `the paths of its files have more than ${limitText('imageNames')}`;
    throw new InputError(`${this.place}: ${problem}; copy etcd out of it, and give that file`);
  }

  /** Replaces what is there, except that a folder keeps its files. Missing parents are added. Throws InputError. */
  add(path: string, node: TreeNode<Source>): void {
    const parts = partsOf(path);
    const name = parts.pop();
    const parent = this.walk(parts, true);
    if (name === undefined || parent?.kind !== 'folder') return;
    if (node.kind !== 'folder' || parent.children.get(name)?.kind !== 'folder') parent.children.set(name, node);
  }

  /** Removes one name from a folder, or all of them. It follows no link, because the layer may replace that link. */
  remove(folder: string, name?: string): void {
    let at: TreeNode<Source> | undefined = this.root;
    for (const part of partsOf(folder)) at = at?.kind === 'folder' ? at.children.get(part) : undefined;
    if (at?.kind !== 'folder') return;
    if (name === undefined) at.children.clear();
    else at.children.delete(name);
  }

  /** What a hard link to this path gets: a symbolic link at its end is not followed. */
  nodeAt(path: string): TreeNode<Source> | undefined {
    const parts = partsOf(path);
    const name = parts.pop() ?? '';
    const parent = this.walk(parts, false);
    return parent?.kind === 'folder' ? parent.children.get(name) : undefined;
  }

  /** The file to which the path leads. */
  fileAt(path: string): TreeFile<Source> | undefined {
    const node = this.walk(partsOf(path), false);
    return node?.kind === 'file' ? node : undefined;
  }

  /** Each with its absolute path; a folder comes before all that is in it. */
  *entries(): Generator<[string, TreeNode<Source>]> {
    const folders: [string, Folder<Source>][] = [['', this.root]];
    for (const [parent, {children}] of folders)
      for (const [name, node] of children) {
        yield [`${parent}/${name}`, node];
        if (node.kind === 'folder') folders.push([`${parent}/${name}`, node]);
      }
  }

  private walk(parts: readonly string[], makesFolders: boolean): TreeNode<Source> | undefined {
    const rest = parts.toReversed();
    const trail: TreeNode<Source>[] = [];
    let linkCount = 0;
    for (let part = rest.pop(); part !== undefined; part = rest.pop()) {
      const at = trail.at(-1) ?? this.root;
      if (at.kind !== 'folder') return undefined;
      // As in a container, the parent of the root is the root.
      if (part === '..') {
        trail.pop();
        continue;
      }
      if (makesFolders && !at.children.has(part)) {
        this.count(parts.join('/').length + part.length);
        at.children.set(part, newFolder());
      }
      const next = at.children.get(part);
      if (next === undefined) return undefined;
      if (next.kind !== 'link') trail.push(next);
      else if (++linkCount > LINK_COUNT_MAX) return undefined;
      else {
        if (next.target.startsWith('/')) trail.length = 0;
        for (const one of partsOf(next.target).reverse()) rest.push(one);
      }
    }
    return trail.at(-1) ?? this.root;
  }
}
