// reports/campaign/terminal.ts: the final text of a campaign, for a terminal or the log of a CI job.

import {listedName} from '../../base/case-path.ts';
import {changeAdvice, changeCounts, changeFacts} from '../baseline/baseline-words.ts';
import {costAdvice, costCells, costText, placeLines, pprofCommand, shownCosts} from '../baseline/cost-words.ts';
import {triedLines} from '../baseline/experiment-words.ts';
import {counted, grouped} from '../format.ts';
import {shellWord} from '../reproduce.ts';
import {filled, WIDTH, wrapped} from '../wrap.ts';
import type {CampaignReport, ChangeSummary, ReportedCause} from './campaign-report.ts';
import {baselinePageLines, causeLines} from './cause-lines.ts';
import {isFailing} from './failing.ts';
import {logCommand, logLine} from './log-line.ts';
import {nameText} from './named.ts';
import {firstLine, runCountOf, scenariosText, sortedCauses, tagOf, trustRows} from './words.ts';

/** The causes get what the rest leaves of this. */
const LINES_MAX = 40;
/** With more causes, the notes on what was tested get only so many lines. */
const MANY_CAUSES = 3;
const DOUBT_LINES_MIN = 6;
const SCENARIOS_NAMED = 6;
const UNDECIDED_SHOWN = 3;
const TRIED_SHOWN = 20;
const COSTS_EXPLAINED = 3;

/** The lines, without line ends. `page`: the path of index.html for the reader. */
export function finalLines(report: CampaignReport, page?: string): string[] {
  const all = sortedCauses(report);
  // They are not the author's, and would push the rest off the screen. The page and the job summary have them whole.
  const old = all.filter((cause) => tagOf(cause) === 'old' && !isFailing(cause, report));
  const causes = all.filter((cause) => !old.includes(cause));
  const doubtRoom = causes.length > MANY_CAUSES ? DOUBT_LINES_MIN : Number.POSITIVE_INFINITY;
  const undecided = (report.trust.undecidedRuns ?? []).slice(0, UNDECIDED_SHOWN);
  const folder = page?.replace(/[^/\\]*$/, '') ?? '';
  const rest = [
    old.length === 0
      ? []
      : wrapped(`the baseline has ${old.length === 1 ? 'it' : 'them'} too: ${old.map(oldText).join(', ')}`, '  OLD  '),
    report.change === undefined ? [] : changeLines(report.change, folder),
    costLines(report, folder),
    [
      ...doubtLines(report, doubtRoom),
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

/** What decides the result always stays. Other notes give way to the causes, the last ones first. */
function doubtLines(report: CampaignReport, room: number): string[] {
  // Every campaign misses some situations; the page lists them.
  const doubts = trustRows(report).filter(
    ({tone, items, isAlwaysShown}) => isAlwaysShown ?? (tone !== 'good' && items === undefined),
  );
  const all = doubts.map(({label, text, tone}) => ({tone, lines: wrapped(`${label}: ${text}`, '  ', '    ')}));
  if (all.flatMap(({lines}) => lines).length <= room) return all.flatMap(({lines}) => lines);
  let left = room - 1;
  const shown = all.filter(({tone, lines}) => {
    left -= lines.length;
    return tone === 'bad' || left >= 0;
  });
  const restCount = all.length - shown.length;
  const rest = restCount === 0 ? [] : [`  ${counted(restCount, 'further note')} in the report`];
  return [...shown.flatMap(({lines}) => lines), ...rest];
}

function changeLines(change: ChangeSummary, folder: string): string[] {
  const kinds = change.differences.flatMap((one) => [
    `    ${one.text}`,
    `      ${changeFacts(one)}`,
    ...baselinePageLines(one.bothBuilds, folder, '      '),
  ]);
  const advice = changeAdvice(change);
  return [`  ${changeCounts(change)}`, ...kinds, ...(advice === undefined ? [] : [`  ${advice}`])];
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

/** After a failure, the reader wants that and no table. In a night, it would have all lines of a day's changed functions. */
function experimentLines({outcome, past, trust: {experiments}}: CampaignReport): string[] {
  const all = experiments === undefined || outcome === 'failed' || past !== undefined ? [] : triedLines(experiments);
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
