// cli/run/print-run.ts: the text output of a run and of a campaign.

import {styleText} from 'node:util';
import {must} from '../../base/assert.ts';
import {isCasePath, listedName} from '../../base/case-path.ts';
import {printable} from '../../base/printable.ts';
import {mainFinding} from '../../explain/cause/failure.ts';
import {cut} from '../../explain/story/causality/phrases.ts';
import {isRepeatable} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import type {Outcome} from '../../reports/campaign/campaign-report.ts';
import {availabilityText, counted, longDuration} from '../../reports/format.ts';
import {guaranteeOf} from '../../reports/guarantees.ts';
import {debugLineFor, reportLine, shellWord} from '../../reports/reproduce.ts';
import {skippedLines} from '../../runs/all.ts';
import {inOrder} from '../../runs/causes/describe.ts';
import type {RunJob} from '../../runs/jobs/job.ts';
import type {JobResult} from '../../runs/jobs/job-result.ts';
import {decidingFinding} from '../../runs/jobs/job-result.ts';
import type {RunsEnd} from '../../runs/jobs/store-runs.ts';
import type {ResultStore, SavedRun} from '../../runs/output/result-store.ts';
import type {FailedRun, ScenarioTotals, Tally} from '../../runs/results/tally.ts';
import {coverageLines} from '../campaign/coverage-lines.ts';
import {verdictOfOutcome} from '../exit-code.ts';
import {tableLines} from '../output/table.ts';
import {isVerbose} from '../output/verbose.ts';
import {programName} from '../program-name.ts';
import {replayLine, reproduceLine} from './reproduce.ts';

/** Failures that are printed; the others are counted. */
const FAILURES_SHOWN = 10;

/** Faults without effect that are printed; a long run has many. */
const IDLE_FAULTS_SHOWN = 5;

const COLOURS = {ok: 'green', violation: 'red', error: 'magenta', unknown: 'yellow'} as const;

const seconds = (us: number): string => `${(us / 1_000_000).toFixed(1)} s`;

const verdictText = (verdict: VerdictKind): string => styleText(COLOURS[verdict], verdict);

const OUTPUT_LINES_SHOWN = 10;
const LINE_LENGTH_MAX = 300;

export const warningLine = ({
  rule = '',
  message,
}: {
  readonly rule?: string | undefined;
  readonly message: string;
}): string => `${styleText('yellow', 'warning')} ${styleText('bold', rule)}: ${message}.`;

/** What the user's program has printed last. */
export function outputLines(output = ''): string[] {
  const lines = output.split(/\r?\n/).filter(Boolean).slice(-OUTPUT_LINES_SHOWN);
  return lines.length === 0
    ? []
    : [
        'Its last output:',
        ...lines.map((line) => `  ${printable(cut(line.replaceAll('\t', '    '), LINE_LENGTH_MAX))}`),
      ];
}

/** Shrinking the run of a program takes a while, and its author can begin to read. */
export function announceProgram(
  {scenario, seed, finding}: Pick<FailedRun, 'scenario' | 'seed' | 'finding'>,
  output: string | undefined,
): void {
  const head = `${listedName(scenario)} seed ${seed}: ${printable(finding.message)}`;
  console.error([head, ...outputLines(output), 'Looking for the faults that it needs…'].join('\n'));
}

export const failureTitle = (finding: Finding): string =>
  finding.check === 'expectation' ? 'The case failed' : guaranteeOf(finding).title;

/** Says at once what has failed, because the other runs and the explanation can take minutes. */
export function failureNote(result: JobResult): string {
  const finding = must(mainFinding(result), 'a violation has a finding');
  const title = failureTitle(finding);
  const lines = [
    `FOUND  ${listedName(result.scenario)} seed ${result.seed}: ${title}.`,
    cut(finding.message, LINE_LENGTH_MAX),
  ];
  return lines.map(printable).join('\n       ');
}

