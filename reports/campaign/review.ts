// reports/campaign/review.ts: the final text of a pull request: what a reviewer needs, in few lines. The page has the rest.
import {listedName} from '../../base/case-path.ts';
import {acceptLine} from '../baseline/baseline-words.ts';
import type {ReportedCost} from '../baseline/cost-summary.ts';
import {amountText, changeText, costText, MEASURE_WORDS, mainCosts, whereText} from '../baseline/cost-words.ts';
import {capitalized, leftOutText} from '../baseline/differential-words.ts';
import {fixLines} from '../baseline/fixes.ts';
import {ownTestLines} from '../baseline/own-tests.ts';
import {counted, grouped, listed, someOf} from '../format.ts';
import type {CampaignReport, ChangedBehaviour, ReportedCause} from './campaign-report.ts';
import {causeText} from './cause-words.ts';
import {changedPartsTexts, neverRanIn} from './coverage-rows.ts';
import {isFailing} from './failing.ts';
import {logCommand, logLine} from './log-line.ts';
import {nameText} from './named.ts';
import {
  hasReachedChange,
  newSettingLines,
  nextStep,
  OUTCOME_WORDS,
  outcomeText,
  sortedCauses,
  statusWord,
  tagOf,
  totalOf,
} from './words.ts';

const REVIEW_LINES_MAX = 25;
/** A longer line would wrap several times. Commands stay whole. */
const TEXT_LENGTH_MAX = 360;
const CAUSES_MAX = 2;
const TEST_LINES_MAX = 3;
const OTHERS_MAX = 1;

/** The first line stands for it. The others are shown if there is room. */
type Entry = readonly [string, ...string[]];

const cut = (text: string): string => (text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text);
/** With its folder, which tells etcd's many files of one name apart. */
const shortPlace = (line: string): string => line.split('/').slice(-2).join('/');
const at = (line: string | undefined): string => (line === undefined ? '' : ` (${shortPlace(line)})`);

const openChanges = ({change}: CampaignReport): ChangedBehaviour[] =>
  change?.differences.filter(({isAccepted}) => !isAccepted) ?? [];

function changeEntries(report: CampaignReport): Entry[] {
  const all = openChanges(report).flatMap((change) =>
    (change.sharedTexts ?? [change.text]).map((text) => ({text, change})),
  );
  return [...Map.groupBy(all, ({text}) => text)].map(([text, [first]]): Entry => {
    const {line, others = []} = first?.change ?? {};
    const also = others.slice(0, OTHERS_MAX).map((other) => `    and ${cut(other)}`);
    return [`  ${cut(text)}${at(line)}`, ...also];
  });
}

/** One for each sort of cost that has grown, with its largest case. */
function costEntries({cost}: CampaignReport): Entry[] {
  const all = cost === undefined ? [] : mainCosts(cost).filter(({isAccepted}) => !isAccepted);
  return [...Map.groupBy(all, ({name, baseline, build}) => `${name} ${build > baseline}`).values()].map(
    (same): Entry => {
      const one = same[0] as ReportedCost;
      const {action, measure, baseline, build, places, isWarning} = one;
      const where = [action, whereText(one)].filter(Boolean).join(', ');
      const amounts = `now ${amountText(measure, build)}; before, ${amountText(measure, baseline)} (${changeText(one)})`;
      const place = at(places.find(({changedLine}) => changedLine !== undefined)?.changedLine ?? places[0]?.line);
      const others = same.slice(1).map((other) => other.action);
      const first = `  ${isWarning ? 'WARNING  ' : ''}${capitalized(where)}: ${MEASURE_WORDS[measure]} ${amounts}${place}`;
      return others.length === 0 ? [first] : [first, cut(`    and likewise ${someOf(others)}`)];
    },
  );
}

function causeEntry(cause: ReportedCause, report: CampaignReport): string[] {
  const [event] = cause.experiment === undefined ? [cause.runs?.[0]?.message] : [];
  const text = causeText(cause, report);
  return [
    `  ${statusWord(cause, report)}  ${cause.title}${at(cause.experiment?.line)}`,
    ...[event, text].filter((line) => line !== undefined && line !== '').map((line) => `    ${cut(line as string)}`),
    ...(cause.command === undefined ? [] : [`    ${logCommand(cause.command)}`]),
    ...(cause.binary?.debug === undefined ? [] : [`    ${logCommand(cause.binary.debug)}`]),
    ...(cause.binary?.bisect === undefined ? [] : [`    ${logCommand(cause.binary.bisect)}   # for git bisect run`]),
  ];
}

function untestedText(report: CampaignReport): string[] {
  const {change, trust} = report;
  const lines = trust.changedLines?.lines ?? [];
  if (lines.length > 0 || change === undefined || hasReachedChange(report)) return [];
  if (change.isUnlocated === true) return ['no changed function is known, so your change may be untested'];
  return change.executedCount === 0 ? ['no changed function ran'] : [];
}

function firstLine(report: CampaignReport, changeCount: number, costs: readonly Entry[]): string {
  const {outcome, reason, causes, differential} = report;
  const found = [
    ...(changeCount === 0 ? [] : [`${counted(changeCount, 'change')} of behaviour`]),
    ...(costs.length === 0 ? [] : [`${counted(costs.length, 'change')} of cost`]),
  ];
  const withFound = found.length === 0 ? '' : `, with ${listed(found)}`;
  const ran = changedPartsTexts(report.trust);
  const word = OUTCOME_WORDS[outcome];
  if (outcome === 'passed') {
    const isUnfinished = differential !== undefined && leftOutText(differential) !== '';
    const doubts = [...untestedText(report), ...(isUnfinished ? ['the differential test has not ended'] : [])];
    return [`${word}${withFound}${doubts.length === 0 ? '' : `, but ${listed(doubts)}`}`, ...ran].join('; ');
  }
  if (outcome === 'failed' && reason === undefined && !causes.some((cause) => isFailing(cause, report)))
    return [`${word}${withFound}, because of --fail-on`, ...ran].join('; ');
  const why = [
    outcomeText(report),
    ...(reason === undefined ? found : []),
    ...(outcome === 'failed' ? [] : untestedText(report)),
    ...ran,
    ...nextStep(report),
  ];
  return `${word}  ${why.join('; ')}`;
}

