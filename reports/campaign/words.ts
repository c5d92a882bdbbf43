// reports/campaign/words.ts: the sentences about a campaign. Every output takes them from here, so all say the same.

import {isCasePath, listedName} from '../../base/case-path.ts';
import {rankOfSeverity} from '../../history/findings/severities.ts';
import {nameOfBuild} from '../../history/overrides.ts';
import {COST} from '../baseline/cost-summary.ts';
import {costText, costWarningText, isOpenWarning} from '../baseline/cost-words.ts';
import {differentialRows} from '../baseline/differential-words.ts';
import {endText, experimentRows} from '../baseline/experiment-words.ts';
import {fixRows} from '../baseline/fixes.ts';
import {ownTestRows} from '../baseline/own-tests.ts';
import {counted, grouped, someOf} from '../format.ts';
import {nightText, undatedIn} from './age-words.ts';
import type {CampaignReport, Outcome, ReportedCause, ReportedScenario} from './campaign-report.ts';
import {branchRow, changedLineRows, changedText, packageLines, situationRow} from './coverage-rows.ts';
import {isActive, isFailing, isRegression, isViolation} from './failing.ts';
import {nameText} from './named.ts';
import {spentText, timeAdvice} from './spent-time.ts';
import type {TrustRow} from './trust-row.ts';

export const OUTCOME_WORDS: Readonly<Record<Outcome, string>> = {
  passed: 'PASSED',
  failed: 'FAILED',
  'not-enough': 'NOT ENOUGH',
  interrupted: 'INTERRUPTED',
  undecided: 'UNDECIDED',
  'etcdsim-failed': 'ETCDSIM FAILED',
};

/** The first line of every output. */
export const firstLine = (report: CampaignReport): string => `${OUTCOME_WORDS[report.outcome]}  ${reasonText(report)}`;

/** The sum of a count over all scenarios. */
export const totalOf = ({scenarios}: CampaignReport, count: Exclude<keyof ReportedScenario, 'scenario'>): number =>
  scenarios.reduce((sum, row) => sum + row[count], 0);

/** The failed runs of a cause in this night; of one scenario, or of all. */
export const runCountOf = ({scenarios}: ReportedCause, scenario?: string): number =>
  scenarios.reduce((sum, row) => sum + (scenario === undefined || row.scenario === scenario ? row.runCount : 0), 0);

const withVerdict = ({causes}: CampaignReport, verdict: string): ReportedCause[] =>
  causes.filter(({comparison}) => comparison?.verdict === verdict);

export const hasReachedChange = ({trust, differential}: CampaignReport): boolean =>
  differential?.hasExecutedChange === true ||
  trust.experiments?.lines.some(({actionCount}) => actionCount > 0) === true;

/** At most one. */
export function newSettingLines({baseline, past}: CampaignReport): string[] {
  const names = past === undefined ? (baseline?.newSettings ?? []) : [];
  const words = names.map((name) => `the ${name.startsWith('--') ? 'flag' : 'feature gate'} ${name}`);
  return names.length === 0 ? [] : [`Adds ${someOf(words)}`];
}

function untestedChange(report: CampaignReport): string[] {
  const {outcome, change, past} = report;
  if (outcome !== 'passed' || past !== undefined || change === undefined || hasReachedChange(report)) return [];
  if (change.isUnlocated === true) return ['no changed function is known, so your change may be untested'];
  return change.executedCount === 0 ? ['no passing run executed your change'] : [];
}

/** A failure is followed by the commands that show it, and an interruption or a lack of evidence says this itself. */
export function nextStep(report: CampaignReport): string[] {
  const {outcome, reason, trust, untested = []} = report;
  if (outcome === 'etcdsim-failed' && reason === undefined) return ['please report this to etcdsim'];
  if (outcome === 'undecided' && withVerdict(report, 'undecided').length > 0)
    return ['raise --time, or let such a cause pass with --fail-on new'];
  if (outcome === 'undecided' && reason === undefined) return ['repeat one with its command to see why'];
  if (outcome !== 'not-enough') return [];
  if (trust.shards?.missing.length) return ['give the folder of every shard'];
  const lacksRuns = totalOf(report, 'runCount') < Math.max(1, trust.runsMin ?? 0);
  const canRun = (name: string): boolean => !untested.some(({scenario}) => scenario === name);
  return untested.length > 0 && !lacksRuns && !idleScenarios(report).some(canRun)
    ? ['correct the set-up, or name other scenarios']
    : [timeAdvice(report.time, {lacksRuns})];
}

/** The first line after its first word. */
export const reasonText = (report: CampaignReport): string => [outcomeText(report), ...remarksOf(report)].join('; ');

