// reports/campaign/terminal.ts: the final text of a campaign, for a terminal or the log of a CI job.

import {listedName} from '../../base/case-path.ts';
import {printable} from '../../base/printable.ts';
import {changeAdvice, changeCounts} from '../baseline/baseline-words.ts';
import {costAdvice, costCells, costText, placeLines, pprofCommand, shownCosts} from '../baseline/cost-words.ts';
import {triedLines} from '../baseline/experiment-words.ts';
import {counted, grouped} from '../format.ts';
import {shellWord} from '../reproduce.ts';
import {clipped, filled, WIDTH, wrapped} from '../wrap.ts';
import type {CampaignReport, ChangeSummary, ReportedCause} from './campaign-report.ts';
import {dotted, factsText, labelText, notesText, rateText, smallText} from './cause-words.ts';
import {isFailing} from './failing.ts';
import {nameText} from './named.ts';
import {firstLine, isOfProxy, runCountOf, scenariosText, sortedCauses, statusWord, tagOf, trustRows} from './words.ts';

/** The notes of causes are shown as far as the whole text stays within this. */
const LINES_MAX = 50;
const SCENARIOS_NAMED = 6;
const PROXY_CAUSES_SHOWN = 2;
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
  const others = all.filter((cause) => !old.includes(cause));
  const ofProxies = others.filter(isOfProxy).slice(PROXY_CAUSES_SHOWN);
  const causes = others.filter((cause) => !ofProxies.includes(cause));
  // Every campaign misses some situations; the page lists them.
  const doubts = trustRows(report).filter(
    ({tone, items, isAlwaysShown}) => isAlwaysShown ?? (tone !== 'good' && items === undefined),
  );
  const undecided = (report.trust.undecidedRuns ?? []).slice(0, UNDECIDED_SHOWN);
  const folder = page?.replace(/[^/\\]*$/, '') ?? '';
  const rest = [
    ofProxies.length === 0
      ? []
      : wrapped(
          `${counted(ofProxies.length, 'further cause')} in the proxies: ${ofProxies.map(oldText).join(', ')}`,
          '  ',
          '    ',
        ),
    old.length === 0
      ? []
      : wrapped(`the baseline has ${old.length === 1 ? 'it' : 'them'} too: ${old.map(oldText).join(', ')}`, '  OLD  '),
    report.change === undefined ? [] : changeLines(report.change, folder),
    costLines(report, folder),
    [
      ...doubts.flatMap(({label, text}) => wrapped(`${label}: ${text}`, '  ', '    ')),
      ...experimentLines(report),
      ...undecided.flatMap(({scenario, seed, message = 'no verdict', command}) => [
        ...wrapped(`${listedName(scenario)} seed ${seed}: ${message}`, '  ', '    '),
        ...(command === undefined ? [] : [`    ${logCommand(command)}`]),
      ]),
    ],
    filled([...`${runsText(report)}.`.split(' '), ...(page === undefined ? [] : [` Report: ${page}`])], WIDTH),
  ].flatMap(paragraph);
  const head = filled(firstLine(report).split(/(?<=;) /), WIDTH);
  const room = LINES_MAX - head.length - rest.length - 1;
  return [...head, ...paragraph(causeLines(causes, report, folder, room)), ...rest].map(logLine);
}

const paragraph = (lines: readonly string[]): string[] => (lines.length === 0 ? [] : ['', ...lines]);

const oldText = (cause: ReportedCause): string => `${nameText(cause)} (${counted(runCountOf(cause), 'run')})`;

const baselinePageLines = (path: string | undefined, folder: string, indent: string): string[] =>
  path === undefined ? [] : [`${indent}Both builds side by side: ${folder}${path}`];

/** Three lines for each cause. The first causes also get their notes, as far as `room` has lines left. */
function causeLines(causes: readonly ReportedCause[], report: CampaignReport, folder: string, room: number): string[] {
  const widthOf = (textOf: (cause: ReportedCause, report: CampaignReport) => string): number =>
    Math.max(0, ...causes.map((cause) => textOf(cause, report).length));
  const indent = ' '.repeat(widthOf(statusWord) + 4);
  const rateWidth = widthOf(rateText) + 2;
  const titleWidth = Math.min(
    widthOf(({title}) => title),
    WIDTH - indent.length - rateWidth,
  );
  const entries = causes.map((cause) => {
    const status = `  ${statusWord(cause, report)}`.padEnd(indent.length);
    const title = clipped(cause.title, titleWidth).padEnd(titleWidth);
    const name = nameText(cause);
    const isNamed = cause.status === 'resolved' || `${cause.title} ${labelText(cause)} ${cause.command}`.includes(name);
    const notes = dotted(isNamed ? '' : `Name: ${name}`, notesText(cause));
    return {
      head: [
        `${status}${title}${rateText(cause, report).padStart(rateWidth)}`,
        ...wrapped(factsText(cause, report), indent),
      ],
      notes: [...(notes === '' ? [] : wrapped(notes, indent)), ...baselinePageLines(cause.bothBuilds, folder, indent)],
      command: commandLines(cause, indent),
      // What the baseline has shown is why the job fails.
      needsNotes: cause.comparison !== undefined && cause === causes[0],
    };
  });
  let left = room - entries.flatMap(({head, command}) => [...head, ...command]).length;
  return entries.flatMap(({head, notes, command, needsNotes}) => {
    const shown = needsNotes || notes.length <= left ? notes : [];
    left -= shown.length;
    return [...head, ...shown, ...command];
  });
}

/** A command is never cut or wrapped, and the size is a comment, so that the whole line can be pasted. */
function commandLines(cause: ReportedCause, indent: string): string[] {
  if (cause.command === undefined) return [];
  const line = `${indent}${logCommand(cause.command)}`;
  const size = `${cause.small?.isCutShort === true ? 'partly shrunk: ' : ''}${smallText(cause)}`;
  const whole = `${line}   # ${size}`;
  return [size === '' || whole.length > WIDTH ? line : whole];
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

/** After a failure, the reader wants that and no table. Without a baseline, it would have all lines of a day's changed functions. */
function experimentLines({outcome, trust: {aim, experiments}}: CampaignReport): string[] {
  const all = experiments === undefined || outcome === 'failed' || aim !== undefined ? [] : triedLines(experiments);
  const more = all.length > TRIED_SHOWN ? [`and ${grouped(all.length - TRIED_SHOWN)} more: see the report`] : [];
  return all.length === 0
    ? []
    : ['  experiments at the changed lines:', ...[...all.slice(0, TRIED_SHOWN), ...more].map((line) => `    ${line}`)];
}

function runsText(report: CampaignReport): string {
  const {scenarios} = report;
  const counts = scenarios.map(({runCount}) => runCount);
  if (scenarios.length === 0) return 'No runs';
  if (scenarios.length > SCENARIOS_NAMED) {
    const [least, most] = [Math.min(...counts), Math.max(...counts)];
    if (most === 0) return 'No runs';
    return `${scenariosText(report)}, ${least === most ? '' : `${grouped(least)} to `}${counted(most, 'run')} each`;
  }
  return scenarios
    .map(
      ({scenario, runCount}, at) =>
        `${listedName(scenario)} ${at === 0 ? counted(runCount, 'run') : grouped(runCount)}`,
    )
    .join(', ');
}