/** One run. */
export function runLines(result: JobResult, job: RunJob, saved: SavedRun | undefined, isExplained = false): string[] {
  const {scenario, seed, verdict, operationCount, eventCount, simulatedUs, digest, otherDigest} = result;
  if (verdict === 'error') return [errorLine({...result, ...decidingFinding(result), saved}, reproduceLine(job, job))];
  const repeated = job.twice && otherDigest === undefined ? ', the same twice' : '';
  const count = `${listedName(scenario)} seed ${seed}: ${verdictText(verdict)}, ${operationCount} operations`;
  const etcd = result.releases?.length ? `, etcd ${result.releases.join(', ')}` : '';
  // Real processes have no events and no digest.
  const isReal = !isRepeatable(job);
  const lines = isReal
    ? [`${count} in ${seconds(simulatedUs)} on real binaries${etcd}`]
    : [
        `${count}, ${eventCount} events in ${seconds(simulatedUs)} of virtual time${etcd}`,
        ...(digest === undefined ? [] : [`digest ${digest}${repeated}`]),
      ];
  const {availability} = result;
  if (isVerbose() && availability !== undefined && availability.leaderChangeCount + availability.rejectedCount > 0)
    lines.push(availabilityText(availability));
  if (verdict !== 'ok' && result.failureLines?.length) lines.unshift(...result.failureLines, '');
  if (verdict === 'ok') lines.push(...coverageLines(result.leftOut));
  for (const {check, message, atUs, source, excuse} of result.findings.slice(0, FAILURES_SHOWN)) {
    // The code frame above already shows the failure, but not the reason for the verdict `unknown`.
    if (source !== undefined && excuse === undefined && result.failureLines?.length) continue;
    lines.push(`${styleText('bold', check)}${atUs === undefined ? '' : ` at ${seconds(atUs)}`}: ${message}`);
  }
  if (result.findings.length > FAILURES_SHOWN)
    lines.push(`… and ${result.findings.length - FAILURES_SHOWN} more findings`);
  for (const {message, atUs = 0} of (result.differences ?? []).slice(0, FAILURES_SHOWN))
    lines.push(`${styleText('bold', 'difference')} at ${seconds(atUs)}: ${message}`);
  lines.push(...(result.warnings ?? []).map(warningLine), ...(isExplained ? [] : outputLines(result.programOutput)));
  lines.push(...(result.notes ?? []));
  const idle = result.idleFaults ?? [];
  lines.push(...idle.slice(0, IDLE_FAULTS_SHOWN));
  if (idle.length > IDLE_FAULTS_SHOWN)
    lines.push(`… and ${idle.length - IDLE_FAULTS_SHOWN} more in the timeline of the record`);
  lines.push(...(result.unsentRequests ?? []));
  if (result.recordProblem !== undefined) lines.push(`no record: ${result.recordProblem}`);
  if (saved?.record !== undefined) lines.push(`record ${saved.record}`);
  if (saved?.page !== undefined) lines.push(`page   ${saved.page}`);
  if (verdict !== 'ok') {
    lines.push(`reproduce: ${reproduceLine(job, job)}`);
    if (verdict === 'violation' && !isReal && !isExplained && isCasePath(scenario) && saved?.record !== undefined)
      lines.push(`explain:   ${programName()} explain ${shellWord(saved.record)}`);
    const debug =
      saved?.record === undefined || isExplained
        ? undefined
        : debugLineFor(job, {program: programName(), record: saved.record});
    if (verdict === 'violation' && debug !== undefined) lines.push(`debug:     ${debug}`);
    const isOfEtcd = result.findings.some(({kind, check}) => kind === 'violation' && check !== 'program');
    if (isOfEtcd && debug !== undefined && saved?.record !== undefined)
      lines.push(`report:    ${reportLine({program: programName(), record: saved.record})}`);
    const atEvent = result.findings[0]?.atEvent;
    if (saved?.record !== undefined && atEvent !== undefined) {
      lines.push(`           ${replayLine(saved.record, atEvent)}`);
    }
  }
  return lines;
}

/** An error of the simulator or the tester: one line with all that a report needs. */
function errorLine(
  {scenario, seed, message, saved}: Pick<FailedRun, 'scenario' | 'seed' | 'saved'> & {readonly message: string},
  reproduce: string,
): string {
  const trace = saved?.error === undefined ? '' : `; stack trace: ${saved.error}`;
  const text = message.replaceAll(/\s+/g, ' ');
  return `${listedName(scenario)} seed ${seed}: ${verdictText('error')} in etcdsim: ${text}; reproduce: ${reproduce}${trace}`;
}

