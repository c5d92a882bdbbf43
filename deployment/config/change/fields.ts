// deployment/config/change/fields.ts: a file as a flat list of fields, without what a reader has taken from it.
// Two such lists differ only where the meaning can differ: not by comments, quotes, or the order of keys.
import type {Node} from 'yaml';
import {isMap, isScalar, isSeq} from 'yaml';
import {lineNumbersOf} from '../lines.ts';
import type {ConfigFile, Place, Span} from '../member-config.ts';
import type {Tree} from '../yaml-tree.ts';

export interface Field extends Place {
  /** As in `spec`, `containers`, `[etcd]`, `image`. */
  readonly keys: readonly string[];
  /** It can be a secret: never print it. */
  readonly value: string;
}

export const pathOf = (keys: readonly string[]): string =>
  keys.map((key, at) => (at === 0 || key.startsWith('[') ? key : `.${key}`)).join('');

/** Lines keep their numbers. `start`: where the text is in its file. */
function blanked(text: string, start: number, spans: readonly Span[]): string {
  return spans.reduce((rest, span) => {
    const [from, to] = [Math.max(0, span.start - start), Math.max(0, span.end - start)];
    return rest.slice(0, from) + rest.slice(from, to).replace(/[^\n]/g, ' ') + rest.slice(to);
  }, text);
}

const wordsIn = (line: string): string =>
  line
    .replace(/^\s*[#;].*|\\\s*$/, '')
    .replace(/\s+/g, ' ')
    .trim();

/** Of a unit, a file of variables or a script. A field is what the lines `KEY=…` set, or else all commands. */
export function fieldsOfText({path, text}: ConfigFile, taken: readonly Span[]): Field[] {
  const [lines, numbers] = [text.split('\n'), lineNumbersOf(text)];
  const fields: Field[] = [];
  let key = '';
  for (const [at, rest] of blanked(text, 0, taken).split('\n').entries()) {
    const [, assigned, value = ''] = /^(?:export\b ?)?(?:([\w.-]+) ?= ?)?(.*)/.exec(wordsIn(rest)) ?? [];
    const isContinued = /\\\s*$/.test(lines[at - 1] ?? '');
    if (!isContinued) key = assigned ?? 'commands';
    const words = isContinued ? wordsIn(rest) : value;
    // An empty directive resets those before it, but one whose value was taken does not.
    const isReset = assigned !== undefined && rest === lines[at];
    if (isReset || !/^["' ]*$|^\[\w+\]$/.test(words))
      fields.push({keys: [key], value: words, path, line: numbers[at] ?? 0});
  }
  return fields;
}

/** What Kubernetes and Compose tell the items of a list apart by. */
const nameOfItem = (tree: Tree, item: Node): string | undefined =>
  tree.text(item, 'mountPath') ?? tree.text(item, 'name') ?? tree.text(item, 'metadata', 'name');

/** All that is at or below the node. A list of words is one field. */
export function fieldsOfNode(
  tree: Tree,
  node: Node | undefined,
  keys: readonly string[],
  taken: readonly Span[],
): Field[] {
  if (node === undefined || (isScalar(node) && node.value === null)) return [];
  const {path, line, span, text} = tree.word(node);
  const {start = -1, end = -1} = span ?? {};
  const within = taken.filter((one) => one.start < end && start < one.end);
  if (within.some((one) => one.start <= start && end <= one.end)) return [];
  const field = (value: string): Field[] => [{keys, value, path, line}];
  if (isMap(node)) {
    const pairs = tree.pairs(node);
    // What `<<` merges into an object is elsewhere in the file, so every span is passed on.
    return pairs.length === 0
      ? field('{}')
      : pairs.flatMap(({key, value}) => fieldsOfNode(tree, value, [...keys, key], taken));
  }
  if (isSeq(node))
    return tree.items(node).flatMap((item, at) => {
      const own = isScalar(item) ? [] : [`[${nameOfItem(tree, item) ?? at}]`];
      return fieldsOfNode(tree, item, [...keys, ...own], taken);
    });
  if (within.length === 0) return field(text);
  const lines = blanked(tree.source(node), start, within).split('\n');
  return field(lines.map(wordsIn).filter(Boolean).join(' '));
}

export interface Difference extends Place {
  readonly keys: readonly string[];
  /** The first keys, up to the object that only one side has. */
  readonly shownKeys: readonly string[];
  /** Undefined: that side lacks the field. */
  readonly before: string | undefined;
  readonly after: string | undefined;
}

export function differencesOf(before: readonly Field[], after: readonly Field[]): Difference[] {
  const byPath = (fields: readonly Field[]): Map<string, Field[]> =>
    Map.groupBy(fields, ({keys}) => JSON.stringify(keys));
  const [olds, news] = [byPath(before), byPath(after)];
  const joined = (fields: readonly Field[] | undefined): string | undefined =>
    fields?.map(({value}) => value).join('\n');
  return [...new Map([...olds, ...news])].flatMap(([key, [field]]): Difference[] => {
    const [old, next] = [joined(olds.get(key)), joined(news.get(key))];
    if (old === next || field === undefined) return [];
    const {keys, path, line} = field;
    const others = old === undefined ? before : after;
    const isShared = (count: number): boolean =>
      others.some((one) => keys.slice(0, count).every((own, at) => one.keys[at] === own));
    const firstOwn = keys.findIndex((_, at) => !isShared(at + 1));
    return [{keys, shownKeys: firstOwn < 0 ? keys : keys.slice(0, firstOwn + 1), path, line, before: old, after: next}];
  });
}