/** Whatever the outcome is, they say how many scenarios were not tried. */
export function remarksOf(report: CampaignReport): string[] {
  const {scenarios, skipped = [], untested = [], stoppedAfter} = report;
  const unknownCount = totalOf(report, 'unknownCount');
  const isReview = report.baseline !== undefined && report.past === undefined;
  const {experiments} = report.trust;
  // A campaign of one build is not expected to finish its experiments, unless they are all that it runs.
  const isAboutExperiments = isReview || scenarios.length === 1;
  return [
    ...(report.baseline?.isSameFile === true ? ['both builds are the same file'] : []),
    ...untestedChange(report),
    ...(report.outcome === 'passed' && isAboutExperiments && experiments ? [endText(experiments)] : []),
    ...remainingCauses(report),
    ...costWarningText(report.cost),
    ...idleText(report),
    ...(report.outcome === 'passed' && unknownCount > 0 ? [`${counted(unknownCount, 'run')} without a verdict`] : []),
    ...(stoppedAfter === undefined || isReview ? [] : [`stopped early by --stop-after ${stoppedAfter}`]),
    ...(untested.length === 0 ? [] : [`not tested: ${fewOf(untested.map(({scenario}) => listedName(scenario)))}`]),
    ...(skipped.length === 0 ? [] : [`${counted(skipped.length, 'scenario')} skipped`]),
    ...nextStep(report),
  ];
}

/** Cases are counted apart: only --require-all lists the shipped ones that did not run, and it must not change the other numbers. */
function idleText(report: CampaignReport): string[] {
  const idle = idleScenarios(report);
  const caseCount = idle.filter(isCasePath).length;
  const scenarioCount = report.scenarios.filter(({scenario}) => !isCasePath(scenario)).length;
  return [
    ...(idle.length === caseCount
      ? []
      : [`${idle.length - caseCount} of ${counted(scenarioCount, 'scenario')} did not run`]),
    ...(caseCount === 0 ? [] : [`${counted(caseCount, 'case')} did not run`]),
  ];
}

/** What need not fail the job, but must not pass silently. */
function remainingCauses(report: CampaignReport): string[] {
  const undecided = [...withVerdict(report, 'undecided'), ...undatedIn(report)].map(nameText);
  const oldCount = withVerdict(report, 'old').length;
  const differences = report.causes.filter(
    (one) => isActive(one) && one.isDifference && !one.comparison && !one.regression,
  );
  const changeCount = report.change?.differences.filter(({isAccepted}) => !isAccepted).length ?? 0;
  return [
    undecided.length > 0 && `${undecided.length} undecided: ${fewOf(undecided)}`,
    oldCount > 0 && `${counted(oldCount, 'old cause')} that the baseline has too`,
    differences.length > 0 && `${counted(differences.length, 'difference')} from the model`,
    changeCount > 0 && `${counted(changeCount, 'change')} of behaviour`,
  ].filter((part) => part !== false);
}

export function outcomeText(report: CampaignReport): string {
  if (report.reason !== undefined) return report.reason;
  const runs = counted(totalOf(report, 'runCount'), 'run');
  const causeCount = report.causes.filter(isViolation).length;
  const {selfCheck} = report.trust;
  const isJudged = report.outcome === 'passed' || report.outcome === 'failed';
  if (isJudged && report.cost !== undefined && report.scenarios.every(({scenario}) => scenario === COST))
    return `only costs were compared: ${costText(report.cost)}`;
  if (isJudged && (report.failOn === 'regression' || report.causes.some(isRegression)))
    return [...whyNightFails(report), nightText(report, runs)].join('; ');
  const hasChanged = report.outcome === 'failed' && report.change !== undefined && report.past === undefined;
  if (hasChanged || (isJudged && report.causes.some(({comparison}) => comparison !== undefined))) {
    const newCount = withVerdict(report, 'new').length;
    return `${newCount === 0 ? 'no new cause' : counted(newCount, 'new cause')} in ${runs}`;
  }
  switch (report.outcome) {
    case 'passed':
      return passedText(report, causeCount);
    case 'failed':
      return failedText(report, runs);
    case 'not-enough':
      return shortageText(report);
    case 'interrupted':
      // `run`, which has no state, cannot be continued.
      return report.date === undefined ? `after ${runs}` : `after ${runs}; run the same command to continue`;
    case 'undecided':
      return `${counted(totalOf(report, 'unknownCount'), 'run has', 'runs have')} no verdict`;
    case 'etcdsim-failed':
      return selfCheck?.isFound === false
        ? `deliberate defect not found in ${counted(selfCheck.runCount, 'run')}: do not trust this result`
        : `${grouped(totalOf(report, 'errorCount'))} of ${runs} ended with an error of etcdsim`;
  }
}

