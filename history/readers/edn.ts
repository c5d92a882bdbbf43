// history/readers/edn.ts: values in EDN, the notation of Clojure. edn-data parses them. It accepts brackets that do not match and text that is
// cut off, so this file finds the end of each value first.
import {parseEDNString} from 'edn-data';
import {LIMITS} from '../../base/limits.ts';
import {TOO_DEEP} from '../../base/parse-json.ts';

/** As edn-data returns it: a vector is an array, a keyword `{key}`, a symbol `{sym}`, a map a Map. */
export type Edn = null | boolean | number | bigint | string | object;

/** Text that is no EDN. The reader adds the place. */
export class EdnError extends Error {}

/** A string, a character, a comment, a bracket, a quote that nothing closes, or any other word. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\\.|;.*|[[\](){}"]|[^\s,[\](){}"\\;]+/g;
const CLOSERS: Readonly<Record<string, string>> = {'[': ']', '(': ')', '{': '}'};

/** Finds the ends of values, which may have several lines. Clojure prints each string on one. */
export class EdnScanner {
  private readonly closers: string[] = [];

  get isInside(): boolean {
    return this.closers.length > 0;
  }

  /** The offset after the next value or tag; undefined: it does not end in this line. Throws EdnError. */
  endIn(line: string, from: number): number | undefined {
    const {closers} = this;
    TOKEN.lastIndex = from;
    for (let match = TOKEN.exec(line); match !== null; match = TOKEN.exec(line)) {
      const [token] = match;
      if (token === '"') throw new EdnError('a string has no end');
      if (token === '[' || token === '(' || token === '{') {
        if (closers.push(CLOSERS[token] as string) > LIMITS.nesting.value) throw new EdnError(TOO_DEEP);
      } else if ((token === ']' || token === ')' || token === '}') && closers.pop() !== token)
        throw new EdnError(`${token} closes nothing`);
      if (closers.length === 0 && !/^[;#]/.test(token)) return TOKEN.lastIndex;
    }
    return undefined;
  }
}

/** One complete value. Throws EdnError. */
export function parseEdn(text: string): Edn {
  try {
    // Tags stay as they are: an error can have any.
    return parseEDNString(text, {mapAs: 'map', tagHandlers: {inst: (value: unknown) => value}}) as Edn;
  } catch (error) {
    throw new EdnError(`not EDN: ${(error as Error).message}`);
  }
}

/** The name of a keyword, without the colon; undefined: the value is none. */
export const keywordOf = (value: Edn | undefined): string | undefined =>
  (value as {key?: string} | null | undefined)?.key;

/** The value as Clojure prints it, for messages and as the name of a key. Different values have different texts. */
export function ednText(value: Edn): string {
  if (value === null) return 'nil';
  if (typeof value !== 'object') return typeof value === 'string' ? JSON.stringify(value) : String(value);
  if (Array.isArray(value)) return `[${value.map(ednText).join(' ')}]`;
  if (value instanceof Map) return `{${[...value].flat().map(ednText).join(' ')}}`;
  const {key, sym} = value as {key?: string; sym?: string};
  if (key !== undefined) return `:${key}`;
  return (
    sym ??
    `#${Object.entries(value)
      .map(([name, part]) => `${name} ${ednText(part as Edn)}`)
      .join(' ')}`
  );
}
