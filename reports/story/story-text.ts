// reports/story/story-text.ts: a story in lines for a terminal or a log. The order is that of every answer: what failed, the events that matter, what etcd
// guarantees, what makes it pass, the cause, what to do, where to continue.

import {counted, reproductionTitle} from '../format.ts';
import {isOnlyExpected, promiseOf} from '../guarantees.ts';
import {type BinaryCommands, shellWord} from '../reproduce.ts';
import {causeLines, isNewInBinary, modelLines, REPORT_PRIVATELY, secondNote, unknownText} from './cause-text.ts';
import {requestText} from './lead-text.ts';
import type {RunSize, Story, StoryFrame, Variant} from './story.ts';
import {isReduced, plain} from './story.ts';

/** Where the files of the story are, as the user's shell takes them. */
export interface StoryPlaces extends BinaryCommands {
  readonly page?: string | undefined;
  /** The command that replays the small run. */
  readonly reproduce: string;
  /** The command that explains the small run, and so makes it smaller. */
  readonly shrink?: string | undefined;
  /** Of binaries in the small run. */
  readonly logs?: readonly string[] | undefined;
}

/** Digits after the point, so that no two events have the same time unless they are simultaneous. */
function secondsOf(times: readonly number[]): (us: number) => string {
  const sorted = times.toSorted((a, b) => a - b);
  const gaps = sorted.flatMap((us, at) => (at === 0 || us === sorted[at - 1] ? [] : [us - (sorted[at - 1] as number)]));
  const digits = gaps.some((gap) => gap < 10_000) ? 4 : 2;
  return (us) =>
    `${Math.floor(us / 1_000_000)}.${String(us % 1_000_000)
      .padStart(6, '0')
      .slice(0, digits)} s`;
}

/** In place of a guarantee of etcd. */
export const OWN_ASSERTION = "What failed is an expectation of the case itself, not one of etcdsim's checks.";

/** The first line. `runs`: which runs of a campaign fail. */
export const failedLine = ({title}: Pick<Story, 'title'>, runs?: string): string =>
  `FAILED  ${title}${runs === undefined ? '' : ` (${runs})`}.`;

export const CHANGED_TITLE = 'Changed functions that the reproduction executes';
const CHANGED_SHOWN = 10;

function frameLines(frames: readonly StoryFrame[], indent: number): string[] {
  const width = Math.max(0, ...frames.map(({name}) => name.length));
  return frames.map(
    ({name, file, line, isChanged}) =>
      `${' '.repeat(indent)}${name.padEnd(width)}  ${file}:${line}${isChanged === true ? '   changed' : ''}`,
  );
}

/** The events, each with its stack. */
export function eventLines({events, binary}: Story): string[] {
  const seconds = secondsOf(events.map(({atUs}) => atUs));
  const width = Math.max(0, ...events.map(({atUs}) => seconds(atUs).length));
  const {changed = []} = binary ?? {};
  const more = changed.length > CHANGED_SHOWN ? [`  and ${changed.length - CHANGED_SHOWN} more`] : [];
  return [
    ...events.flatMap(({atUs, text, stack = []}) => [
      `  ${seconds(atUs).padStart(width)}  ${plain(text)}`,
      ...frameLines(stack, width + 6),
    ]),
    ...(changed.length === 0
      ? []
      : ['', `${CHANGED_TITLE}:`, ...frameLines(changed.slice(0, CHANGED_SHOWN), 2), ...more]),
  ];
}

export const ACTIONS_TITLE = 'The actions of the reproduction';

export const actionLines = ({actions}: Story): string[] =>
  actions === undefined ? [] : ['', `${ACTIONS_TITLE}:`, ...actions.map((line) => `  ${line}`)];

export const lastLinesTitle = (member: string): string => `The last lines in the log of ${member}`;

export const rateText = ({failedCount, runCount}: NonNullable<Story['rate']>): string =>
  `fails with ${failedCount} of ${counted(runCount, 'other seed')}`;

export const WARNING_TITLE = 'A mistake in its requests';
export const OUTPUT_TITLE = 'The last output of your program';
const OUTPUT_SHOWN = 10;

/** What happened to the user's program, and what it printed last. */
export function programLines(story: Story): string[] {
  const output = (story.output ?? []).slice(-OUTPUT_SHOWN).map((line) => `  ${line}`);
  const printed = output.length === 0 ? [] : ['', `${OUTPUT_TITLE}:`, ...output];
  const warnings = (story.warnings ?? []).map(({rule, message}) => `${WARNING_TITLE} (${rule}): ${message}.`);
  return [failedLine(story), ...warnings, plain(story.why), '', ...eventLines(story), ...printed];
}