function testedText(report: CampaignReport): string {
  const {differential, cost, trust} = report;
  const longRuns = report.scenarios.filter(({scenario}) => !['differential', 'cost', 'experiments'].includes(scenario));
  const parts = [
    differential &&
      `${counted(differential.actionCount, 'action')}, ${grouped(differential.comparedCount)} of them on both builds`,
    cost && cost.comparedCount > 0 && `the cost of ${counted(cost.comparedCount, 'action')}`,
    trust.experiments && counted(trust.experiments.madeCount, 'experiment'),
    longRuns.length > 0 && counted(totalOf({...report, scenarios: longRuns}, 'runCount'), 'long run'),
  ];
  return parts.filter(Boolean).join('; ');
}

/** What was not tried, and where the rest is. */
function lastLines(report: CampaignReport, old: readonly ReportedCause[], page: string | undefined): string[] {
  const {differential, cost, trust, untested = [], outcome, untriedFixCount} = report;
  const hasFailed = outcome === 'failed';
  const neverRan = neverRanIn(trust, shortPlace);
  const lacksCosts = cost !== undefined && cost.comparedCount + cost.skipped.length < (cost.actionCount ?? 1);
  const leftOut = [
    differential && leftOutText(differential),
    lacksCosts && `some costs (${costText(cost)})`,
    differential &&
      differential.unexaminedCount > 0 &&
      `${counted(differential.unexaminedCount, 'further difference')}`,
    untriedFixCount && `${counted(untriedFixCount, 'known failure')} that the change may fix`,
  ].filter(Boolean);
  const lacks = differential?.lacks ?? untested.map(({scenario}) => scenario);
  const names = [
    ...new Set(
      [...openChanges(report), ...(cost?.differences.filter((one) => one.isWarning && !one.isAccepted) ?? [])].map(
        nameText,
      ),
    ),
  ];
  const [undecided] = trust.undecidedRuns ?? [];
  const [warning] = [
    ...(differential?.obstacles ?? []),
    ...(trust.changedLines?.warnings ?? []),
    ...(trust.warnings ?? []),
  ];
  const lines = [
    undecided &&
      cut(
        `No verdict: ${listedName(undecided.scenario)} seed ${undecided.seed}: ${undecided.message ?? 'see the report'}`,
      ),
    old.length > 0 && `The baseline fails too: ${someOf(old.map(nameText))}`,
    names.length > 0 &&
      `If a change is intended, accept it with a line such as '${acceptLine(names[0] ?? '')}'${names.length > 1 ? '; the report has the other names' : ''}`,
    !hasFailed && neverRan.length > 0 && `Never ran: ${someOf(neverRan)}`,
    !hasFailed && leftOut.length > 0 && `Left out, because the job ended first: ${leftOut.join('; ')}`,
    !hasFailed && lacks.length > 0 && `Not tested, because no binary was given: ${someOf(lacks)}`,
    warning && cut(`Warning: ${warning}`),
    `Tested: ${testedText(report)}.${page === undefined ? '' : `  Report: ${page}`}`,
  ];
  return lines.filter((line) => typeof line === 'string');
}

/** The first lines of all entries come before any further line. */
function fitted(entries: readonly Entry[], room: number): string[] {
  if (entries.length > room)
    return [
      ...entries.slice(0, room - 1).map(([first]) => first),
      `  and ${grouped(entries.length - room + 1)} more: see the report`,
    ];
  let left = room - entries.length;
  return entries.flatMap(([first, ...others]) => {
    const shown = others.slice(0, left);
    left -= shown.length;
    return [first, ...shown];
  });
}

/** At most REVIEW_LINES_MAX, without line ends. `page`: the path of index.html for the reader. */
export function reviewLines(report: CampaignReport, page?: string): string[] {
  const all = sortedCauses(report).filter(({status}) => status !== 'resolved' && status !== 'accepted');
  const old = all.filter((cause) => tagOf(cause) === 'old' && !isFailing(cause, report));
  const own = all.filter((cause) => !old.includes(cause));
  const [changes, costs] = [changeEntries(report), costEntries(report)];
  const evidence = [
    ...fixLines(report.fixed ?? []),
    ...ownTestLines(report.ownTests).slice(0, TEST_LINES_MAX),
    ...newSettingLines(report),
  ];
  const head = [
    firstLine(report, changes.length, costs),
    ...evidence.map((line) => `  ${cut(line)}`),
    ...own.slice(0, CAUSES_MAX).flatMap((cause) => causeEntry(cause, report)),
  ];
  const further = own.slice(CAUSES_MAX).map((cause): Entry => [`  ${statusWord(cause, report)}  ${cause.title}`]);
  const warnings = costs.filter(([first]) => first.startsWith('  WARNING'));
  const tail = lastLines(report, old, page);
  const entries = [...further, ...warnings, ...changes, ...costs.filter((entry) => !warnings.includes(entry))];
  return [...head, ...fitted(entries, REVIEW_LINES_MAX - head.length - tail.length), ...tail].map(logLine);
}