/** At most one reason, and none if a regression is the reason. */
function whyNightFails(report: CampaignReport): string[] {
  const {outcome, causes, failOnSeverity, cost} = report;
  if (outcome !== 'failed' || causes.some(isRegression)) return [];
  const severeCount = causes.filter((cause) => isFailing(cause, report)).length;
  if (severeCount > 0)
    return [
      `${counted(severeCount, 'new cause has', 'new causes have')} the severity ${failOnSeverity} or a worse one`,
    ];
  return [
    cost?.failsJob === true && cost.differences.some(isOpenWarning) ? 'a cost has grown' : 'the behaviour has changed',
  ];
}

function failedText(report: CampaignReport, runs: string): string {
  const active = report.causes.filter(isViolation);
  const waiting = active.filter(({hasNoCauseYet}) => hasNoCauseYet === true);
  const causeCount = active.length - waiting.length;
  if (causeCount === 0) return `${grouped(totalOf(report, 'violationCount'))} of ${runs}`;
  const waitingRuns = waiting.reduce((sum, cause) => sum + runCountOf(cause), 0);
  const rest = waitingRuns === 0 ? '' : `, and ${counted(waitingRuns, 'failed run')} without a cause yet`;
  return `${counted(causeCount, 'cause')} in ${runs}${rest}`;
}

function passedText(report: CampaignReport, causeCount: number): string {
  if (causeCount > 0)
    return `no new cause; ${counted(causeCount, 'known cause still fails', 'known causes still fail')}`;
  const accepted = totalOf(report, 'acceptedCount');
  const except = accepted === 0 ? '' : ` except ${counted(accepted, 'accepted one')}`;
  return `${counted(totalOf(report, 'runCount'), 'run')}, no failure${except}`;
}

function shortageText(report: CampaignReport): string {
  const {runsMin = 0, shards} = report.trust;
  const runCount = totalOf(report, 'runCount');
  const runs = `${counted(runCount, 'run')}${report.seconds === undefined ? '' : ` in ${timeText(report.seconds)}`}`;
  if (shards !== undefined && shards.missing.length > 0) return `${runs}; ${missingText(shards.missing)}`;
  return runCount < runsMin ? `${runs}; --min-runs requires ${grouped(runsMin)}` : runs;
}

const NAMES_SHOWN = 5;

export const fewOf = (names: readonly string[]): string => someOf(names, NAMES_SHOWN);

const idleScenarios = ({scenarios}: CampaignReport): string[] =>
  scenarios.filter(({runCount}) => runCount === 0).map(({scenario}) => scenario);

const missingText = (missing: readonly number[]): string =>
  missing.length === 1 ? `shard ${missing[0]} is missing` : `shards ${fewOf(missing.map(String))} are missing`;

/** '45 seconds', '20 minutes'. */
const timeText = (seconds: number): string =>
  seconds < 120 ? counted(Math.round(seconds), 'second') : counted(Math.round(seconds / 60), 'minute');

const MONTHS = 'January February March April May June July August September October November December'.split(' ');

/** '2026-12-03' as '3 December'; with its year, if `today` is in another one. */
export function dayText(date: string, today = date): string {
  const [, year = '', month, day] = /^(\d{4})-(\d\d)-(\d\d)/.exec(date) ?? [];
  const name = MONTHS[Number(month) - 1];
  return name === undefined ? date : `${Number(day)} ${name}${today.startsWith(year) ? '' : ` ${year}`}`;
}

const TAGS = ['regression', 'new', 'undecided', 'open', 'old', 'differs', 'resolved', 'accepted'] as const;

/** The one word for a cause. A baseline says more about it than earlier nights do. */
export function tagOf(cause: ReportedCause): (typeof TAGS)[number] {
  const {status, comparison, isDifference} = cause;
  if (isRegression(cause)) return 'regression';
  return comparison?.verdict ?? (isDifference === true && isActive(cause) ? 'differs' : status);
}

/**
 * What has changed comes first. Within a status, the worst come first, then causes that are no known bug, those of
 * the server, and the frequent ones. The regressions of one commit follow the worst of them.
 */
