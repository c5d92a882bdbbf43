// reports/campaign/cause-lines.ts: the causes of a campaign in a given number of lines. The first causes get whole entries
// with their commands. As the room runs out, the others get one line each, and the rest is only counted.

import {counted} from '../format.ts';
import {requestText, whereText} from '../story/lead-text.ts';
import {clipped, WIDTH, wrapped} from '../wrap.ts';
import {regressionText} from './age-words.ts';
import type {CampaignReport, ReportedCause} from './campaign-report.ts';
import {dotted, factsText, labelText, notesText, rateText, smallText} from './cause-words.ts';
import {logCommand} from './log-line.ts';
import {nameText} from './named.ts';
import {statusWord} from './words.ts';

/** However many causes there are, so many have their whole entry. */
const WHOLE_MIN = 3;
const NOTES_LENGTH_MAX = 300;
/** Two lines. */
const CONDITIONS_LENGTH_MAX = 200;

interface Entry {
  readonly title: string;
  /** With the command. */
  readonly facts: readonly string[];
  readonly command: readonly string[];
  readonly notes: readonly string[];
  readonly needsNotes: boolean;
}

export const baselinePageLines = (path: string | undefined, folder: string, indent: string): string[] =>
  path === undefined ? [] : [`${indent}Both builds side by side: ${folder}${path}`];

/** A command is never cut or wrapped, and the size is a comment, so that the whole line can be pasted. */
function commandLines(cause: ReportedCause, indent: string): string[] {
  if (cause.command === undefined) return [];
  const line = `${indent}${logCommand(cause.command)}`;
  const size = `${cause.small?.isCutShort === true ? 'partly shrunk: ' : ''}${smallText(cause)}`;
  const whole = `${line}   # ${size}`;
  return [size === '' || whole.length > WIDTH ? line : whole];
}

const reproductionLines = ({reproduction}: ReportedCause, indent: string): string[] =>
  reproduction?.command === undefined
    ? []
    : [...wrapped(`${reproduction.text}:`, indent), `${indent}${logCommand(reproduction.command)}`];

function entriesOf(causes: readonly ReportedCause[], report: CampaignReport, folder: string): Entry[] {
  const widthOf = (textOf: (cause: ReportedCause, report: CampaignReport) => string): number =>
    Math.max(0, ...causes.map((cause) => textOf(cause, report).length));
  const indent = ' '.repeat(widthOf(statusWord) + 4);
  const severityWidth = widthOf(({severity}) => severity) + 2;
  const rateWidth = widthOf(rateText) + 2;
  const titleWidth = Math.min(
    widthOf(({title}) => title),
    WIDTH - indent.length - severityWidth - rateWidth,
  );
  return causes.map((cause, at) => {
    const head = `  ${statusWord(cause, report)}`.padEnd(indent.length) + cause.severity.padEnd(severityWidth);
    const name = nameText(cause);
    const isNamed =
      cause.status === 'resolved' ||
      `${clipped(cause.title, titleWidth)} ${labelText(cause)} ${cause.command}`.includes(name);
    const whole = dotted(isNamed ? '' : `Name: ${name}`, notesText(cause));
    // They are always shown, and an experiment can quote a huge request.
    const notes = cause.regression === undefined ? whole : clipped(whole, NOTES_LENGTH_MAX);
    const hasPlace = (cause.stack ?? cause.handler) !== undefined;
    const lead = [hasPlace ? `In ${whereText(cause)}` : '', requestText(cause), cause.variations].filter(Boolean);
    return {
      title: `${head}${clipped(cause.title, titleWidth).padEnd(titleWidth)}${rateText(cause, report).padStart(rateWidth)}`,
      facts: [
        ...(cause.regression ? wrapped(regressionText(cause), indent) : []),
        ...wrapped(factsText(cause, report), indent),
        ...lead.map((line) => clipped(indent + line, WIDTH)),
        ...(cause.conditions ? wrapped(clipped(cause.conditions, CONDITIONS_LENGTH_MAX), indent) : []),
      ],
      command: [...commandLines(cause, indent), ...reproductionLines(cause, indent)],
      notes: [...(notes === '' ? [] : wrapped(notes, indent)), ...baselinePageLines(cause.bothBuilds, folder, indent)],
      // What the baseline has shown is why the job fails.
      needsNotes: (cause.comparison ?? cause.regression) !== undefined && at === 0,
    };
  });
}

/** '12 further causes in the report: 2 NEW data, 10 NEW minor' */
export function furtherText(causes: readonly ReportedCause[], report: CampaignReport): string {
  const kinds = Map.groupBy(causes, (cause) => `${statusWord(cause, report)} ${cause.severity}`);
  const counts = [...kinds].map(([kind, {length}]) => `${length} ${kind}`);
  return `${counted(causes.length, 'further cause')} in the report: ${counts.join(', ')}`;
}

const extraOf = ({facts, command}: Entry): number => facts.length + command.length;

/** `causes`: in their order. `folder`: that of the report, for paths. */
export function causeLines(
  causes: readonly ReportedCause[],
  report: CampaignReport,
  folder: string,
  room: number,
): string[] {
  const all = entriesOf(causes, report, folder);
  const ofWhole = all.slice(0, WHOLE_MIN).reduce((sum, entry) => sum + extraOf(entry), 0);
  const titleRoom = room - ofWhole;
  const shownCount = all.length <= titleRoom ? all.length : Math.max(Math.min(WHOLE_MIN, all.length), titleRoom - 1);
  const further = causes.slice(shownCount);
  const last = further.length === 0 ? [] : wrapped(furtherText(further, report), '  ', '    ');
  const entries = all.slice(0, shownCount);
  let left = room - shownCount - last.length;
  let wholeCount = 0;
  for (const entry of entries) {
    if (wholeCount >= WHOLE_MIN && extraOf(entry) > left) break;
    left -= extraOf(entry);
    wholeCount++;
  }
  const lines = entries.flatMap(({title, facts, command, notes, needsNotes}, at) => {
    if (at >= wholeCount) return [title];
    const shown = needsNotes || notes.length <= left ? notes : [];
    left -= shown.length;
    return [title, ...facts, ...shown, ...command];
  });
  return [...lines, ...last];
}
