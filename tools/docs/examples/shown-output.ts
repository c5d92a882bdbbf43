// tools/docs/examples/shown-output.ts: whether the output that a page shows is what a command has printed.
// A line `…` stands for any number of lines, and `…` within a line for any text. Nothing else is masked, so a page must
// write `…` for real time.
import {EXIT_OK, EXIT_UNKNOWN, EXIT_VIOLATION} from '../../../cli/exit-code.ts';

export const OMISSION = '…';

/** Without the empty lines around it, and without spaces at the ends of lines, which editors remove. */
export const linesOf = (output: string): string[] =>
  output.trim() === ''
    ? []
    : output
        .replace(/^\s*\n/, '')
        .trimEnd()
        .split('\n')
        .map((line) => line.trimEnd());

export function isLineShown(shown: string, line: string): boolean {
  const parts = shown.split(OMISSION).map((part) => part.replaceAll(/[^\w ]/g, (sign) => `\\${sign}`));
  return new RegExp(`^${parts.join('.*')}$`).test(line);
}

export function isShown(shown: readonly string[], lines: readonly string[]): boolean {
  // The numbers of lines that the shown lines so far can stand for, in ascending order.
  let counts = [0];
  for (const one of shown) {
    const [least] = counts;
    if (least === undefined) return false;
    counts =
      one === OMISSION
        ? Array.from({length: lines.length - least + 1}, (_, more) => least + more)
        : counts.filter((at) => at < lines.length && isLineShown(one, lines[at] ?? '')).map((at) => at + 1);
  }
  return counts.includes(lines.length);
}

/** The exit code that a reader expects from the verdict in these lines. */
export function exitCodeOf(shown: readonly string[]): number {
  const text = shown.join('\n');
  if (/^(?:FAILED|NOT SAFE|WRITES (?:ARE|MAY BE) LOST)|: violation/m.test(text)) return EXIT_VIOLATION;
  return /^(?:UNDECIDED|NOT ENOUGH)/m.test(text) ? EXIT_UNKNOWN : EXIT_OK;
}