export function sortedCauses({causes}: CampaignReport): ReportedCause[] {
  const isKnown = ({knownBug, bugOnModel}: ReportedCause) => Number((knownBug ?? bugOnModel) !== undefined);
  const sorted = causes.toSorted(
    (a, b) =>
      TAGS.indexOf(tagOf(a)) - TAGS.indexOf(tagOf(b)) ||
      rankOfSeverity(a.severity) - rankOfSeverity(b.severity) ||
      isKnown(a) - isKnown(b) ||
      Number(a.intermediary !== undefined) - Number(b.intermediary !== undefined) ||
      runCountOf(b) - runCountOf(a) ||
      (a.name < b.name ? -1 : 1),
  );
  const commitOf = (cause: ReportedCause) => (isRegression(cause) ? cause.regression?.commit : undefined);
  return [...Map.groupBy(sorted, (cause) => commitOf(cause) ?? cause).values()].flat();
}

/** Without earlier nights, nothing says that a cause is new. */
export const statusWord = (cause: ReportedCause, {date}: CampaignReport): string =>
  tagOf(cause) === 'new' && date === undefined ? 'FOUND' : tagOf(cause).toUpperCase();

/** '40 scenarios and 1 case'. Cases are counted apart, as in the first line. */
export function scenariosText({scenarios}: CampaignReport): string {
  const caseCount = scenarios.filter(({scenario}) => isCasePath(scenario)).length;
  const others = counted(scenarios.length - caseCount, 'scenario');
  if (caseCount === 0) return others;
  return `${caseCount === scenarios.length ? '' : `${others} and `}${counted(caseCount, 'case')}`;
}

/** What ran, when and with what, in short parts. */
export function contextParts(report: CampaignReport): string[] {
  const {date, shard, seconds, codeVersion, baseline} = report;
  const releases = report.builds ?? report.releases;
  return [
    date !== undefined && dayText(date),
    shard !== undefined && `shard ${shard}`,
    seconds !== undefined && timeText(seconds),
    releases.length > 0 && `etcd ${fewOf(releases)}`,
    baseline !== undefined && `baseline ${nameOfBuild(baseline)}`,
    `etcdsim ${codeVersion}`,
  ].filter((part) => part !== false);
}

/** The answers, in a fixed order. */
export function trustRows(report: CampaignReport): TrustRow[] {
  const {situations, coverage, branches, avoided = [], warnings = []} = report.trust;
  const changed = coverage && changedText(coverage);
  const counts = (label: string, count: number, tone: TrustRow['tone']): TrustRow => ({
    label,
    text: grouped(count),
    tone: count === 0 ? 'good' : tone,
  });
  const attributed = report.causes.filter(isViolation).reduce((sum, cause) => sum + runCountOf(cause), 0);
  const rest = totalOf(report, 'violationCount') - attributed;
  const rows: (TrustRow | false | undefined)[] = [
    wasInterrupted(report) && {label: 'the campaign', text: 'has not run to its end', tone: 'bad'},
    report.time && {label: 'time', text: spentText(report.time), tone: 'good', isAlwaysShown: true},
    selfCheckRow(report),
    shardRow(report),
    minimumRow(report),
    scenarioRow(report),
    waitingRow(report),
    avoided.length > 0 && {
      label: 'left out of most runs, because of listed bugs',
      text: avoided.join(', '),
      tone: 'warn',
    },
    skippedRow(report),
    ...untestedRows(report),
    replayRow(report),
    counts('errors of etcdsim itself', totalOf(report, 'errorCount'), 'bad'),
    counts('runs without a verdict', totalOf(report, 'unknownCount'), 'bad'),
    counts('accepted failed runs', totalOf(report, 'acceptedCount'), 'warn'),
    rest > 0 && {label: 'failed runs without a root cause', text: `${grouped(rest)}: see results.jsonl`, tone: 'bad'},
    report.trust.untestedApi && {
      label: 'new in the binary, so no check knows its meaning',
      text: report.trust.untestedApi.join(', '),
      tone: 'warn',
      isAlwaysShown: true,
    },
    report.trust.missingSymbols && {
      label: 'not found in the binary',
      text: report.trust.missingSymbols.join(', '),
      tone: 'warn',
      isAlwaysShown: true,
    },
    report.trust.situationCounts && situationRow(report.trust.situationCounts),
    ...ownTestRows(report.ownTests),
    ...newSettingLines(report).map((text): TrustRow => ({label: 'this change', text, tone: 'warn'})),
    ...fixRows(report.fixed ?? []),
    ...(report.trust.changedLines === undefined ? [] : changedLineRows(report.trust.changedLines)),
    ...(report.differential === undefined ? [] : differentialRows(report.differential)),
    ...(report.trust.experiments === undefined ? [] : experimentRows(report.trust.experiments)),
    ...(report.cost?.skipped ?? []).map((text): TrustRow => ({label: 'cost not compared', text, tone: 'warn'})),
    changed !== undefined && {
      label: 'changed functions that were executed',
      text: changed,
      tone: coverage?.changed?.neverRan.length === 0 ? 'good' : 'warn',
      isAlwaysShown: true,
    },
    branches && branchRow(branches),
    coverage && {label: 'Go functions that were executed', tone: 'good', ...packageLines(coverage)},
    situations && {
      label: 'coverage points never reached',
      text: `${grouped(situations.neverReached.length)} of ${grouped(situations.count)}`,
      tone: situations.neverReached.length === 0 ? 'good' : 'warn',
      items: situations.neverReached,
    },
    ...warnings.map((text) => ({label: 'warning', text, tone: 'warn' as const})),
  ];
  return rows.flatMap((row) => row || []);
}

