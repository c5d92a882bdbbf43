// reports/campaign/terminal.ts: the final text of a campaign, for a terminal or the log of a CI job.

import {printable} from '../../base/printable.ts';
import {changeAdvice, changeCounts} from '../baseline/baseline-words.ts';
import {costAdvice, costCells, costText, placeLines, pprofCommand, shownCosts} from '../baseline/cost-words.ts';
import {triedLines} from '../baseline/experiment-words.ts';
import {counted, grouped} from '../format.ts';
import {shellWord} from '../reproduce.ts';
import type {CampaignReport, ChangeSummary, ReportedCause} from './campaign-report.ts';
import {isFailing} from './failing.ts';
import {nameText} from './named.ts';
import {causeText, firstLine, runCountOf, smallText, sortedCauses, statusWord, tagOf, trustRows} from './words.ts';

/** The column in which the numbers of runs end. */
const WIDTH = 82;
const SCENARIOS_NAMED = 6;
const UNDECIDED_SHOWN = 3;
const TRIED_SHOWN = 20;
const COSTS_EXPLAINED = 3;

/** Users' text as one line of a log. GitHub takes `::` at the start of a line, and `##[` anywhere, for a command. */
export const logLine = (text: string): string =>
  printable(text)
    .replace(/^(\s*)::/, '$1\\u003a:')
    .replaceAll('##[', '#\\u0023[');

/** In a command, `##[` is between single quotes, which may end and begin again. */
export const logCommand = (command: string): string => command.replaceAll('##[', "#''#[");

/** The lines, without line ends. `page`: the path of index.html for the reader. */
export function finalLines(report: CampaignReport, page?: string): string[] {
  const all = sortedCauses(report);
  // They are not the author's, and would push the rest off the screen. The page and the job summary have them whole.
  const old = all.filter((cause) => tagOf(cause) === 'old' && !isFailing(cause, report));
  const causes = all.filter((cause) => !old.includes(cause));
  const margin = Math.max(0, ...causes.map((cause) => statusWord(cause, report).length)) + 2;
  // Every campaign misses some situations; the page lists them.
  const doubts = trustRows(report).filter(
    ({tone, items, isAlwaysShown}) => isAlwaysShown ?? (tone !== 'good' && items === undefined),
  );
  const undecided = (report.trust.undecidedRuns ?? []).slice(0, UNDECIDED_SHOWN);
  const folder = page?.replace(/[^/\\]*$/, '') ?? '';
  const parts = [
    [firstLine(report)],
    causes.flatMap((cause) => causeLines(cause, report, margin, folder)),
    old.length === 0
      ? []
      : [`  OLD  the baseline has ${old.length === 1 ? 'it' : 'them'} too: ${old.map(oldText).join(', ')}`],
    report.change === undefined ? [] : changeLines(report.change, folder),
    costLines(report, folder),
    [
      ...doubts.map(({label, text}) => `  ${label}: ${text}`),
      ...experimentLines(report),
      ...undecided.flatMap(({scenario, seed, message = 'no verdict', command}) => [
        `  ${scenario} seed ${seed}: ${message}`,
        ...(command === undefined ? [] : [`    ${logCommand(command)}`]),
      ]),
    ],
    [`${runsText(report)}.${page === undefined ? '' : `  Report: ${page}`}`],
  ];
  return parts
    .filter((lines) => lines.length > 0)
    .flatMap((lines, at) => (at === 0 ? lines : ['', ...lines]))
    .map(logLine);
}

const oldText = (cause: ReportedCause): string => `${nameText(cause)} (${counted(runCountOf(cause), 'run')})`;

const baselinePageLines = (path: string | undefined, folder: string, indent: string): string[] =>
  path === undefined ? [] : [`${indent}Both builds side by side: ${folder}${path}`];

function causeLines(cause: ReportedCause, report: CampaignReport, margin: number, folder: string): string[] {
  const indent = ' '.repeat(margin + 2);
  const runs = cause.status === 'resolved' ? '' : counted(runCountOf(cause), 'run');
  const text = causeText(cause, report);
  const small = smallText(cause);
  const {events = [], debug, bisect} = cause.binary ?? {};
  return [
    `${`  ${statusWord(cause, report).padEnd(margin)}${cause.title}  `.padEnd(WIDTH - runs.length)}${runs}`.trimEnd(),
    ...(text === '' ? [] : [`${indent}${text}`]),
    ...(events.length === 0 ? [] : ['', ...events.map((line) => `${indent}${line}`.trimEnd()), '']),
    ...baselinePageLines(cause.bothBuilds, folder, indent),
    // The size is a comment, so that the whole line can be pasted.
    ...(cause.command === undefined ? [] : [`${indent}${logCommand(cause.command)}${small && `   # ${small}`}`]),
    ...(debug === undefined ? [] : [`${indent}${logCommand(debug)}`]),
    ...(bisect === undefined ? [] : [`${indent}${logCommand(bisect)}   # for git bisect run`]),
  ];
}

function changeLines(change: ChangeSummary, folder: string): string[] {
  const kinds = change.differences.flatMap((one) => [
    `    ${one.text}`,
    `      ${changeAdvice(one)}`,
    ...baselinePageLines(one.bothBuilds, folder, '      '),
  ]);
  return [`  ${changeCounts(change)}`, ...kinds];
}

function costLines({cost, outcome}: CampaignReport, folder: string): string[] {
  if (cost === undefined || (outcome === 'failed' && cost.actionCount === undefined)) return [];
  const {shown, rest} = shownCosts(cost);
  const rows = shown.flatMap((one, at) => {
    const [action, measure, baseline, build, change] = costCells(one);
    const isExplained = at < COSTS_EXPLAINED && one.build > one.baseline;
    const command = at === 0 ? pprofCommand(one, (path) => logCommand(shellWord(`${folder}${path}`))) : undefined;
    const details = [...placeLines(one).slice(0, isExplained ? undefined : Number(at === 0)), command ?? []].flat();
    return [
      `    ${action}`,
      ...[`${measure}: ${baseline} -> ${build}, ${change}`, ...details].map((line) => `      ${line}`),
    ];
  });
  const last = `${rest} ${costAdvice(cost)}`.trim();
  return [`  cost: ${costText(cost)}`, ...rows, ...(last === '' ? [] : [`    ${last}`])];
}

/** After a failure, the reader wants that and no table. */
function experimentLines({outcome, trust: {experiments}}: CampaignReport): string[] {
  const all = experiments === undefined || outcome === 'failed' ? [] : triedLines(experiments);
  const more = all.length > TRIED_SHOWN ? [`and ${grouped(all.length - TRIED_SHOWN)} more: see the report`] : [];
  return all.length === 0
    ? []
    : ['  experiments at the changed lines:', ...[...all.slice(0, TRIED_SHOWN), ...more].map((line) => `    ${line}`)];
}

function runsText({scenarios}: CampaignReport): string {
  const counts = scenarios.map(({runCount}) => runCount);
  if (scenarios.length === 0) return 'No runs';
  if (scenarios.length > SCENARIOS_NAMED) {
    const [least, most] = [Math.min(...counts), Math.max(...counts)];
    if (most === 0) return 'No runs';
    return `${scenarios.length} scenarios, ${least === most ? '' : `${grouped(least)} to `}${counted(most, 'run')} each`;
  }
  return scenarios
    .map(({scenario, runCount}, at) => `${scenario} ${at === 0 ? counted(runCount, 'run') : grouped(runCount)}`)
    .join(', ');
}
