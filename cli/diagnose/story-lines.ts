// cli/diagnose/story-lines.ts: what has happened to each member, as text.
import {printable} from '../../base/printable.ts';
import type {Ending, MemberStory, Moment, Process} from '../../deployment/examination/logs/story.ts';
import {counted, grouped} from '../../reports/format.ts';
import {paragraph} from '../output/field.ts';

/** Our own words are wrapped. Those of a log stay on one line, so that they can be searched for. */
export const wrapped = (text: string, head = ''): string[] => paragraph(head, printable(text), 120);

const ENDINGS: Readonly<Record<Ending['how'], (text: string) => string>> = {
  signal: (signal) => `was stopped from outside, by ${signal}`,
  fatal: (words) => `exited: ${words}`,
  panic: (words) => `panicked: ${words.replace(/^panic: /, '')}`,
  reported: (words) => `ended: ${words}`,
  closed: () => 'shut down, and gave no reason',
};

type Row = readonly [at: Moment | undefined, text: string, isQuote?: true];

function rowsOf({start, release, hasServed, stalls, end, count, until}: Process, isLast: boolean): Row[] {
  const started = `started${release === undefined ? '' : ` ${release}`}${hasServed ? ', and became ready' : ''}`;
  const noEnd = 'vanished without an end: a kill, a lack of memory, a power cut, or a gap in the log';
  const rows: Row[] = [];
  if (start !== undefined) rows.push([start, started]);
  for (const stall of stalls)
    rows.push([stall, `stalled: the slowest ${stall.kind === 'apply' ? 'request' : stall.kind} took ${stall.took}`]);
  if (end !== undefined) rows.push([end, ENDINGS[end.how](end.text), true]);
  else if (!isLast) rows.push([undefined, noEnd]);
  if (count > 1)
    rows.push([until, `the same ${count === 2 ? 'once more' : `${grouped(count - 1)} more times`}, up to here`]);
  if (end === undefined && isLast && rows.length > 0) rows.push([undefined, 'the log ends without an exit']);
  return rows;
}

function memberLines({source, member, processes, omittedCount}: MemberStory): string[] {
  const rows = processes.flatMap((process, i) => rowsOf(process, i === processes.length - 1));
  if (rows.length === 0) return [];
  const places = rows.map(([at]) => (at === undefined ? '' : `${at.time ?? ''} line ${at.number}`.trim()));
  const width = Math.max(...places.map(({length}) => length));
  return [
    '',
    ...wrapped(`What happened${member === undefined ? '' : ` to ${member}`} in ${source}:`),
    ...rows.flatMap(([, text, isQuote], i) => {
      const head = `  ${places[i]?.padEnd(width)}  `;
      return isQuote ? head + text : wrapped(text, head);
    }),
    ...(omittedCount === 0 ? [] : [`  Not shown: ${counted(omittedCount, 'start')} in between.`]),
  ].map(printable);
}

export const storyLines = (stories: readonly MemberStory[]): string[] => stories.flatMap(memberLines);
