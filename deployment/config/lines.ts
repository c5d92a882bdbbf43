// deployment/config/lines.ts: the line numbers in a file, and in an excerpt of it.
// An excerpt has one comment in place of each run of omitted lines. The comment has their number, so messages and diffs
// name the lines of the whole file, also after the excerpt was edited.

/** From the start of one line to the start of another, as offsets in a text. */
export type LineRange = readonly [start: number, end: number];

interface LineIndex {
  readonly text: string;
  readonly starts: readonly number[];
  readonly numbers: readonly number[];
}

/** No user's comment begins with a character of Unicode's private use area. */
const OMITTED = '#\u{E000}';

/** A file has many settings, and each needs its line. Readers go back and forth between a few files. */
let indexed: LineIndex[] = [];
const INDEXED_MAX = 4;

function newIndex(text: string): LineIndex {
  const [starts, numbers]: [number[], number[]] = [[], []];
  let [start, number] = [0, 1];
  for (const line of text.split('\n')) {
    starts.push(start);
    numbers.push(number);
    start += line.length + 1;
    number += (line.startsWith(OMITTED) && Number(line.slice(OMITTED.length))) || 1;
  }
  return {text, starts, numbers};
}

function indexOf(text: string): LineIndex {
  const index = indexed.find((one) => one.text === text) ?? newIndex(text);
  if (indexed[0] !== index) indexed = [index, ...indexed.filter((one) => one !== index)].slice(0, INDEXED_MAX);
  return index;
}

/** For each line of the text, its number in the file. */
export const lineNumbersOf = (text: string): readonly number[] => indexOf(text).numbers;

export function lineAt(text: string, offset: number): number {
  const {starts, numbers} = indexOf(text);
  let [low, high] = [0, starts.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((starts[middle] as number) <= offset) low = middle + 1;
    else high = middle;
  }
  return numbers[low - 1] ?? 0;
}

/** Of a YAML text. The ranges can overlap. */
export function excerptOf(text: string, kept: readonly LineRange[]): string {
  const pieces: string[] = [];
  let done = 0;
  for (const [start, end] of [...kept.toSorted(([a], [b]) => a - b), [text.length, text.length] as const]) {
    if (start > done) pieces.push(`${OMITTED}${lineAt(text, start) - lineAt(text, done)}\n`);
    pieces.push(text.slice(Math.max(start, done), end));
    done = Math.max(done, end);
  }
  return pieces.join('');
}
