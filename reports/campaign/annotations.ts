// reports/campaign/annotations.ts: a campaign as workflow commands of GitHub Actions: one annotation for each cause,
// new ones first, and then those for changed lines that never ran.

import {printable} from '../../base/printable.ts';
import type {ReportedCost} from '../baseline/cost-summary.ts';
import {costAdvice, costCells, isOpenWarning, placeLines} from '../baseline/cost-words.ts';
import {counted} from '../format.ts';
import type {CampaignReport, ReportedCause} from './campaign-report.ts';
import {causeText, shareText} from './cause-words.ts';
import {type MissedRange, missedRanges} from './coverage-rows.ts';
import {isFailing} from './failing.ts';
import {nameText} from './named.ts';
import {changedLineOfRace} from './race-line.ts';
import {firstLine, sortedCauses, statusWord, tagOf} from './words.ts';

const LEVELS = ['error', 'warning', 'notice'] as const;
/** GitHub keeps this number for each level and step, and drops the others silently. */
const KEPT_MAX = 10;

interface Annotation {
  readonly level: (typeof LEVELS)[number];
  readonly title: string;
  readonly lines: readonly string[];
  /** GitHub shows it at these lines of the pull request. */
  readonly range?: Pick<MissedRange, 'file' | 'first' | 'last'> | undefined;
  readonly isOfMissedLines?: boolean;
}

/** The commands, without line ends. */
export function annotationLines(report: CampaignReport): string[] {
  const all = sortedCauses(report).map((cause) => annotationOf(cause, report));
  const costs = costAnnotations(report);
  const isTold =
    report.outcome === 'passed' ||
    (report.outcome === 'failed' && [all[0], costs[0]].some((one) => one?.level === 'error'));
  if (!isTold) all.unshift({level: 'error', title: 'etcdsim campaign', lines: [firstLine(report)]});
  all.push(...costs);
  const {lines: changed = [], warnings = []} = report.trust.changedLines ?? {};
  if (warnings.length > 0) all.push({level: 'warning', title: 'The diff may not fit the builds', lines: warnings});
  all.push(...missedRanges(changed).map(missedAnnotation));
  return LEVELS.flatMap((level): Annotation[] => {
    const own = all.filter((one) => one.level === level);
    if (own.length <= KEPT_MAX) return own;
    const rest = own.slice(KEPT_MAX - 1);
    const placeCount = rest.filter(({isOfMissedLines}) => isOfMissedLines === true).length;
    const title = [
      ...(rest.length === placeCount ? [] : [`${counted(rest.length - placeCount, 'cause')} more`]),
      ...(placeCount === 0 ? [] : [`changed lines never ran in ${counted(placeCount, 'more place')}`]),
    ].join(', and ');
    return [...own.slice(0, KEPT_MAX - 1), {level, title, lines: ['The job summary and index.html list them.']}];
  }).map(({level, title, lines, range}) => {
    const place = range === undefined ? '' : `file=${property(range.file)},line=${range.first},endLine=${range.last},`;
    return `::${level} ${place}title=${property(title)}::${lines.map(data).join('%0A')}`;
  });
}

/** One for each name, at the changed line that leads to it. */
function costAnnotations(report: CampaignReport): Annotation[] {
  const {cost} = report;
  if (cost === undefined) return [];
  return [...Map.groupBy(cost.differences.filter(isOpenWarning), ({name}) => name)].map(([name, all]) => {
    const first = all[0] as ReportedCost;
    const [action, measure, baseline, build, change] = costCells(first);
    return {
      level: cost.failsJob ? 'error' : 'warning',
      title: name,
      lines: [
        `${action}: ${measure} from ${baseline} to ${build}; ${change}`,
        ...placeLines(first),
        costAdvice({...cost, differences: all}),
      ],
      range: rangeOf(first.places.find(({changedLine}) => changedLine !== undefined)?.changedLine, report),
    };
  });
}

const missedAnnotation = (range: MissedRange): Annotation => ({
  level: 'warning',
  title: 'Changed code that never ran',
  lines: [`No run executed this part of ${range.function}, so the campaign says nothing about it.`],
  range,
  isOfMissedLines: true,
});

/** Only the diff tells the path of a file in the repository. */
function rangeOf(name: string | undefined, {trust}: CampaignReport): Annotation['range'] {
  const [, file = '', line] = /^(.*):(\d+)$/.exec(name ?? '') ?? [];
  const isInDiff = trust.changedLines?.lines.some((one) => one.file === file) === true;
  return isInDiff ? {file, first: Number(line), last: Number(line)} : undefined;
}

function annotationOf(cause: ReportedCause, report: CampaignReport): Annotation {
  const share = shareText(cause, report);
  const lines = [cause.title, causeText(cause, report), share && `Failed runs: ${share}.`, cause.command ?? ''];
  return {
    level: isFailing(cause, report) ? 'error' : ['open', 'undecided'].includes(tagOf(cause)) ? 'warning' : 'notice',
    title: `${statusWord(cause, report)} ${nameText(cause)}`,
    lines: lines.filter((line) => line !== ''),
    range: rangeOf(changedLineOfRace(cause, report) ?? cause.experiment?.line, report),
  };
}

/** As escapeData() and escapeProperty() of GitHub's toolkit; printable() has replaced the line ends. */
const data = (text: string): string => printable(text).replaceAll('%', '%25');
const property = (text: string): string => data(text).replaceAll(':', '%3A').replaceAll(',', '%2C');
