// reports/campaign/markdown.ts: a campaign as GitHub's Markdown, for summary.md and the job summary. It has no links: a
// job summary has no files next to it.

import {listedName} from '../../base/case-path.ts';
import {printable} from '../../base/printable.ts';
import {changeAdvice, changeCounts, changeFacts, changeWithLine} from '../baseline/baseline-words.ts';
import {
  COST_HEADS,
  costAdvice,
  costCells,
  costText,
  placeLines,
  pprofCommand,
  shownCosts,
} from '../baseline/cost-words.ts';
import {triedLines} from '../baseline/experiment-words.ts';
import {grouped} from '../format.ts';
import {requestText, stackLines, whereText} from '../story/lead-text.ts';
import {clipped, WIDTH} from '../wrap.ts';
import {regressionText} from './age-words.ts';
import type {CampaignReport, ReportedCause} from './campaign-report.ts';
import {furtherText} from './cause-lines.ts';
import {
  buildsText,
  commandsOf,
  dotted,
  foldedText,
  labelText,
  nightsText,
  rateText,
  shareText,
  smallText,
  smallTitle,
} from './cause-words.ts';
import {missedRanges, missedText} from './coverage-rows.ts';
import {nameText} from './named.ts';
import {contextParts, dayText, firstLine, scenariosText, sortedCauses, statusWord, trustRows} from './words.ts';

/** GitHub drops a larger summary of a step completely. */
export const SUMMARY_BYTES_MAX = 1024 * 1024;
const TEXT_LENGTH_MAX = 1000;
/** The summary must fit on a screen or two. index.html has all causes. */
const CAUSES_SHOWN = 18;
const DETAILS_SHOWN = 10;
const NIGHTS_SHOWN = 14;
const RANGES_SHOWN = 200;
const SIGNS = {good: '✓', warn: '!', bad: '✗'} as const;
const CUT = '\nThe rest does not fit here: see index.html.\n';

/** The text, with at most that many bytes. Causes give way to "Can it be trusted?", the last ones first. */
export function summaryMarkdown(report: CampaignReport, bytesMax = SUMMARY_BYTES_MAX): string {
  const head = `## ${text(firstLine(report))}\n\n${text(contextParts(report).join(' · '))}\n`;
  const rest = [
    changePart(report),
    costPart(report),
    nightsTable(report),
    trustTable(report),
    missedLines(report),
    experimentLines(report),
    scenarioTable(report),
  ].filter((part) => part !== '');
  const reserved = Math.min(bytesOf(rest.join('')), bytesMax / 2);
  const start = within([head, ...causeParts(report)], bytesMax - reserved);
  return start + within(rest, bytesMax - bytesOf(start));
}

const bytesOf = (part: string): number => new TextEncoder().encode(part).length;

/** The first parts that fit, and a note if there are others. */
function within(parts: readonly string[], bytesMax: number): string {
  const whole = parts.join('');
  if (bytesOf(whole) <= bytesMax) return whole;
  let left = bytesMax - CUT.length;
  if (left < 0) return '';
  const count = parts.findIndex((part) => {
    left -= bytesOf(part);
    return left < 0;
  });
  return parts.slice(0, count).join('') + CUT;
}

/** A table with a row for each of the first causes, and then their folded details. */
function causeParts(report: CampaignReport): string[] {
  const all = sortedCauses(report);
  if (all.length === 0) return [];
  const [causes, further] = [all.slice(0, CAUSES_SHOWN), all.slice(CAUSES_SHOWN)];
  const rows = causes.map((cause) =>
    tableRow([
      statusWord(cause, report),
      cause.severity,
      `<b>${text(cause.title)}</b><br>${text(dotted(regressionText(cause), whereText(cause), labelText(cause)))}`,
      rateText(cause, report),
      [nightsText(cause, report), buildsText(cause, report)].filter(Boolean).map(text).join('<br>'),
    ]),
  );
  const head = table(['status', 'severity', 'cause', 'rate', 'seen'], [], '---');
  const rest = further.length === 0 ? [] : [`\n${text(furtherText(further, report))}.\n`];
  return [`\n${head}`, ...rows, ...rest, ...causes.slice(0, DETAILS_SHOWN).map((one) => causeDetails(one, report))];
}

function causeDetails(cause: ReportedCause, report: CampaignReport): string {
  const share = shareText(cause, report);
  const small = smallText(cause);
  const facts = [
    `Name: ${nameText(cause)}.`,
    cause.request === undefined ? '' : `${requestText(cause)}.`,
    cause.variations === undefined ? '' : `${cause.variations}.`,
    cause.conditions === undefined ? '' : `${cause.conditions}.`,
    foldedText(cause),
    share && `Runs: ${share}.`,
    small && `${smallTitle(cause)}: ${small}.`,
  ];
  const blocks = `${codeBlock(commandsOf(cause), 'sh')}${codeBlock(stackLines(cause), 'text')}`;
  return folded(
    dotted(statusWord(cause, report), cause.title),
    `\n${facts.filter(Boolean).map(text).join(' ')}\n${blocks}`,
  );
}