/** Why and when a campaign ended early. */
export function stopLine({stoppedBy, seconds: time, abandonedCount}: RunsEnd): string {
  const open = abandonedCount === 0 ? '' : ` ${counted(abandonedCount, 'run')} in progress had no result yet.`;
  return `Stopped by ${stoppedBy} after ${longDuration(Math.round(time * 1_000_000))}.${open}`;
}

export interface TableOptions {
  readonly outcome: Outcome;
  /** Why it is undecided, if no single run says so. */
  readonly reason?: string | undefined;
  readonly store: ResultStore;
  readonly page: string | undefined;
  /** True: violations are omitted, because they follow by cause. */
  readonly isExplained: boolean;
  /** The shipped cases of `all`, which share one row. */
  readonly inTurns: readonly string[];
  /** The user has written the plan. In drawn plans, faults without effect are usual. */
  readonly isOwnPlan: boolean;
}

/** Many runs: a table by scenario, then the failures. */
export function campaignLines(tally: Tally, end: RunsEnd, options: TableOptions): string[] {
  const {outcome, reason, store, page, isExplained, inTurns, isOwnPlan} = options;
  const lines: string[] = [];
  if (end.stoppedBy !== undefined)
    lines.push(`${stopLine(end)}${store.hasAllLines ? ` All results so far are saved in ${store.out}.` : ''}`);
  lines.push(...scenarioTable(withCasesTogether(tally, inTurns)));
  const time = `${seconds(tally.total('simulatedUs'))} of virtual time in ${end.seconds.toFixed(1)} s`;
  lines.push(`${counted(tally.total('runCount'), 'run')}, ${time}: ${verdictText(verdictOfOutcome(outcome))}`);
  if (outcome === 'undecided' && reason !== undefined) lines.push(`No result: ${reason}.`);
  if (outcome === 'interrupted' || outcome === 'not-enough')
    lines.push(`no run failed, but this is not a pass: ${partialText(tally, outcome)}`);
  lines.push(
    ...(isVerbose() ? statisticsLines(tally) : []),
    ...coverageLines(tally.leftOut),
    ...(isOwnPlan || isVerbose() ? incompleteLines(tally) : []),
    ...tally.warnings.flatMap(({rule, message, run, runCount}) => [
      warningLine({rule, message}),
      `  in ${counted(runCount, 'run')}, such as ${run}; --fail-on warning shrinks it`,
    ]),
    ...tally.scenarios.flatMap(acceptedLines),
    ...skippedCaseLines(tally),
  );
  if (page !== undefined) lines.push(`page ${page}`);
  const mismatches = tally.total('mismatchCount');
  if (mismatches > 0) lines.push(styleText('red', `${counted(mismatches, 'digest')} differed in the second run`));
  const listed = tally.failures.filter(({line}) => !isExplained || line.verdict !== 'violation');
  const shown = listed.slice(0, FAILURES_SHOWN);
  for (const failure of shown) lines.push('', ...failedRunLines(failure));
  const more = (isExplained ? listed.length : tally.failureCount) - shown.length;
  if (more > 0) lines.push('', `… and ${more} more${store.hasAllLines ? `, all in ${store.results}` : ''}`);
  if (store.omittedCount > 0) {
    lines.push(
      `${counted(store.omittedCount, 'run')} with findings have no record, because the records of this campaign need 1 GB already`,
    );
  }
  return lines;
}

function incompleteLines({incomplete}: Tally): string[] {
  if (incomplete === undefined) return [];
  const {scenario, seed, lines} = incomplete.example;
  return [
    `${counted(incomplete.runCount, 'run')} did less than planned, such as ${listedName(scenario)} seed ${seed}:`,
    ...lines.slice(0, IDLE_FAULTS_SHOWN).map((line) => `  ${line}`),
    ...(lines.length > IDLE_FAULTS_SHOWN ? [`  … and ${lines.length - IDLE_FAULTS_SHOWN} more`] : []),
  ];
}

