// cli/run/run-seed.ts: `etcdsim run` with one seed: the run in full, and its files if there is a finding or --out.

import {dirname} from 'node:path';
import {listedName} from '../../base/case-path.ts';
import {InputError} from '../../base/input-error.ts';
import {endSearchesWhen} from '../../explain/repeat/budget.ts';
import {runFolder} from '../../explain/repeat/run-folder.ts';
import type {ExplainedRun} from '../../explain/save-explanation.ts';
import {EXPLAIN_SECONDS_MAX, explainRecord, obstacleToExplain} from '../../explain/save-explanation.ts';
import {evidenceOfAskedTests} from '../../history/asked-tests.ts';
import {conclude, type Evidence} from '../../history/conclusion.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import type {CampaignReport} from '../../reports/campaign/campaign-report.ts';
import type {RunJob} from '../../runs/jobs/job.ts';
import type {JobResult} from '../../runs/jobs/job-result.ts';
import {writeRobustnessReport} from '../../runs/jobs/robustness-write.ts';
import {type RunsEnd, storeRuns} from '../../runs/jobs/store-runs.ts';
import type {ResultLine} from '../../runs/output/result-line.ts';
import type {SavedRun} from '../../runs/output/result-store.ts';
import {ResultStore} from '../../runs/output/result-store.ts';
import {writeJunit} from '../../runs/output/write-reports.ts';
import {evidenceOfClient} from '../../runs/results/client-evidence.ts';
import type {RunDetails} from '../../runs/results/tally.ts';
import {SEARCH} from '../../runs/spec.ts';
import type {Stopper} from '../../runs/stopper.ts';
import {exitCodeOf} from '../exit-code.ts';
import {DEFAULT_OUT} from '../output/default-out.ts';
import {programName} from '../program-name.ts';
import {announceFailure, explainOutput} from '../records/explain.ts';
import {differenceLines, printTrace} from '../records/replay-command.ts';
import {runLines, stopLine} from './print-run.ts';
import {reproduceLine} from './reproduce.ts';
import {resultsFor} from './run-results.ts';

/** Options of `run` that concern the output. */
export interface SeedOutput {
  readonly stopper: Stopper;
  readonly out?: string;
  readonly junit?: string;
  readonly trace?: boolean;
  readonly json?: boolean;
  readonly robustnessReport?: string;
  /** False: the findings are printed, not explained. */
  readonly explain?: boolean;
  readonly repeated?: RunJob['repeated'];
  readonly isOfRecord?: RunJob['isOfRecord'];
}

type FinishedRun = RunDetails & {readonly line: ResultLine};

/** Runs the seed and prints the result; returns the exit code. */
export async function runSeed(run: Omit<RunJob, 'wantRecord' | 'wantPage'>, given: SeedOutput): Promise<number> {
  const isKept = given.out !== undefined;
  const wantRecord = given.json === true || given.trace === true || given.robustnessReport !== undefined || isKept;
  const job: RunJob = {
    ...run,
    wantRecord,
    wantPage: isKept,
    wantMessages: true,
    repeated: given.repeated,
    isOfRecord: given.isOfRecord,
  };
  const reproduce = (failure: {scenario: string; seed: number}) => reproduceLine(failure, job);
  const warn = (line: string) => console.error(line);
  const out = given.out ?? DEFAULT_OUT;
  const store = new ResultStore({out, program: programName(), reproduce, warn, findingsOnly: !isKept});
  let finished: FinishedRun | undefined;
  const end = await storeRuns({
    jobs: [job],
    threadCount: 1,
    stopper: given.stopper,
    store,
    onResult: (line, details) => {
      finished = {...details, line};
    },
  });
  if (end.invalid !== undefined) throw end.invalid;
  const {junit} = given;
  if (junit !== undefined) await writeJunit(junit, await campaignReportOf(job, {out, end, finished}));
  const result = finished?.result;
  const ofRun = {count: Number(result !== undefined), lack: 'the run was stopped', advice: 'give it more time'};
  const conclusion = conclude(result?.verdict ?? 'ok', ofRun, ...evidenceOfTests(job, result));
  const untestedLines = conclusion.untested === undefined ? [] : [`No result: ${conclusion.untested}.`];
  const written = reportOf(job, result, given.robustnessReport);
  if (given.json === true) {
    const text = result?.record ?? `${JSON.stringify(withoutRecord(job, result, end))}\n`;
    process.stdout.write(text);
    if (result !== undefined) for (const line of untestedLines) warn(line);
  } else if (result === undefined) {
    console.log(
      `${stopLine({...end, abandonedCount: 0})} ${listedName(job.scenario)} seed ${job.seed} has no result; ${ofRun.advice}.`,
    );
  } else {
    // A run that did not finish has no trace either: its exception would come again.
    if (given.trace === true && result.digest !== undefined) printTrace(job, result.record);
    const saved = finished?.saved;
    let isPrinted = false;
    const ownLines = (isExplained: boolean): void => {
      const lines = runLines({...result, verdict: conclusion.verdict}, job, saved, isExplained);
      if (!isPrinted) for (const line of [...lines, ...untestedLines]) console.log(line);
      isPrinted = true;
    };
    // An explanation in this thread cannot be interrupted, and needs a few more runs after its search has ended.
    endSearchesWhen(() => given.stopper.secondsLeft < EXPLAIN_SECONDS_MAX / 2);
    const hasTime = given.stopper.secondsLeft > EXPLAIN_SECONDS_MAX;
    const isWanted = given.explain !== false && given.trace !== true;
    if (isWanted && !hasTime && result.verdict === 'violation')
      warn('--time leaves too little time to search for the cause: run `explain` on the record');
    const explained = isWanted && hasTime ? await explanationOf(result, {saved, out, ownLines}) : undefined;
    if (explained !== undefined && junit !== undefined)
      await writeJunit(junit, await campaignReportOf(job, {out, end, finished, explained}));
    if (explained === undefined) ownLines(false);
    else for (const line of [...(isPrinted ? [''] : []), ...explained.lines]) console.log(line);
    if (!(written instanceof InputError)) for (const line of written) console.log(line);
    if (result.otherDigest !== undefined) for (const line of differenceLines(job)) console.log(line);
  }
  if (written instanceof InputError) {
    // The exit code of a failed run matters more than that of a missing report.
    if (conclusion.verdict === 'ok') throw written;
    warn(`etcdsim: ${written.message}`);
  }
  return exitCodeOf(conclusion);
}

