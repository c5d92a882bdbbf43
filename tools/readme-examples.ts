// tools/readme-examples.ts: the commands that the README and the guides show with their output, and whether a real result agrees with it.
import {EXIT_OK, EXIT_VIOLATION} from '../cli/exit-code.ts';

/** A command, and what must be true of it. */
export interface Example {
  readonly command: string;
  /** The first line of standard output; `…` stands for any text. Absent: any. */
  readonly firstLine?: string | undefined;
  readonly exitCode: number;
}

const SHOWN = /^\$ (npx etcdsim .*)\n((?:(?!\$ |```).*\n)*)/gm;
const FINDING = /^(?:FAILED|NOT SAFE)|: violation/m;
const SECONDS = /\d+(?:\.\d+)? s\b/g;

/** Each line that begins with `$ npx etcdsim`. The exit code follows from the output below it. */
export function examplesIn(markdown: string): Example[] {
  return [...markdown.matchAll(SHOWN)].map(([, command = '', output = '']) => ({
    command,
    firstLine: output.split('\n').find((line) => line.trim() !== ''),
    exitCode: FINDING.test(output) ? EXIT_VIOLATION : EXIT_OK,
  }));
}

/** What is not as shown; undefined if the result agrees. Real time differs between machines, and so do the widths of columns. */
export function differenceFrom({firstLine, exitCode}: Example, status: number, stdout: string): string | undefined {
  if (status !== exitCode) return `exit code ${status}, expected ${exitCode}`;
  if (firstLine === undefined) return undefined;
  const plain = (line: string) => line.trim().replace(/\s+/g, ' ').replace(SECONDS, 's');
  const parts = plain(firstLine)
    .split(/ ?… ?/)
    .map((part) => part.replace(/[^\w ]/g, '\\$&'));
  const [first = ''] = stdout.trimStart().split('\n', 1);
  return new RegExp(`^${parts.join('.*')}$`).test(plain(first)) ? undefined : `the first line is not: ${firstLine}`;
}