const statisticsLines = (tally: Tally): string[] => [
  availabilityText({
    leaderChangeCount: tally.total('leaderChangeCount'),
    leaderlessUs: tally.total('leaderlessUs'),
    rejectedCount: tally.total('rejectedCount'),
  }),
];

function skippedCaseLines({skipped, mistaken}: Tally): string[] {
  const shown = new Map([...skipped].filter(([name]) => isVerbose() || mistaken.has(name)));
  const otherCount = skipped.size - shown.size;
  return [
    ...skippedLines(shown).map((line) => `skipped ${line}`),
    ...(otherCount === 0 ? [] : [`${counted(otherCount, 'case was', 'cases were')} skipped (--verbose says why).`]),
  ];
}

function partialText({scenarios}: Tally, outcome: Outcome): string {
  const idleCount = scenarios.filter(({runCount}) => runCount === 0).length;
  return outcome === 'interrupted'
    ? 'the campaign was interrupted; run it again'
    : `${counted(idleCount, 'scenario')} did not run; raise --time, or name fewer scenarios`;
}

function acceptedLines({scenario, acceptedCount, acceptedSeeds}: ScenarioTotals): string[] {
  if (acceptedCount === 0) return [];
  const shown = acceptedSeeds.slice(0, FAILURES_SHOWN);
  const more = acceptedCount > shown.length ? ', … (all in results.jsonl)' : '';
  const seeds = `${acceptedCount === 1 ? 'seed' : 'seeds'} ${shown.join(', ')}${more}`;
  return [
    `${listedName(scenario)}: ${counted(acceptedCount, 'run')} failed in a way that is accepted by --accept: ${seeds}`,
  ];
}

const SUMMED = [
  'runCount',
  'okCount',
  'violationCount',
  'acceptedCount',
  'errorCount',
  'unknownCount',
  'operationCount',
  'simulatedUs',
] as const;

/** The list of failures names each case that has one. */
function withCasesTogether({scenarios}: Tally, inTurns: readonly string[]): readonly ScenarioTotals[] {
  const cases = scenarios.filter(({scenario}) => inTurns.includes(scenario));
  const [first] = cases;
  if (first === undefined) return scenarios;
  const releases = inOrder(cases.flatMap((row) => row.releases));
  const total = {...first, scenario: counted(cases.length, 'shipped case'), releases};
  for (const name of SUMMED) total[name] = cases.reduce((sum, row) => sum + row[name], 0);
  return [...scenarios.filter((row) => !cases.includes(row)), total];
}

function scenarioTable(scenarios: readonly ScenarioTotals[]): string[] {
  const ifAccepted = (cell: string): string[] => (scenarios.some((row) => row.acceptedCount > 0) ? [cell] : []);
  const rows = scenarios.map((row) => [
    listedName(row.scenario),
    String(row.runCount),
    String(row.okCount),
    String(row.violationCount),
    ...ifAccepted(String(row.acceptedCount)),
    String(row.errorCount),
    String(row.unknownCount),
    String(row.operationCount),
    seconds(row.simulatedUs),
    releasesText(row.releases),
  ]);
  return tableLines(
    [
      'scenario',
      'runs',
      'ok',
      'violation',
      ...ifAccepted('accepted'),
      'error',
      'unknown',
      'operations',
      'virtual time',
      'etcd',
    ],
    rows,
  );
}

/** Scenarios with upgrades draw many releases. */
const releasesText = (releases: readonly string[]): string =>
  releases.length <= 2 ? releases.join(', ') : `${releases.length} from ${releases[0]} to ${releases.at(-1)}`;

/** A failure in a list. */
function failedRunLines(failure: FailedRun): string[] {
  const {scenario, seed, finding, saved} = failure;
  const {verdict, releases = [], reproduce = ''} = failure.line;
  if (verdict === 'error') return [errorLine({...failure, message: finding.message}, reproduce)];
  const lines = [`${listedName(scenario)} seed ${seed}: ${styleText('bold', finding.check)}: ${finding.message}`];
  if (releases.length > 0) lines.push(`  etcd       ${releases.join(', ')}`);
  if (saved?.page !== undefined) lines.push(`  page       ${saved.page}`);
  return [...lines, `  reproduce: ${reproduce}`];
}
