// base/parse-memory.ts: refuses a text whose values would not fit into memory. V8 ends the whole process if a parser runs out of it,
// and the size of a file says little: `{},` takes 40 times its length. A fixed limit would lock out records that a larger machine can read.
import {InputError} from './input-error.ts';

/** Bytes for each character, for each list or object, and for each further value, with the copy that a schema makes. */
const COSTS = {
  json: {character: 2, collection: 150, value: 30},
  yaml: {character: 40, collection: 1_500, value: 1_300},
} as const;

/** A shorter text always fits. */
const LENGTH_MIN = 200_000;

let availableBytes = (): number => Number.POSITIVE_INFINITY;

/** Parsers do not know their machine, so the program tells them. */
export function limitParsing(bytes: () => number): void {
  availableBytes = bytes;
}

/** For zod's safeParse(), which otherwise keeps an issue for each of millions of wrong values. */
export const FIRST_ISSUE = {reportInput: false, abortEarly: true} as const;

const VALUES_BY_HAND_MAX = 50_000;

const valueCountOf = (value: unknown): number =>
  typeof value === 'object' && value !== null
    ? Object.values(value).reduce<number>((sum, part) => sum + valueCountOf(part), 1)
    : 1;

/** For a file that people write: they want all its mistakes at once, unless it is too large for that. */
export const issuesFor = (value: unknown): typeof FIRST_ISSUE | undefined =>
  valueCountOf(value) > VALUES_BY_HAND_MAX ? FIRST_ISSUE : undefined;

/** One such character makes V8 store two bytes for each. */
const isWide = (text: string): boolean => /[\u0100-\uffff]/.test(text);

function neededBytes(text: string, format: keyof typeof COSTS): number {
  const {character, collection, value} = COSTS[format];
  let bytes = character * text.length + (isWide(text) ? 2 * text.length : 0);
  let isQuoted = false;
  for (let at = 0; at < text.length; at++) {
    const one = text[at];
    if (isQuoted && one === '\\') at++;
    // In YAML, a quote can also stand in a comment or a plain value.
    else if (one === '"') isQuoted = !isQuoted && format === 'json';
    else if (isQuoted) continue;
    else if (one === '{' || one === '[') bytes += collection;
    else if (one === ',' || (format === 'yaml' && (one === '\n' || one === ':' || one === '-'))) bytes += value;
  }
  return bytes;
}

const gigabytes = (bytes: number): string => `${(bytes / 1e9).toFixed(1)} GB`;

/** `place` begins the message of the InputError. */
export function requireMemoryFor(text: string, format: keyof typeof COSTS, place: string): void {
  if (text.length >= LENGTH_MIN) requireBytes(neededBytes(text, format), place);
}

/** While a file is read, its bytes, their pieces of text and the whole text are all in memory. */
const COPIES_IN_READING = 3;

/** For JSON files that stay in memory together. The function returns what `read` does, or throws InputError. */
export function sharedMemory(place: string): (byteCount: number, read: () => string) => string {
  let needed = 0;
  return (byteCount, read) => {
    requireBytes(needed + COPIES_IN_READING * byteCount, place, 'at least');
    const text = read();
    needed += neededBytes(text, 'json');
    requireBytes(needed, place, 'at least');
    return text;
  };
}

/** The pieces stay in memory beside their text. Throws InputError. */
export function joinedText(pieces: readonly string[], place: string): string {
  const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
  if (length >= LENGTH_MIN) requireBytes(length * (pieces.some(isWide) ? 4 : 2), place);
  return pieces.join('');
}

function requireBytes(needed: number, place: string, precision: 'about' | 'at least' = 'about'): void {
  const available = availableBytes();
  if (needed > available)
    throw new InputError(
      `${place}: reading it needs ${precision} ${gigabytes(needed)} of memory, and ${gigabytes(available)} are available; make it smaller, or use a larger machine and raise --max-old-space-size in NODE_OPTIONS`,
    );
}
