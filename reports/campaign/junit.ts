// reports/campaign/junit.ts: a campaign as JUnit XML. The names of the tests depend only on the scenarios, and the file
// is green exactly if the campaign has passed.

import {listedName} from '../../base/case-path.ts';
import {WITHHELD_RUNS} from '../../base/withheld-runs.ts';
import {changeWithLine} from '../baseline/baseline-words.ts';
import {COST, type CostSummary} from '../baseline/cost-summary.ts';
import {costAdvice, costCells, costWarningText, isOpenWarning, placeLines} from '../baseline/cost-words.ts';
import {DIFFERENTIAL, type DifferentialSummary} from '../baseline/differential-summary.ts';
import {leftOutText} from '../baseline/differential-words.ts';
import {counted} from '../format.ts';
import {type JunitProblem, type JunitTest, xmlOf} from '../junit-xml.ts';
import type {CampaignReport, ReportedCause, ReportedScenario} from './campaign-report.ts';
import {causeText} from './cause-words.ts';
import {isFailing, isViolation} from './failing.ts';
import {OTHER_TEST, TEST_NAMES, testOf} from './junit-names.ts';
import {nameText} from './named.ts';
import type {TrustRow} from './trust-row.ts';
import {
  firstLine,
  runCountOf,
  selfCheckRow,
  shardRow,
  sortedCauses,
  statusWord,
  totalOf,
  wasInterrupted,
} from './words.ts';

const VERDICT_TEST = 'every run has a verdict';

/** The XML text. */
export function junitXml(report: CampaignReport): string {
  const causes = sortedCauses(report).filter(({status}) => status !== 'resolved');
  // No check looks at the runs that compare costs, and only at those of the differential test that differ.
  const isChecked = ({scenario}: ReportedScenario): boolean =>
    scenario === DIFFERENTIAL && report.differential !== undefined
      ? causes.some((cause) => runCountOf(cause, scenario) > 0)
      : scenario !== COST || report.cost === undefined;
  const scenarios = report.scenarios
    .filter((row) => isChecked(row) || row.errorCount > 0)
    .map((row) => ({
      name: listedName(row.scenario),
      className: `etcdsim.${listedName(row.scenario)}`,
      tests: scenarioTests(row, causes, report),
    }));
  const own = ownTests(causes, report);
  const isTold = [...own, ...scenarios.flatMap(({tests}) => tests)].some(isRed);
  const valid = {
    name: 'the result is valid',
    problem: errorIf(!isTold && report.outcome !== 'passed', firstLine(report)),
  };
  const tests = [...own, ...untestedTests(report), valid];
  const suites = [{name: 'etcdsim', className: 'etcdsim', tests}, ...scenarios].map((suite) =>
    // The exit code decides: what it lets pass does not fail the job here.
    report.outcome === 'passed' ? {...suite, tests: suite.tests.map(skippedIfRed)} : suite,
  );
  return xmlOf(suites);
}

/** For a job that had no builds to compare. `hasFailed`: because of the change's own tests. */
export function skippedJunitXml(message: string, hasFailed = false): string {
  const tests = [{name: 'the change is tested', problem: errorIf(hasFailed, message) ?? {...NOT_RUN, message}}];
  return xmlOf([{name: 'etcdsim', className: 'etcdsim', tests}]);
}

const isRed = ({problem}: JunitTest): boolean => problem !== undefined && problem.element !== 'skipped';

const skippedIfRed = (test: JunitTest): JunitTest => ({
  ...test,
  problem: test.problem && {...test.problem, element: 'skipped'},
});

const errorIf = (isWrong: boolean, message: string): JunitProblem | undefined =>
  isWrong ? {element: 'error', type: 'campaign', message} : undefined;

const NOT_RUN: JunitProblem = {element: 'skipped', type: 'not run', message: 'not run'};

/** What a problem of the set-up has kept from running. */
function untestedTests({untested = [], trust: {untestedClient}}: CampaignReport): JunitTest[] {
  const skipped = (name: string, message: string): JunitTest => ({name, problem: {...NOT_RUN, message}});
  return [
    ...untested.map(({scenario, why}) => skipped(`${listedName(scenario)} is tested`, why)),
    ...(untestedClient === undefined ? [] : [skipped('the Go client and TLS are tested', untestedClient)]),
  ];
}

/** The tests of the campaign itself. */
function ownTests(causes: readonly ReportedCause[], report: CampaignReport): JunitTest[] {
  const {outcome, trust} = report;
  const runCount = totalOf(report, 'runCount');
  const runs = counted(runCount, 'run');
  const isShort = outcome === 'not-enough' || runCount < (trust.runsMin ?? 1);
  const shortage = outcome === 'not-enough' ? firstLine(report) : `only ${runs}`;
  const always = [
    {name: 'the campaign runs to its end', problem: errorIf(wasInterrupted(report), `interrupted after ${runs}`)},
    // A campaign can stop at its first failure, which has a test of its own.
    {name: 'there are enough runs', problem: isShort && outcome === 'failed' ? NOT_RUN : errorIf(isShort, shortage)},
  ];
  if (report.date === undefined) return always;
  const problemOf = (row: TrustRow) => errorIf(row.tone === 'bad', `${row.label}: ${row.text}`);
  const selfCheck = selfCheckRow(report);
  const shards = shardRow(report);
  return [
    ...always,
    {name: 'the self-check finds its defect', problem: selfCheck && problemOf(selfCheck)},
    {name: 'no shard is missing', problem: shards && problemOf(shards)},
    {name: 'earlier failures pass', problem: problemOfReplays(causes, report)},
    ...(report.differential === undefined
      ? []
      : [{name: 'no behaviour has changed', problem: problemOfChanges(report, report.differential)}]),
    ...(report.cost === undefined ? [] : [{name: 'no cost has a warning', problem: problemOfCost(report.cost)}]),
  ];
}

