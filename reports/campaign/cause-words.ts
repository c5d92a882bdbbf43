// reports/campaign/cause-words.ts: the words about one cause. Its entry has a title, a label, a rate, and the nights and builds
// in which it was seen. Its notes are folded, or are shown where there is room.

import {listedName} from '../../base/case-path.ts';
import {WITHHELD_RUNS} from '../../base/withheld-runs.ts';
import {idOfBuild, nameOfBuild} from '../../history/overrides.ts';
import {acceptLine, comparisonText} from '../baseline/baseline-words.ts';
import {bugLabel, counted, grouped, listed, reproductionTitle} from '../format.ts';
import {REPORT_PRIVATELY, REPORT_VULNERABILITY} from '../story/cause-text.ts';
import {requestText, whereText} from '../story/lead-text.ts';
import {ageText, regressionText} from './age-words.ts';
import type {CampaignReport, Night, ReportedCause} from './campaign-report.ts';
import {isActive} from './failing.ts';
import {nameText} from './named.ts';
import {dayText, fewOf, runCountOf, tagOf} from './words.ts';

/** What a line of 120 characters leaves beside the longest status and a usual rate. */
export const TITLE_LENGTH_MAX = 86;
const RELEASES_SHOWN = 3;

/** What is known about the root cause. The guide has a table that says what to do for each label. */
export function labelText(cause: ReportedCause): string {
  const {knownBug, bugOnModel, defect, fixedIn, certainty} = cause;
  const isProven = certainty === 'proven';
  if (cause.withheld !== undefined) return withheldText(cause.withheld.record);
  if (knownBug !== undefined) return dotted(bugText(knownBug, isProven), cause.link ?? '');
  if (cause.link !== undefined) return `Known issue: ${cause.link}`;
  if (bugOnModel !== undefined) return bugText(bugOnModel, false);
  if (defect !== undefined) return `Deliberate defect: ${defect}`;
  if (fixedIn !== undefined) return `${isProven ? 'Fixed' : 'Possibly fixed'} in ${fixedIn}`;
  if (cause.isDifference === true) return 'No violation was found';
  return cause.isExplained || cause.isReal === true ? 'Root cause: unknown' : 'Not yet explained';
}

const withheldText = (record: string | undefined): string =>
  record === undefined
    ? 'Withheld, because this job is public. To see it, repeat the campaign on your own machine, or set ETCDSIM_SECRET'
    : `Withheld, because this job is public. Decrypt ${record} with age`;

function bugText({ids, title, fixedIn}: NonNullable<ReportedCause['knownBug']>, isProven: boolean): string {
  const labels = [...new Set(ids.flatMap((id) => bugLabel(id) ?? []))];
  const name = labels.length === 0 ? title || listed(ids) : listed(labels);
  const fix = fixedIn === undefined ? '' : `, fixed in ${fixedIn}`;
  return `${isProven ? 'Known bug' : 'Possibly a known bug'}: ${name}${fix}`;
}

/** '7 of 803 runs', of the scenarios in which it has occurred. Those of a withheld cause are not told. */
export function rateText(cause: ReportedCause, report: CampaignReport): string {
  if (cause.isUnseen === true) return 'not seen tonight';
  if (cause.scenarios.length === 0) return cause.status === 'resolved' ? 'replay passes' : 'still reproduces';
  const rows = cause.withheld === undefined ? cause.scenarios : report.scenarios;
  const all = rows.reduce((sum, row) => sum + allRunsOf(row, report), 0);
  return `${grouped(runCountOf(cause))} of ${counted(all, 'run')}`;
}

const allRunsOf = ({scenario, runCount}: ReportedCause['scenarios'][number], {scenarios}: CampaignReport): number =>
  scenarios.find((row) => row.scenario === scenario)?.runCount ?? runCount;

/** '7 of 40 in power-loss', for each of its most frequent scenarios. */
export const shareText = ({scenarios}: ReportedCause, report: CampaignReport): string =>
  fewOf(
    scenarios
      .filter(({scenario}) => scenario !== WITHHELD_RUNS)
      .toSorted((a, b) => b.runCount - a.runCount)
      .map((row) => `${grouped(row.runCount)} of ${grouped(allRunsOf(row, report))} in ${listedName(row.scenario)}`),
  );

/** If a change has brought the cause, an earlier failure with its name was another one. */
const nightsWith = ({name, comparison}: ReportedCause, {nights}: CampaignReport): Night[] =>
  comparison?.verdict === 'new'
    ? []
    : nights.filter(({causes, differences}) => Object.hasOwn({...causes, ...differences}, name));

/** '3 of 7 nights, first 4 December'. Empty: no night keeps it, as with `run`. */
export function nightsText(cause: ReportedCause, report: CampaignReport): string {
  const {nights, date} = report;
  const seen = nightsWith(cause, report);
  const last = seen.at(-1);
  if (last === undefined) return '';
  const {status} = cause;
  // Only the nights keep a difference from the model.
  const firstSeen = (cause.isDifference === true ? seen[0]?.date : cause.firstSeen) ?? last.date;
  // Several campaigns can have one date.
  const isOnlyTonight = seen.length === 1 && last === nights.at(-1) && firstSeen === date;
  if (status !== 'resolved' && isOnlyTonight) return 'first seen tonight';
  const day = status === 'resolved' ? `last ${dayText(last.date, date)}` : `first ${dayText(firstSeen, date)}`;
  return `${seen.length} of ${counted(nights.length, 'night')}, ${day}`;
}

/** Of a night with several builds, those count that have one of the cause's releases. */
function ownBuilds({releases}: ReportedCause, builds: readonly string[] = []): readonly string[] {
  if (builds.length === 1 || releases === undefined) return builds;
  return builds.filter((build) => releases.some((release) => `${build} `.startsWith(`${release} `)));
}