/** The title is in HTML, where a backslash escapes nothing. */
function folded(title: string, body: string): string {
  const summary = clipped(printable(title), WIDTH).replace(/[<>&]/g, (sign) => `&#${sign.charCodeAt(0)};`);
  return `\n<details><summary>${summary}</summary>\n${body}\n</details>\n`;
}

function changePart({change}: CampaignReport): string {
  if (change === undefined) return '';
  const kinds = change.differences.map((one) => `\n- ${text(changeWithLine(one))}. ${text(changeFacts(one))}`);
  const advice = changeAdvice(change);
  return `\n### What the change does\n\n${text(changeCounts(change))}\n${kinds.join('')}\n${advice === undefined ? '' : `\n${text(advice)}\n`}`;
}

function costPart({cost}: CampaignReport): string {
  if (cost === undefined) return '';
  const {shown, rest} = shownCosts(cost);
  if (shown.length === 0) return `\nCost: ${costText(cost)}.\n`;
  const places = shown.flatMap((one) => {
    const lines = [...placeLines(one), pprofCommand(one) ?? []].flat();
    return lines.length === 0 ? [] : [costCells(one).slice(0, 2).join(': '), ...lines.map((line) => `  ${line}`)];
  });
  const body = table(COST_HEADS, shown.map(costCells), '---');
  const notes = text([`${costText(cost)}.`, rest, costAdvice(cost)].filter(Boolean).join(' '));
  return `\n### Cost\n\n${body}\n${notes}\n${foldedList('The code behind these differences', places)}`;
}

/** After a long list of causes, only a problem of the campaign itself must catch the eye. */
const hasManyCauses = ({causes}: CampaignReport): boolean => causes.length > DETAILS_SHOWN;

function nightsTable(report: CampaignReport): string {
  const {nights, date} = report;
  if (nights.length < 2) return '';
  const rows = nights.slice(-NIGHTS_SHOWN).map((night) => {
    const counts = Object.values(night.causes);
    const failed = counts.reduce((sum, count) => sum + count, 0);
    return [dayText(night.date, date), ...[night.runCount, failed, counts.length].map(grouped)];
  });
  const body = table(['night', 'runs', 'failures', 'causes'], rows.reverse(), '--:');
  return hasManyCauses(report) ? folded('Nights', `\n${body}`) : `\n### Nights\n\n${body}`;
}

function trustTable(report: CampaignReport): string {
  const rows = trustRows(report).map(({label, text: answer, tone}) => [label, `${SIGNS[tone]} ${answer}`]);
  const body = table(['what', 'result'], rows, '---');
  if (!hasManyCauses(report)) return `\n### Can it be trusted?\n\n${body}`;
  const problems = trustRows(report).flatMap(({label, text: answer, tone}) =>
    tone === 'bad' ? [`\n${SIGNS.bad} ${text(`${label}: ${answer}`)}\n`] : [],
  );
  return problems.join('') + folded('Can it be trusted?', `\n${body}`);
}

function missedLines({trust}: CampaignReport): string {
  return foldedList('Changed lines that never ran', missedRanges(trust.changedLines?.lines ?? []).map(missedText));
}

function experimentLines({past, trust: {experiments}}: CampaignReport): string {
  return experiments === undefined || past !== undefined
    ? ''
    : foldedList('Experiments at the changed lines', triedLines(experiments));
}

function foldedList(title: string, all: readonly string[]): string {
  if (all.length === 0) return '';
  const more = all.length > RANGES_SHOWN ? [`and ${grouped(all.length - RANGES_SHOWN)} more: see index.html`] : [];
  const list = codeBlock([...all.slice(0, RANGES_SHOWN), ...more], 'text');
  return folded(title, list);
}

function scenarioTable(report: CampaignReport): string {
  const rows = report.scenarios.map((row) => [
    listedName(row.scenario),
    ...[row.runCount, row.violationCount, row.acceptedCount, row.errorCount + row.unknownCount].map(grouped),
  ]);
  const body = table(['scenario', 'runs', 'failed', 'accepted', 'no verdict'], rows, '--:');
  return folded(`What ran: ${scenariosText(report)}`, `\n${body}`);
}

const tableRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |\n`;

function table(head: readonly string[], rows: readonly (readonly string[])[], alignment: string): string {
  const rule = head.map((_, at) => (at === 0 ? '---' : alignment));
  return [head, rule, ...rows.map((row) => row.map(text))].map(tableRow).join('');
}

/** Users' text inside a line: no markup, link, emoji or formula. */
export function text(plain: string): string {
  const line = [...printable(plain)];
  const short = line.length > TEXT_LENGTH_MAX ? `${line.slice(0, TEXT_LENGTH_MAX).join('')}…` : line.join('');
  return short.replace(/[\\`*_[\]<>&|~#$@]|:(?=\S)|(?<=www)\./gi, '\\$&');
}

/** The fence is longer than any row of backticks in the lines. Empty without lines. */
function codeBlock(lines: readonly string[], language: string): string {
  if (lines.length === 0) return '';
  const longest = (lines.join('\n').match(/`+/g) ?? []).reduce((most, {length}) => Math.max(most, length), 2);
  const fence = '`'.repeat(longest + 1);
  return `\n${fence}${language}\n${lines.map((line) => printable(line)).join('\n')}\n${fence}\n`;
}