/** If a change fails the job, the test of its result says so. */
function problemOfChanges({change}: CampaignReport, differential: DifferentialSummary): JunitProblem | undefined {
  const open = change?.differences.filter(({isAccepted}) => !isAccepted) ?? [];
  const leftOut = leftOutText(differential);
  if (open.length === 0) return leftOut === '' ? undefined : {...NOT_RUN, message: `left out: ${leftOut}`};
  const message = `${counted(open.length, 'change')} of behaviour`;
  return {element: 'skipped', type: 'changed behaviour', message, text: open.map(changeWithLine).join('\n')};
}

function problemOfCost(cost: CostSummary): JunitProblem | undefined {
  const [message] = costWarningText(cost);
  if (message === undefined) return cost.comparedCount === 0 ? NOT_RUN : undefined;
  const lines = cost.differences
    .filter(isOpenWarning)
    .flatMap((one) => [costCells(one).join(' | '), ...placeLines(one)]);
  return {
    element: cost.failsJob ? 'failure' : 'skipped',
    type: 'cost',
    message,
    text: [...lines, costAdvice(cost)].join('\n'),
  };
}

function problemOfReplays(causes: readonly ReportedCause[], report: CampaignReport): JunitProblem | undefined {
  // No scenario has a cause of which only the small case fails.
  const onlyReplayed = problemOfCauses(
    causes.filter((cause) => runCountOf(cause) === 0),
    report,
  );
  const {replays} = report.trust;
  if (onlyReplayed !== undefined || replays?.failCount === 0) return onlyReplayed;
  if (replays === undefined) return NOT_RUN;
  const counts = causes.some((cause) => cause.status === 'open' && isFailing(cause, report));
  const message = counted(replays.failCount, 'still fails', 'still fail');
  return {element: counts ? 'failure' : 'skipped', type: 'replay', message};
}

function scenarioTests(row: ReportedScenario, causes: readonly ReportedCause[], report: CampaignReport): JunitTest[] {
  if (row.runCount === 0) return [...TEST_NAMES, VERDICT_TEST].map((name) => ({name, problem: NOT_RUN}));
  const own = causes.filter((cause) => runCountOf(cause, row.scenario) > 0);
  // The other tests would be green, although one of those guarantees was broken.
  const tests = (row.scenario === WITHHELD_RUNS ? [OTHER_TEST] : TEST_NAMES).map((name) => {
    const ofTest = own.filter(({check}) => testOf(check) === name);
    const problem = problemOfCauses(ofTest, report, row.scenario);
    if (name !== OTHER_TEST || problem?.element === 'failure') return {name, problem};
    return {name, problem: problemOfRest(row, own) ?? problem};
  });
  return [...tests, {name: VERDICT_TEST, problem: problemOfVerdicts(row, report), seconds: row.seconds}];
}

function problemOfCauses(
  causes: readonly ReportedCause[],
  report: CampaignReport,
  scenario?: string,
): JunitProblem | undefined {
  const [first] = causes;
  if (first === undefined) return undefined;
  const titleOf = (cause: ReportedCause) => `${statusWord(cause, report)}  ${cause.title}`;
  const textOf = (cause: ReportedCause) => {
    const runs = (cause.runs ?? []).filter((run) => run.scenario === scenario);
    const commands = new Set([cause.command, cause.explain, ...runs.map(({command}) => command)]);
    return [
      `${titleOf(cause)} (${nameText(cause)}, ${counted(runCountOf(cause, scenario), 'run')})`,
      causeText(cause, report),
      ...(cause.lines ?? runs.slice(0, 1).map(({message}) => message)),
      ...commands,
    ]
      .filter(Boolean)
      .join('\n');
  };
  return {
    element: causes.some((cause) => isFailing(cause, report)) ? 'failure' : 'skipped',
    type: first.check,
    message: causes.map(titleOf).join('; '),
    text: causes.map(textOf).join('\n\n'),
  };
}

/** Failed runs that are in no cause. */
function problemOfRest(row: ReportedScenario, causes: readonly ReportedCause[]): JunitProblem | undefined {
  const sum = (some: readonly ReportedCause[]) => some.reduce((all, one) => all + runCountOf(one, row.scenario), 0);
  const failed = row.violationCount - sum(causes.filter(isViolation));
  const accepted =
    row.acceptedCount - sum(causes.filter(({status, isDifference}) => status === 'accepted' && !isDifference));
  if (failed > 0)
    return {element: 'failure', type: 'violation', message: `${counted(failed, 'failed run')}: see results.jsonl`};
  return accepted > 0
    ? {element: 'skipped', type: 'accepted', message: `${counted(accepted, 'run')} with an accepted failure`}
    : undefined;
}

function problemOfVerdicts(row: ReportedScenario, {trust}: CampaignReport): JunitProblem | undefined {
  const {errorCount, unknownCount} = row;
  if (errorCount + unknownCount === 0) return undefined;
  const runs = (trust.undecidedRuns ?? []).filter(({scenario}) => scenario === row.scenario);
  return {
    element: 'error',
    type: errorCount > 0 ? 'simulator' : 'unknown',
    message: `${counted(errorCount, 'error')} of etcdsim, ${counted(unknownCount, 'run')} without a verdict`,
    text: runs.map(({seed, message = '', command = ''}) => `seed ${seed}: ${message}\n${command}`).join('\n'),
  };
}
