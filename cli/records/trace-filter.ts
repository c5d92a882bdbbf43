// cli/records/trace-filter.ts: which lines of a trace `replay --trace` prints. A trace of a few seconds has tens of thousands of lines.
import {InputError} from '../../base/input-error.ts';
import {formatTraceLine, type TraceLine} from '../../sim/trace.ts';
import {parseCount} from '../options/values.ts';

export interface TraceArguments {
  readonly trace?: boolean;
  readonly member?: string;
  readonly kind?: string;
  readonly last?: string;
}

/** Words that an error message proposes. */
const PROPOSED_MAX = 12;

/**
 * Returns a function that selects the lines to print. Throws InputError if the options are wrong; `members` are those of the run. The function throws
 * one too if no line has the text in --kind.
 */
export function traceFilter(
  {trace = false, member, kind, last}: TraceArguments,
  members: readonly string[],
): (lines: readonly TraceLine[]) => readonly TraceLine[] {
  const [unused] = Object.entries({member, kind, last}).filter(([, value]) => value !== undefined);
  if (!trace && unused !== undefined) throw new InputError(`--${unused[0]} selects lines of the trace: add --trace`);
  if (member !== undefined && !members.includes(member))
    throw new InputError(`--member ${member}: the members of this run are ${members.join(', ')}`);
  if (kind?.trim() === '') throw new InputError('--kind is empty: give a word of the lines, such as MsgApp or disk');
  const count = last === undefined ? undefined : parseCount(last, '--last', 1, Number.MAX_SAFE_INTEGER);
  return (lines) => {
    const ofKind = kind === undefined ? lines : lines.filter(({text}) => wordsPattern(kind).test(text));
    if (kind !== undefined && ofKind.length === 0 && lines.length > 0)
      throw new InputError(
        `--kind ${kind}: no line of this trace has it; frequent words are ${frequentWords(lines).join(', ')}`,
      );
    const chosen = member === undefined ? ofKind : ofKind.filter((line) => isAbout(line, member));
    return count === undefined ? chosen : chosen.slice(-count);
  };
}

/** Prints the lines that the filter selects. */
export function printTraceLines(
  lines: readonly TraceLine[],
  select: (lines: readonly TraceLine[]) => readonly TraceLine[] = (all) => all,
): void {
  for (const line of select(lines)) console.log(formatTraceLine(line));
}

/** The member wrote the line, or it is one of the two ends of a connection: `m1:2380>m2:40101`. */
const isAbout = ({subject, text}: TraceLine, member: string): boolean =>
  subject === member || text.split(/[ >]/).some((part) => part === member || part.startsWith(`${member}:`));

/** Whole words in any case: `MsgApp` does not select `MsgAppResp`. */
function wordsPattern(text: string): RegExp {
  const escaped = text.trim().replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`);
  return new RegExp(String.raw`(?<!\w)${escaped}(?!\w)`, 'i');
}

function frequentWords(lines: readonly TraceLine[]): string[] {
  const counts = new Map<string, number>();
  for (const {text} of lines)
    for (const [word] of text.matchAll(/(?<![\w/.:-])[A-Za-z]{3,}(?![\w/.:-])/g))
      counts.set(word, (counts.get(word) ?? 0) + 1);
  return [...counts]
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, PROPOSED_MAX)
    .map(([word]) => word);
}
