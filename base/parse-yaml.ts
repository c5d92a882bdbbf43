// base/parse-yaml.ts: the one place that parses users' YAML, with aliases and merge keys.
// Guarantee: a document is within the limits also when its aliases are expanded. They are counted, never expanded, so the error comes quickly.
// Other text causes one InputError with the line.
import type {Pair, ParsedNode, YAMLMap, YAMLSeq} from 'yaml';
import {isAlias, isMap, isScalar, LineCounter, parseAllDocuments} from 'yaml';
import {InputError} from './input-error.ts';
import {LIMITS, limitText} from './limits.ts';
import {TOO_DEEP} from './parse-json.ts';
import {requireMemoryFor} from './parse-memory.ts';
import {printable} from './printable.ts';

/** A value, with its size when aliases are expanded. */
interface Part {
  readonly value: unknown;
  readonly count: number;
  readonly depth: number;
  /** Of a number or a boolean. */
  readonly typed?: string | undefined;
  /** Of an object, for merge keys. */
  readonly fields?: ReadonlyMap<string, Part>;
  /** Of a list, for merge keys. */
  readonly items?: readonly Part[];
}

const TYPED = new WeakMap<object, ReadonlyMap<string, string>>();

/** How a number or a boolean in a parsed list or object was typed, if that differs from its value: `1.10`, `007`, `True`. */
export const typedAs = (parent: unknown, name: PropertyKey): string | undefined =>
  typeof parent === 'object' && parent !== null ? TYPED.get(parent)?.get(String(name)) : undefined;

const LINES = new WeakMap<object, number>();

/** The line at which a parsed object begins. */
export const lineOfObject = (value: unknown): number | undefined =>
  typeof value === 'object' && value !== null ? LINES.get(value) : undefined;

