// deployment/config/yaml-tree.ts: the nodes of a YAML document, with their places in the file.
import type {Alias, Node, Scalar} from 'yaml';
import {isAlias, isMap, isNode, isScalar, isSeq, parseAllDocuments} from 'yaml';
import {InputError} from '../../base/input-error.ts';
import {requireMemoryFor} from '../../base/parse-memory.ts';
import {oddSpaceAt} from '../../base/parse-yaml.ts';
import {type LineRange, lineAt} from './lines.ts';
import type {ConfigFile, Span} from './member-config.ts';
import type {Word} from './words.ts';
import {aliasesIn} from './yaml-aliases.ts';

export interface Pair {
  readonly key: string;
  readonly value: Node | undefined;
  /** The key with its value. */
  readonly word: Word;
}

interface Parsed {
  readonly root: Node | undefined;
  readonly aliases: ReadonlyMap<Alias, Node>;
  /** Within the text that was parsed. */
  readonly range: LineRange;
}

export class Tree {
  readonly root: Node | undefined;
  readonly file: ConfigFile;
  /** Of the document in the file. */
  readonly range: LineRange;
  private readonly aliases: Parsed['aliases'];
  /** Where the text that was parsed begins in the file. */
  private readonly offset: number;
  /** Items that stand for a value elsewhere. An edit at that place would not be in their list. */
  private readonly borrowed = new WeakSet<Node>();
  private readonly known = new Map<Node, ReadonlyMap<string, Pair>>();

  constructor(file: ConfigFile, {root, aliases, range: [start, end]}: Parsed, offset: number) {
    this.file = file;
    this.root = root;
    this.aliases = aliases;
    this.offset = offset;
    this.range = [offset + start, offset + end];
  }

  get hasAliases(): boolean {
    return this.aliases.size > 0;
  }

  resolved(node: unknown): Node | undefined {
    if (isAlias(node)) return this.aliases.get(node);
    return isNode(node) ? node : undefined;
  }

  /** With those that `<<` merges into it first. Of two with one key, the last one counts. `key`: only that one. */
  pairs(object: Node | undefined, key?: string): Pair[] {
    const all = this.byKey(object);
    return key === undefined ? [...all.values()] : [all.get(key) ?? []].flat();
  }

  private byKey(object: Node | undefined): ReadonlyMap<string, Pair> {
    if (!isMap(object)) return new Map();
    const known = this.known.get(object);
    if (known !== undefined) return known;
    const [merged, own]: [Pair[][], Pair[]] = [[], []];
    for (const {key, value: given} of object.items) {
      if (!isScalar(key)) continue;
      const value = this.resolved(given);
      if (key.source === '<<') {
        for (const one of isSeq(value) ? this.items(value).reverse() : [value]) merged.push(this.pairs(one));
      } else {
        const word = {...this.word(key, isNode(given) ? given : key), text: this.text(value) ?? ''};
        own.push({key: key.source ?? String(key.value), value, word});
      }
    }
    const pairs = new Map([...merged.flat(), ...own].map((pair) => [pair.key, pair]));
    this.known.set(object, pairs);
    return pairs;
  }

  at(node: Node | undefined, ...keys: readonly string[]): Node | undefined {
    return keys.reduce((parent, wanted) => this.byKey(parent).get(wanted)?.value, node);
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

  /** The pairs of all objects at and below the node. `enters`: is the value of that key searched? */
  pairsBelow(node: Node | undefined, enters: (key: string) => boolean = () => true): Pair[] {
    const below = (one: Node | undefined): Pair[] => this.pairsBelow(one, enters);
    if (isSeq(node)) return this.items(node).flatMap(below);
    return this.pairs(node).flatMap((pair) => (enters(pair.key) ? [pair, ...below(pair.value)] : []));
  }

  /** The node as the file has it. */
  source(node: Node | undefined): string {
    const span = node && this.word(node).span;
    return this.file.text.slice(span?.start ?? 0, span?.end ?? 0);
  }

  /** The same as items(), but a single value is a list of one. */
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
    const start = this.offset + (first.range?.[0] ?? 0);
    const end = start + text.slice(start, this.offset + (last.range?.[1] ?? 0)).trimEnd().length;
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

type Version = '1.1' | '1.2';

/** A file is read again after each change, which leaves nearly all of its documents as they are. */
const PARSED: Readonly<Record<Version, Map<string, readonly Parsed[]>>> = {'1.1': new Map(), '1.2': new Map()};
const TREES: Readonly<Record<Version, WeakMap<ConfigFile, Tree[]>>> = {'1.1': new WeakMap(), '1.2': new WeakMap()};

/** Files that were joined without `---` are one document, in which the last cluster would hide the others. */
function secondObjectIn(root: unknown): Scalar | undefined {
  const keys = isMap(root) ? root.items.map(({key}) => key).filter(isScalar) : [];
  return ['kind', 'services'].flatMap((name) => keys.filter(({source}) => source === name).slice(1))[0];
}

function parsed(text: string, version: Version, refuse: (offset: number, reason: string) => Error): readonly Parsed[] {
  const known = PARSED[version].get(text);
  if (known !== undefined) return known;
  const documents = parseAllDocuments(text, {version, uniqueKeys: false, prettyErrors: false});
  const all = documents.map(({errors: [error], contents, range: [start, , end]}) => {
    // The library's message can quote the text.
    if (error !== undefined)
      throw refuse(
        error.pos[0],
        `not YAML; ${oddSpaceAt(text, error.pos[0]) ?? 'check the indentation and the quotes'}`,
      );
    const second = secondObjectIn(contents);
    if (second !== undefined)
      throw refuse(
        second.range?.[0] ?? 0,
        `a second "${second.source}" in one document. Put a line --- between two manifests, or give each file its own --config`,
      );
    const range = documents.length === 1 ? ([0, text.length] as const) : ([start, end] as const);
    return {root: contents ?? undefined, aliases: aliasesIn(contents, refuse), range};
  });
  PARSED[version].set(text, all);
  return all;
}

/** One for each document. etcd and Kubernetes read YAML 1.1, where `off` is false, and let the last of two keys win. */
export function treesOf(file: ConfigFile, version: Version = '1.1'): Tree[] {
  const known = TREES[version].get(file);
  if (known !== undefined) return known;
  const {path, text} = file;
  requireMemoryFor(text, 'yaml', path);
  const trees: Tree[] = [];
  let offset = 0;
  // A directive belongs to the document after it.
  for (const part of /^%/m.test(text) ? [text] : text.split(/^(?=---\s)/m)) {
    const refuse = (at: number, reason: string): Error =>
      new InputError(`${path}: line ${lineAt(text, offset + at)}: ${reason}`);
    for (const one of parsed(part, version, refuse))
      if (isMap(one.root) || isSeq(one.root)) trees.push(new Tree(file, one, offset));
    offset += part.length;
  }
  TREES[version].set(file, trees);
  return trees;
}