export const wasInterrupted = ({outcome, trust}: CampaignReport): boolean =>
  outcome === 'interrupted' || trust.isInterrupted === true;

export function selfCheckRow({date, trust: {selfCheck}}: CampaignReport): TrustRow | undefined {
  // `run` has none.
  if (selfCheck === undefined)
    return date === undefined ? undefined : {label: 'self-check', text: 'no result', tone: 'bad'};
  const runs = counted(selfCheck.runCount, 'run');
  const label = `deliberate defect ${selfCheck.defect}`;
  if (selfCheck.failure !== undefined) return {label: 'self-check', text: selfCheck.failure, tone: 'bad'};
  return selfCheck.isFound
    ? {label, text: `found after ${runs}`, tone: 'good'}
    : {label, text: `not found in ${runs}`, tone: 'bad'};
}

export function shardRow({trust: {shards}}: CampaignReport): TrustRow | undefined {
  if (shards === undefined) return undefined;
  const {count, missing, repeated = []} = shards;
  const parts = [
    `${count - missing.length} of ${count}`,
    ...(missing.length === 0 ? [] : [missingText(missing)]),
    ...(repeated.length === 0 ? [] : [`given twice: shard ${fewOf(repeated.map(String))}`]),
  ];
  return {
    label: 'shards',
    text: parts.join('; '),
    tone: missing.length > 0 ? 'bad' : parts.length > 1 ? 'warn' : 'good',
  };
}

function minimumRow(report: CampaignReport): TrustRow | undefined {
  const {runsMin} = report.trust;
  if (runsMin === undefined) return undefined;
  const isReached = totalOf(report, 'runCount') >= runsMin;
  const text = `${grouped(runsMin)}: ${isReached ? 'reached' : 'not reached'}`;
  return {label: 'minimum number of runs', text, tone: isReached ? 'good' : 'bad'};
}

function scenarioRow(report: CampaignReport): TrustRow {
  const idle = idleScenarios(report);
  if (idle.length > 0) return {label: 'scenarios that did not run', text: fewOf(idle.map(listedName)), tone: 'bad'};
  const label = 'runs for each scenario';
  const counts = report.scenarios.map(({runCount}) => runCount);
  return counts.length === 0
    ? {label, text: 'none', tone: 'bad'}
    : {label, text: `at least ${grouped(Math.min(...counts))}`, tone: 'good'};
}

function waitingRow({trust: {waiting = []}}: CampaignReport): TrustRow | undefined {
  if (waiting.length === 0) return undefined;
  const label = 'scenarios that wait for a later night';
  return {label, text: grouped(waiting.length), tone: 'warn', items: waiting, isAlwaysShown: true};
}

function skippedRow({skipped = []}: CampaignReport): TrustRow | undefined {
  if (skipped.length === 0) return undefined;
  return {
    label: 'scenarios that cannot run with these options',
    text: grouped(skipped.length),
    tone: 'warn',
    items: skipped,
  };
}

/** One for each reason. */
function untestedRows({untested = []}: CampaignReport): TrustRow[] {
  return [...Map.groupBy(untested, ({why}) => why)].map(([why, all]) => ({
    label: `not tested: ${fewOf(all.map(({scenario}) => listedName(scenario)))}`,
    text: why,
    tone: 'bad',
  }));
}

function replayRow({trust: {replays}}: CampaignReport): TrustRow | undefined {
  if (replays === undefined) return undefined;
  const {count, passCount, failCount} = replays;
  const label = 'earlier failures replayed first';
  if (count === 0) return {label, text: 'there are none', tone: 'good'};
  const rest = count - passCount - failCount;
  const parts = [
    counted(passCount, 'passes', 'pass'),
    counted(failCount, 'still fails', 'still fail'),
    ...(rest > 0 ? [`${grouped(rest)} without a result`] : []),
  ];
  return {label, text: `${grouped(count)}: ${parts.join(', ')}`, tone: rest > 0 ? 'warn' : 'good'};
}
