// commands/upgrade/config/yaml-tree.ts: the nodes of a YAML document, with their places in the file.
import type {Document, Node} from 'yaml';
import {isAlias, isMap, isNode, isScalar, isSeq, parseAllDocuments} from 'yaml';
import {InputError} from '../../../base/input-error.ts';
import type {ConfigFile, Span} from './member-config.ts';
import {lineAt} from './member-config.ts';
import type {Word} from './words.ts';

export interface Pair {
  readonly key: string;
  readonly value: Node | undefined;
  /** The key with its value. */
  readonly word: Word;
}

/** An alias can refer to the object that it is in. */
const MERGE_DEPTH_MAX = 16;

export class Tree {
  readonly root: Node | undefined;
  readonly file: ConfigFile;
  private readonly document: Document;
  /** Items that stand for a value elsewhere. An edit at that place would not be in their list. */
  private readonly borrowed = new WeakSet<Node>();

  constructor(file: ConfigFile, document: Document) {
    this.file = file;
    this.document = document;
    this.root = this.resolved(document.contents);
  }

  resolved(node: unknown): Node | undefined {
    if (isAlias(node)) return node.resolve(this.document);
    return isNode(node) ? node : undefined;
  }

  /** With those that `<<` merges into it first, so the last one of a key counts. */
  pairs(object: Node | undefined, depth = 0): Pair[] {
    const [merged, own]: [Pair[], Pair[]] = [[], []];
    for (const {key, value: given} of isMap(object) && depth < MERGE_DEPTH_MAX ? object.items : []) {
      if (!isScalar(key)) continue;
      const value = this.resolved(given);
      if (key.source === '<<') {
        for (const one of isSeq(value) ? this.items(value).reverse() : [value])
          merged.push(...this.pairs(one, depth + 1));
      } else {
        const word = {...this.word(key, isNode(given) ? given : key), text: this.text(value) ?? ''};
        own.push({key: key.source ?? String(key.value), value, word});
      }
    }
    return [...merged, ...own];
  }

  at(node: Node | undefined, ...keys: readonly string[]): Node | undefined {
    return keys.reduce((parent, wanted) => this.pairs(parent).findLast(({key}) => key === wanted)?.value, node);
  }

  items(node: Node | undefined, ...keys: readonly string[]): Node[] {
    const list = this.at(node, ...keys);
    return isSeq(list) ? list.items.flatMap((item) => this.itemOf(item) ?? []) : [];
  }

  private itemOf(item: unknown): Node | undefined {
    const node = this.resolved(item);
    if (!isAlias(item) || !isScalar(node)) return node;
    const copy = node.clone() as Node;
    this.borrowed.add(copy);
    return copy;
  }

  /** The same, but a single value is a list of one. */
  oneOrMore(node: Node | undefined, ...keys: readonly string[]): Node[] {
    const found = this.at(node, ...keys);
    return isScalar(found) && found.value !== null ? [found] : this.items(found);
  }

  text(node: Node | undefined, ...keys: readonly string[]): string | undefined {
    const scalar = this.at(node, ...keys);
    return isScalar(scalar) && scalar.value !== null ? String(scalar.value) : undefined;
  }

  word(first: Node, last: Node = first): Word {
    const {path, text} = this.file;
    const start = first.range?.[0] ?? 0;
    const end = start + text.slice(start, last.range?.[1]).trimEnd().length;
    const span = this.borrowed.has(first) ? undefined : ({start, end, style: 'item'} as const);
    return {text: this.text(first) ?? '', path, line: lineAt(text, start), span};
  }

  wordAt(node: Node | undefined, ...keys: readonly string[]): Word | undefined {
    const found = this.at(node, ...keys);
    return found && this.word(found);
  }
}

export const inShape = <T extends Word>(word: T, shape: Span['shape']): T => ({
  ...word,
  span: word.span && shape !== undefined ? {...word.span, shape} : undefined,
});

/** One for each document. etcd and Kubernetes read YAML 1.1, where `off` is false, and let the last of two keys win. */
export function treesOf(file: ConfigFile, version: '1.1' | '1.2' = '1.1'): Tree[] {
  const documents = parseAllDocuments(file.text, {version, uniqueKeys: false, prettyErrors: false});
  const [error] = documents.flatMap(({errors}) => errors);
  // The library's message can quote the text.
  if (error !== undefined)
    throw new InputError(
      `${file.path}: line ${lineAt(file.text, error.pos[0])}: not YAML; check the indentation and the quotes`,
    );
  return documents.map((document) => new Tree(file, document)).filter(({root}) => isMap(root) || isSeq(root));
}