function evidenceOfTests({scenario, overrides = []}: RunJob, result: JobResult | undefined): Evidence[] {
  const leftOut = (result?.leftOut ?? []).map(({name}) => ({name, runCount: 1}));
  return [...evidenceOfAskedTests(overrides, 1, leftOut), ...(scenario === SEARCH ? evidenceOfClient(overrides) : [])];
}

interface SeedEnd {
  readonly out: string;
  readonly end: RunsEnd;
  /** Undefined: the run was stopped. */
  readonly finished: FinishedRun | undefined;
  readonly explained?: ExplainedRun;
}

/** For JUnit: the run as a campaign of one seed. */
async function campaignReportOf(job: RunJob, {out, end, finished, explained}: SeedEnd): Promise<CampaignReport> {
  const runs = {scenarios: [job.scenario], range: {first: job.seed, last: job.seed}, base: job};
  const results = await resultsFor(runs, {out, command: reproduceLine(job, job)});
  if (finished !== undefined) results.add(finished.line, finished);
  const report = results.report({...end, spec: results.options.spec});
  if (explained === undefined) return report;
  const told = {title: explained.story.title, lines: explained.lines, isExplained: true};
  return {...report, causes: report.causes.map((cause) => ({...cause, ...told}))};
}

/**
 * Writes the robustness report, if there is a folder for it. Returns its lines, or why there is none: the result of the
 * run is printed first.
 */
function reportOf(job: RunJob, result: JobResult | undefined, folder: string | undefined): string[] | InputError {
  try {
    return folder === undefined ? [] : writeRobustnessReport(job, result?.record, folder);
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
}

/**
 * The explanation of a failed run; undefined: there is none. `ownLines` are printed first if it is a case: its author
 * reads its own message first.
 */
async function explanationOf(
  result: JobResult,
  {
    saved,
    out,
    ownLines,
  }: {readonly saved: SavedRun | undefined; readonly out: string; readonly ownLines: (isExplained: boolean) => void},
): Promise<ExplainedRun | undefined> {
  if (result.verdict !== 'violation' || result.record === undefined) return undefined;
  const record = decodeRunRecord(result.record, 'the record of this run');
  if (obstacleToExplain(record) !== undefined) return undefined;
  if (isCasePlan(record.plan)) ownLines(true);
  announceFailure(record);
  const path = saved?.record;
  try {
    return await explainRecord(
      record,
      path ?? 'this run',
      path === undefined ? runFolder(out, result) : dirname(path),
      explainOutput(),
    );
  } catch (error) {
    // For example a case that depends on something outside of the simulation. Its result stands.
    if (!(error instanceof InputError)) throw error;
    console.error(`warning: no explanation: ${error.message}`);
    return undefined;
  }
}

/**
 * The document of --json for a run that has no record: it was stopped, it threw an exception, or its record is too
 * large.
 */
function withoutRecord(job: RunJob, result: JobResult | undefined, {stoppedBy}: RunsEnd) {
  const {scenario, seed} = job;
  const reproduce = reproduceLine(job, job);
  return {scenario, seed, verdict: 'unknown', findings: [], ...result, stoppedBy, reproduce};
}