/** 'etcd 3.4.20', or the first and the last of several builds: 'builds 8e9129811 to 03fc21d77'. */
export function buildsText(cause: ReportedCause, report: CampaignReport): string {
  const tonight = cause.status === 'resolved' || cause.isUnseen === true ? [] : [report.builds ?? report.releases];
  const tested = [...nightsWith(cause, report).map(({builds}) => builds), ...tonight];
  const seen = [...new Set(tested.flatMap((builds) => ownBuilds(cause, builds)))];
  const all = seen.length > 0 ? seen : (cause.releases ?? []);
  const ids = all.flatMap((build) => idOfBuild(build) ?? []);
  if (ids.length > 1) return `builds ${ids[0]} ${ids.length === 2 ? 'and' : 'to'} ${ids.at(-1)}`;
  if (ids.length === 1 && all.length === 1) return `build ${ids[0]}`;
  if (all.length === 0) return '';
  return `etcd ${all.length > RELEASES_SHOWN ? `${all[0]} to ${all.at(-1)}` : listed(all)}`;
}

export const dotted = (...parts: readonly string[]): string => parts.filter(Boolean).join(' · ');

/** The line below the title. */
export const factsText = (cause: ReportedCause, report: CampaignReport): string =>
  dotted(labelText(cause), nightsText(cause, report), buildsText(cause, report));

/** A line for each night in which it was seen, the newest first. */
export const nightLines = (cause: ReportedCause, report: CampaignReport): string[] =>
  nightsWith(cause, report)
    .toReversed()
    .map(({date, builds, causes, differences}) => {
      const count = causes[cause.name] ?? differences?.[cause.name] ?? 0;
      const failed =
        count === 0 ? 'only its replay failed' : counted(count, cause.isDifference === true ? 'run' : 'failed run');
      return dotted(dayText(date, report.date), failed, listed(ownBuilds(cause, builds)));
    });

const sentences = (...parts: readonly (string | false | undefined)[]): string =>
  parts.flatMap((part) => (part ? [part.endsWith('.') ? part : `${part}.`] : [])).join(' ');

/** A minor cause, or one that is public already, can be an ordinary issue of etcd. */
function isPrivate(cause: ReportedCause): boolean {
  const {severity, binary, knownBug, bugOnModel, defect} = cause;
  if (severity === 'security') return isActive(cause) && (knownBug ?? bugOnModel ?? defect) === undefined;
  return severity !== 'minor' && binary?.isNew === true && tagOf(cause) === 'new';
}

const symptomsText = ({symptoms = []}: ReportedCause): string | false =>
  symptoms.length > 0 && `The same bug also shows as: ${symptoms.map(({title}) => title).join('; ')}`;

/** What else a reader should know, in sentences. Most causes have none. */
export function notesText(cause: ReportedCause): string {
  const {experiment, comparison, detail, isReal, isDifference} = cause;
  return sentences(
    experiment?.text ?? (comparison ? comparisonText(comparison) : ageText(cause)),
    detail,
    symptomsText(cause),
    isPrivate(cause) && (cause.severity === 'security' ? REPORT_VULNERABILITY : REPORT_PRIVATELY),
    isReal === true &&
      ['new', 'open'].includes(tagOf(cause)) &&
      'The run was in real time, so it cannot be replayed and explained',
    isDifference === true &&
      (comparison?.verdict === 'new' || cause.regression !== undefined) &&
      `If that is intended, accept it with the line '${acceptLine(nameText(cause))}'`,
  );
}

/** For the page of the cause: what other builds say about it. Empty: none was tried. */
export function originText(cause: ReportedCause, {baseline}: CampaignReport): string {
  const {regression, comparison} = cause;
  const other = regression?.without ?? (comparison && baseline);
  return sentences(
    regressionText(cause),
    other && `The baseline is etcd ${nameOfBuild(other)}`,
    comparison ? comparisonText(comparison) : ageText(cause),
  );
}

/** The sentences that an entry folds. */
export const foldedText = (cause: ReportedCause): string =>
  sentences(
    notesText(cause),
    cause.binary?.model.join(' '),
    cause.status === 'resolved' && 'Its reproduction passes, and no run has found it again',
  );

/** 'Severity: data. In server, handled by … Request: …' */
const leadText = (cause: ReportedCause): string =>
  sentences(
    `Severity: ${cause.severity}`,
    regressionText(cause),
    cause.component && `In ${whereText(cause)}`,
    requestText(cause),
    cause.variations,
    cause.conditions,
  );

/** All that is known about a cause, for outputs that cannot fold. */
export const causeText = (cause: ReportedCause, report: CampaignReport): string =>
  sentences(leadText(cause), foldedText(cause), factsText(cause, report), cause.reproduction?.text);

export const smallTitle = ({small}: ReportedCause): string => reproductionTitle(small?.isCutShort);

/** '1 fault, 18 operations'; empty if that is not known. */
export function smallText({small}: ReportedCause): string {
  const {faults, operations, steps = 0, requests} = small ?? {};
  return [
    ...(faults === undefined ? [] : [counted(faults, 'fault')]),
    ...(steps === 0 ? [] : [counted(steps, 'step')]),
    ...(requests === undefined ? [] : [counted(requests, 'request')]),
    ...(operations === undefined || requests !== undefined ? [] : [counted(operations, 'operation')]),
  ].join(', ');
}

/** The one that replays it comes first. */
export const commandsOf = ({command, reproduction, explain, binary}: ReportedCause): string[] =>
  [...new Set([command, reproduction?.command, explain, binary?.debug, binary?.report, binary?.bisect])].filter(
    (one) => one !== undefined,
  );