/** The story in lines without line ends. */
export function storyLines(
  story: Story,
  {page, reproduce, shrink, debug, report, fix, bisect, logs = []}: StoryPlaces,
): string[] {
  const {guarantee, variants, cause, harmsClients, original, small, run} = story;
  const lines =
    cause.kind === 'program'
      ? programLines(story)
      : [
          failedLine(story),
          ...verdictLines(story),
          '',
          ...eventLines(story),
          '',
          guarantee.check === 'expectation'
            ? OWN_ASSERTION
            : isOnlyExpected(guarantee.check)
              ? `Expected, although etcd does not promise it: ${guarantee.text}.`
              : `${promiseOf(guarantee.check)}: ${guarantee.text} (${guarantee.source}).`,
        ];
  if (story.second !== undefined) lines.push(secondNote(story.second).join(': '));
  if (!harmsClients && story.isInProgram !== true) lines.push('No client was harmed in the runs that were tried.');
  // The unchanged run alone says nothing about what makes it pass.
  if (variants.length > 1) lines.push(variantsText(variants));
  if (story.lead?.variations !== undefined) lines.push(requestText(story.lead), `${story.lead.variations}.`);
  if (cause.kind === 'known-bug') lines.push(`Affected: ${cause.affects}`, `What to do: ${cause.workaround}`);
  lines.push(...actionLines(story));
  // A run from which nothing was removed is the smallest one only if the search has tried everything.
  const isSmall = isReduced(story) || (small.trials > 0 && small.isUnfinished !== true);
  lines.push(
    '',
    `${isSmall ? reproductionTitle(small.isUnfinished) : 'Not reduced'}: ${sizeText(small)}${originalText(original, small)}`,
  );
  if (story.rate !== undefined && variants.length <= 1) lines.push(`It ${rateText(story.rate)}.`);
  if (page !== undefined) lines.push(`  open       ${shellWord(page)}`);
  lines.push(
    `  reproduce  ${reproduce}`,
    `  original   ${run.command}`,
    `  etcd       ${(story.binary?.builds ?? run.releases).join(', ')}`,
  );
  if (logs.length > 0) lines.push(`  logs       ${logs.map((path) => shellWord(path)).join(' ')}`);
  if (debug !== undefined) lines.push(`  debug      ${debug}`);
  if (report !== undefined) lines.push(`  report     ${report}`);
  if (fix !== undefined) lines.push(`  try a fix  ${fix}`);
  if (bisect !== undefined) lines.push(`  bisect     ${bisect}`);
  if (small.isUnfinished === true)
    lines.push(`Shrinking stopped at its limit.${shrink === undefined ? '' : ` To continue: ${shrink}`}`);
  return lines;
}

function verdictLines(story: Story): string[] {
  const {cause, variants, binary, guarantee} = story;
  if (cause.kind !== 'new') return causeLines(cause, variants);
  const isOwnAssertion = guarantee.check === 'expectation';
  if (binary !== undefined) return [...modelLines(story), ...(isNewInBinary(story) ? [REPORT_PRIVATELY] : [])];
  return isOwnAssertion ? [`${unknownText(cause)} Check what the case expects.`] : causeLines(cause, variants);
}

/** 'Same run, 20 seeds each: 14 fail unchanged, 0 with fsync first, …' */
function variantsText(variants: readonly Variant[]): string {
  const [first] = variants;
  const rows = variants.map(({failed, change}, at) => (at === 0 ? `${failed} fail unchanged` : `${failed} ${change}`));
  return `Variations of this run, with ${counted(first?.runs ?? 0, 'seed')} each: ${rows.join(', ')}.`;
}

/** The progress of the search for a small case. */
export const shrinkText = (trials: number, trialsMax: number, best?: RunSize): string =>
  `run ${trials} of at most ${trialsMax}${best === undefined ? '' : `: ${sizeText(best)}`}`;

function sizeText({faults, steps, members, operations, requests, repetitions}: RunSize): string {
  const parts = [
    faults > 0 ? counted(faults, 'fault') : '',
    steps > 0 ? counted(steps, 'step') : '',
    counted(members, 'member'),
    requests === undefined ? counted(operations, 'operation') : counted(requests, 'request'),
    repetitions === undefined ? '' : counted(repetitions, 'repetition'),
  ];
  return parts.filter((part) => part !== '').join(', ');
}

const originalText = (original: RunSize, small: RunSize): string =>
  sizeText(original) === sizeText(small) ? '' : ` (the original run: ${sizeText(original)})`;
