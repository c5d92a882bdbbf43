// server-core/gateway/json-values.ts: JSON as Go's encoding/json scans it. JSON.parse does not do: errors have Go's words, numbers keep their
// digits, a name may stand twice, each value has its place, and a body may have several values.
import {fromUtf8Text} from '../../base/byte-string.ts';

/** The body is no message; the client receives this text. */
export class JsonError extends Error {}

export interface JsonValue {
  readonly kind: 'object' | 'array' | 'string' | 'number' | 'bool' | 'null';
  readonly start: number;
  /** As it is written; of an object or array, the first character. */
  readonly token: string;
  /** The elements of an array; of an object, names and values in turn. */
  readonly parts: JsonValue[];
}

/** encoding/json: maxNestingDepth. */
const DEPTH_MAX = 10_000;
const SPACE = /[ \t\r\n]*/y;
const DIGITS = /\d*/y;
// biome-ignore lint/suspicious/noControlCharactersInRegex: they end a string, too
const PLAIN_TEXT = /[^"\\\x00-\x1f]*/y;
const ESCAPES: Readonly<Record<number, string>> = {7: 'a', 8: 'b', 9: 't', 10: 'n', 11: 'v', 12: 'f', 13: 'r'};

/** The first byte of a character, as Go's errors show it. encoding/json: quoteChar. */
function quoted(character: string): string {
  const byte = fromUtf8Text(character).charCodeAt(0);
  if (byte === 0x27 || byte === 0x5c) return `'\\${character}'`;
  if (byte in ESCAPES) return `'\\${ESCAPES[byte]}'`;
  return byte < 0x20 || byte === 0x7f ? `'\\x${byte.toString(16).padStart(2, '0')}'` : `'${String.fromCharCode(byte)}'`;
}

/** The values of a body, one after the other. */
export class JsonValues {
  readonly text: string;
  private readonly atEnd: string;
  private at = 0;

  /** `atEnd`: the error if the text ends inside a value. */
  constructor(text: string, atEnd = 'unexpected EOF') {
    this.text = text;
    this.atEnd = atEnd;
  }

  /** A string that is one value and no more. Throws JsonError. Go: json.Unmarshal. */
  static whole(text: string): JsonValue {
    const values = new JsonValues(text, 'unexpected end of JSON input');
    const value = values.next() ?? values.fail('');
    return values.peek() === undefined ? value : values.fail('after top-level value');
  }

  /** Undefined: only white space is left. Throws JsonError. Go: Decoder.Decode. */
  next(): JsonValue | undefined {
    if (this.peek() === undefined) return undefined;
    // No recursion: the depth is the client's choice.
    const open: JsonValue[] = [];
    for (;;) {
      let value = this.begin(open.length);
      open.at(-1)?.parts.push(value);
      if (isContainer(value) && !this.closes(value)) open.push(value);
      else {
        for (let inner = open.at(-1); inner !== undefined && this.endsAfterValue(inner); inner = open.at(-1)) {
          value = inner;
          open.pop();
        }
      }
      const inner = open.at(-1);
      if (inner === undefined) return value;
      if (inner.kind === 'object') inner.parts.push(this.name());
    }
  }

  private fail(where: string): never {
    const character = this.text.codePointAt(this.at);
    if (character === undefined) throw new JsonError(this.atEnd);
    throw new JsonError(`invalid character ${quoted(String.fromCodePoint(character))} ${where}`);
  }

  /** How many characters it has passed. */
  private pass(pattern: RegExp): number {
    const start = this.at;
    pattern.lastIndex = start;
    pattern.test(this.text);
    this.at = pattern.lastIndex;
    return this.at - start;
  }

  private peek(): string | undefined {
    this.pass(SPACE);
    return this.text[this.at];
  }

  private takes(characters: string): boolean {
    const character = this.text[this.at];
    if (character === undefined || !characters.includes(character)) return false;
    this.at++;
    return true;
  }

  private closes({kind}: JsonValue): boolean {
    this.peek();
    return this.takes(kind === 'object' ? '}' : ']');
  }

  private endsAfterValue(inner: JsonValue): boolean {
    if (this.closes(inner)) return true;
    if (this.takes(',')) return false;
    return this.fail(inner.kind === 'object' ? 'after object key:value pair' : 'after array element');
  }

  private name(): JsonValue {
    if (this.peek() !== '"') this.fail('looking for beginning of object key string');
    const name = this.begin(0);
    this.peek();
    return this.takes(':') ? name : this.fail('after object key');
  }

  /** A whole scalar, or the first character of a container. */
  private begin(depth: number): JsonValue {
    const first = this.peek() ?? '';
    const start = this.at;
    if (depth >= DEPTH_MAX && (first === '{' || first === '[')) this.fail('exceeded max depth');
    const kind = this.scan(first);
    return {kind, start, token: this.text.slice(start, this.at), parts: []};
  }

  private scan(first: string): JsonValue['kind'] {
    if (this.takes('{[')) return first === '{' ? 'object' : 'array';
    if (this.takes('"')) return this.string();
    if (/[-\d]/.test(first)) return this.number();
    const word = ['true', 'false', 'null'].find((one) => one[0] === first);
    if (word === undefined) return this.fail('looking for beginning of value');
    for (const letter of word) if (!this.takes(letter)) this.fail(`in literal ${word} (expecting '${letter}')`);
    return word === 'null' ? 'null' : 'bool';
  }

  private string(): 'string' {
    for (this.pass(PLAIN_TEXT); !this.takes('"'); this.pass(PLAIN_TEXT)) {
      if (!this.takes('\\')) this.fail('in string literal');
      if (this.takes('bfnrt\\/"')) continue;
      if (!this.takes('u')) this.fail('in string escape code');
      for (let count = 0; count < 4; count++)
        if (!this.takes('0123456789abcdefABCDEF')) this.fail('in \\u hexadecimal character escape');
    }
    return 'string';
  }

  private number(): 'number' {
    this.takes('-');
    if (!this.takes('0') && this.pass(DIGITS) === 0) this.fail('in numeric literal');
    if (this.takes('.') && this.pass(DIGITS) === 0) this.fail('after decimal point in numeric literal');
    if (!this.takes('eE')) return 'number';
    this.takes('+-');
    return this.pass(DIGITS) === 0 ? this.fail('in exponent of numeric literal') : 'number';
  }
}

const isContainer = ({kind}: JsonValue): boolean => kind === 'object' || kind === 'array';

/** The content of a string. */
export const textOf = ({token}: JsonValue): string => JSON.parse(token) as string;

/** The names of an object, each with its value, in the order of the text. */
export function* entriesOf({parts}: JsonValue): Generator<readonly [name: JsonValue, value: JsonValue]> {
  for (let at = 0; at < parts.length; at += 2) yield [parts[at] as JsonValue, parts[at + 1] as JsonValue];
}