/** Text that is copied from a web page can have spaces that are none for YAML. Undefined: the line at this offset has none. */
export function oddSpaceAt(text: string, offset: number): string | undefined {
  const [line = ''] = text.slice(text.lastIndexOf('\n', offset) + 1).split('\n', 1);
  const code = /[^\S \t\r]|\u200b/.exec(line)?.[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
  return (
    code && `this line has a ${code === '00A0' ? 'no-break' : 'special'} space (U+${code}); replace it with a plain one`
  );
}

/** The documents of a file, without empty ones. `place` begins the message of an InputError. */
export function parseYamlDocuments(text: string, place: string): unknown[] {
  if (text.length > LIMITS.yamlSize.value)
    throw new InputError(`${place}: larger than the limit of ${limitText('yamlSize')}; use repeat, or a case in code`);
  requireMemoryFor(text, 'yaml', place);
  const lineCounter = new LineCounter();
  const refuse = (offset: number, reason: string): InputError =>
    new InputError(`${place}: line ${lineCounter.linePos(offset).line}: ${printable(reason)}`);
  // The library compares each key with all others; Values does that in linear time.
  const documents = parseAllDocuments(text, {lineCounter, prettyErrors: false, uniqueKeys: false});
  return documents.flatMap(({errors: [error], contents}) => {
    if (error?.code === 'RESOURCE_EXHAUSTION') throw refuse(error.pos[0], TOO_DEEP);
    if (error !== undefined) throw refuse(error.pos[0], `not YAML: ${oddSpaceAt(text, error.pos[0]) ?? error.message}`);
    const {value} = new Values(refuse, lineCounter).of(contents, 0);
    return value === null ? [] : [value];
  });
}

/** The only document of a file; null: there is none. */
export function parseYaml(text: string, place: string): unknown {
  const [first = null, ...others] = parseYamlDocuments(text, place);
  if (others.length > 0) throw new InputError(`${place}: has ${others.length + 1} documents; keep one of them`);
  return first;
}

const TOO_MANY = `aliases expand to more than the limit of ${limitText('yamlValues')} values; use repeat for many steps`;

type Refuse = (offset: number, reason: string) => InputError;

/** Makes the values of one document. The library's toJS() limits the number of aliases and not their size, and forgets what was typed. */
class Values {
  private readonly refuse: Refuse;
  private readonly lineCounter: LineCounter;
  /** Undefined: the value of the anchor is not complete. */
  private readonly anchors = new Map<string, Part | undefined>();
  private mergedCount = 0;

  constructor(refuse: Refuse, lineCounter: LineCounter) {
    this.refuse = refuse;
    this.lineCounter = lineCounter;
  }

  of(node: ParsedNode | null, level: number): Part {
    if (node === null) return {value: null, count: 1, depth: 0};
    const [offset] = node.range;
    if (level > LIMITS.nesting.value) throw this.refuse(offset, TOO_DEEP);
    if (isAlias(node)) return this.alias(node.source, offset);
    if (node.anchor !== undefined) this.anchors.set(node.anchor, undefined);
    let part: Part;
    if (isScalar(node)) {
      const {value, source} = node;
      const isRead = typeof value === 'number' || typeof value === 'boolean';
      part = {value, count: 1, depth: 0, typed: isRead && source !== String(value) ? source : undefined};
    } else part = isMap(node) ? this.object(node, level) : this.list(node, level);
    if (part.depth > LIMITS.nesting.value) throw this.refuse(offset, TOO_DEEP);
    if (part.count > LIMITS.yamlValues.value) throw this.refuse(offset, TOO_MANY);
    if (node.anchor !== undefined) this.anchors.set(node.anchor, part);
    return part;
  }

  private alias(name: string, offset: number): Part {
    const part = this.anchors.get(name);
    if (part !== undefined) return part;
    const reason = this.anchors.has(name)
      ? `the alias *${name} is inside its own anchor, so it has no end`
      : `there is no anchor &${name} before this line; use quotes for a string: "*${name}"`;
    throw this.refuse(offset, reason);
  }

  private list(node: YAMLSeq.Parsed, level: number): Part {
    if (node.tag !== undefined && node.tag !== 'tag:yaml.org,2002:seq')
      throw this.refuse(node.range[0], `the tag ${node.tag} is not supported; remove it`);
    const items = node.items.map((item) => this.of(item, level + 1));
    const values = items.map(({value}) => value);
    return {...collection(values, items.entries()), items};
  }

  private object(node: YAMLMap.Parsed, level: number): Part {
    const fields = new Map<string, Part>();
    const own = new Set<string>();
    for (const pair of node.items) {
      const {key} = pair;
      if (isScalar(key) && key.type === 'PLAIN' && key.source === '<<') {
        for (const [name, part] of this.merged(pair, level)) if (!fields.has(name)) fields.set(name, part);
        continue;
      }
      const {value, typed, depth} = this.of(key, level + 1);
      if (depth > 0) throw this.refuse(key.range[0], 'a name cannot be a list or an object; use quotes for a string');
      const name = typed ?? String(value ?? '');
      if (own.has(name)) throw this.refuse(key.range[0], `${name} is given twice; remove one`);
      own.add(name);
      fields.set(name, this.of(pair.value, level + 1));
    }
    const object = Object.fromEntries([...fields].map(([name, {value}]) => [name, value]));
    LINES.set(object, this.lineCounter.linePos(node.range[0]).line);
    return {...collection(object, fields), fields};
  }

  /** The fields that `<<` brings; the first of a name counts (yaml.org/type/merge.html). */
  private *merged({key, value}: Pair<ParsedNode, ParsedNode | null>, level: number): Generator<[string, Part]> {
    const source = this.of(value, level + 1);
    for (const {fields} of source.items ?? [source]) {
      if (fields === undefined)
        throw this.refuse(key.range[0], '<< takes an object or a list of objects, as in <<: *name');
      // Merged fields are copied, so the size of the whole list would show too late.
      this.mergedCount += fields.size;
      if (this.mergedCount > LIMITS.yamlValues.value) throw this.refuse(key.range[0], TOO_MANY);
      yield* fields;
    }
  }
}

function collection(value: object, children: Iterable<readonly [string | number, Part]>): Part {
  let [count, depth] = [1, 1];
  let typed: Map<string, string> | undefined;
  for (const [name, child] of children) {
    count += child.count;
    depth = Math.max(depth, child.depth + 1);
    if (child.typed !== undefined) typed = (typed ?? new Map()).set(String(name), child.typed);
  }
  if (typed !== undefined) TYPED.set(value, typed);
  return {value, count, depth};
}
