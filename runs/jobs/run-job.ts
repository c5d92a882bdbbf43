// runs/jobs/run-job.ts: does one job in this thread.
// Guarantee: every job has a result. An exception in the simulator or in a checker is a result too, with the verdict 'error'.

import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {isCasePath} from '../../base/case-path.ts';
import {writeText} from '../../base/host/files.ts';
import {FileNotNamed, HostLimit, InputError, MissingProgram} from '../../base/input-error.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {WORK, workOfThread} from '../../base/work.ts';
import {unsentRequests} from '../../cluster/clients/requests/unsent-requests.ts';
import {idleFaults} from '../../cluster/control/faults/idle-faults.ts';
import {withView} from '../../cluster/engines/binary/current-view.ts';
import {withCoverage} from '../../cluster/engines/binary/etcd-functions.ts';
import {RunView} from '../../cluster/evidence/specification/run-view.ts';
import {findPlant} from '../../cluster/plants.ts';
import {withCommit} from '../../explain/repeat/code-commit.ts';
import {loggingTo, type MemberLogs} from '../../explain/repeat/member-logs.ts';
import {withRepeated} from '../../explain/repeat/repeat-record.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {binariesIn} from '../../history/overrides.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {situationIn} from '../../history/situation.ts';
import {verdictOf} from '../../history/verdict.ts';
import {failureLines as linesOfFailure, PlacedMistake} from '../../library/file/failure-lines.ts';
import {isShippedCase} from '../../library/file/named-case.ts';
import {runCaseFile} from '../../library/file/run-file.ts';
import {readCasePlan} from '../../library/journal/record.ts';
import {reproduceLine} from '../../reports/reproduce.ts';
import {type RunOptions, runPlan} from '../../scenarios/plan/run-plan.ts';
import {planAtRealLimits} from '../../scenarios/plan/small-limits.ts';
import {planOf} from '../../scenarios/run-scenario.ts';
import {onBaselineToo} from '../baseline/runs/same-seed.ts';
import {causeToAccept} from '../causes/attribute.ts';
import {planWithCrash} from './crash-at-difference.ts';
import {documentsOf, placed} from './documents.ts';
import {isPartJob, type Job, type PartJob, type RunJob} from './job.ts';
import {
  type BasicResult,
  CANNOT_RUN,
  CASE_MISTAKE,
  decidingFinding,
  failedResult,
  failureOf,
  type JobResult,
  type PartJobResult,
  type RunJobResult,
  resultWithoutRun,
} from './job-result.ts';
import {situationCountsOf} from './situation-counts.ts';

const faultedFunctions = ({timeline}: Pick<RunRecord, 'timeline'>): string[] => [
  ...new Set(
    timeline.flatMap((event) =>
      event.kind === 'note' && event.about?.kind === 'function-hit' ? event.about.name : [],
    ),
  ),
];

/** Runs the job in this thread. Rejects only with an InputError: then the user's case has a mistake, or the plan of this seed cannot be changed as requested. */
export async function runJob(job: Job): Promise<JobResult> {
  const before = workOfThread();
  const result = await resultOf(job);
  const isSimulated = binariesIn(job.overrides) === undefined;
  return {...result, work: isSimulated ? workOfThread() - before : Math.round(result.seconds * WORK.realSecond)};
}

async function resultOf(job: Job): Promise<JobResult> {
  const startedMs = performance.now();
  const seconds = () => (performance.now() - startedMs) / 1000;
  try {
    return isPartJob(job) ? await makePart(job, seconds) : await makeRun(job, seconds);
  } catch (error) {
    if (error instanceof MissingProgram && job.isOneOfMany === true)
      return resultWithoutRun(job, finding(CANNOT_RUN, {thrown: error.message}), seconds());
    if (!(error instanceof InputError)) return failedResult(job, error, seconds());
    // A single run keeps its error, which may as well be about an option that the user gave for this case.
    const isOfUser = job.isOneOfMany !== true || error instanceof HostLimit || error instanceof FileNotNamed;
    if (isOfUser || isPartJob(job) || !hasShippedCase(job)) throw error;
    return resultOfOurMistake(job, error, seconds());
  }
}

async function makePart({scenario, seed, plant, experiments}: PartJob, seconds: () => number): Promise<PartJobResult> {
  // Only here: other threads start sooner without the tables of the actions.
  const {runPart} = await import('../comparison/experiment-job.ts');
  return {scenario, seed, plant, marks: {}, ...runPart(scenario, experiments, seed), seconds: seconds()};
}

async function makeRun(job: RunJob, seconds: () => number): Promise<RunJobResult | BasicResult> {
  const counted = job.measuresCoverage === true ? (job.counted ?? []) : undefined;
  const {result: made, ...covered} = await withCoverage(counted, () => decidingRun(job), job.diff, job);
  const {run, view, logs, otherDigest, failureLines} = made;
  const mistake = run.verdict === 'unknown' ? run.findings.find(({rule}) => rule === CASE_MISTAKE) : undefined;
  if (mistake !== undefined && hasShippedCase(job)) return resultOfOurMistake(job, mistake, seconds());
  if (mistake !== undefined) throw mistakeIn(run, job, mistake, failureLines);
  // If no changed code is known, as with another Go, any run may show the change.
  const executesChange = covered.executesChange ?? true;
  const own = view && {record: {...run, scenario: job.caseFile ?? run.scenario}, view};
  const twin = own && job.baseline && (await onBaselineToo(own, job.baseline, executesChange));
  if (twin === 'both-fail-at-start') {
    const thrown = `it fails at its start on both builds: ${decidingFinding(run).message}`;
    return resultWithoutRun(job, finding(CANNOT_RUN, {thrown}), seconds());
  }
  const {scenario, seed, verdict, findings, releases, digest} = run;
  const {simulatedUs, eventCount, operationCount, marks, situations, availability} = run.statistics;
  const result = {
    scenario,
    seed,
    plant: job.plant,
    releases,
    digest,
    otherDigest,
    simulatedUs,
    eventCount,
    operationCount,
    marks,
    ...covered,
    availability,
    situations,
    situation: situationIn(run),
    counts: situationCountsOf(run),
    faulted: counted && faultedFunctions(run),
    leftOut: run.leftOut,
    // The model can have the bug that the change fixes.
    differences: twin?.fixed === undefined ? run.differences : undefined,
    warnings: run.warnings,
    programOutput: verdict === 'ok' ? undefined : run.program?.output,
    twin,
    executesChange: job.baseline && executesChange,
    idleFaults: idleFaults(run.timeline),
    unsentRequests: unsentRequests(run.timeline),
    failureLines,
    notes: isCasePath(scenario) ? readCasePlan(run.plan, scenario).notes : [],
  };
  try {
    const documents = await documentsOf(run, twin?.effect === 'behaviour' ? {...job, wantRecord: true} : job, logs);
    const cause = await causeToAccept({...run, scenario: job.caseFile ?? scenario}, job.acceptedFixes);
    return {...result, verdict, findings, ...documents, ...cause, seconds: seconds()};
  } catch (error) {
    const all = [...findings, failureOf(error)];
    return {...result, verdict: verdictOf(all), findings: all, seconds: seconds()};
  }
}

const hasShippedCase = ({scenario, caseFile = scenario}: RunJob): boolean =>
  isCasePath(scenario) && isShippedCase(caseFile);

/** The user cannot correct a shipped case, so its mistake must not end their job as bad input. */
function resultOfOurMistake(
  job: RunJob,
  {message, source}: Pick<Finding, 'message' | 'source'>,
  seconds: number,
): BasicResult {
  const place = source === undefined ? '' : ` at ${source}`;
  const thrown = `etcdsim's own case has a mistake${place}, which says nothing about etcd: ${message}`;
  return resultWithoutRun(job, finding(CASE_MISTAKE, {thrown}), seconds);
}

interface Listeners extends Pick<RunOptions, 'log'> {
  readonly onFailure?: (failure: unknown) => void;
}

/** One run of a scenario or of a case. Only a plan on the virtual clock has a `log`. */
async function runOnce(
  {scenario, caseFile = scenario, seed, plant, overrides, plan}: RunJob,
  {onFailure = () => undefined, log}: Listeners = {},
): Promise<RunRecord> {
  const etcd = binariesIn(overrides);
  if (!isCasePath(scenario)) {
    const options = {seed, plant, overrides};
    if (etcd === undefined) return runPlan(plan ?? planOf(scenario, options), {...options, ...(log && {log})}).record;
    // Only here: threads of simulated runs start sooner without gRPC and HTTP.
    const {runPlanOnBinaries} = await import('./run-on-binaries.ts');
    return (await runPlanOnBinaries(plan ?? planOf(scenario, options), etcd, options)).record;
  }
  const release = overrides.find(({path}) => path === 'cluster.release')?.value;
  const record = await runCaseFile(caseFile, {
    seed,
    overrides: [...overrides],
    onFailure,
    ...(typeof release === 'string' ? {release} : {}),
    ...(etcd === undefined ? {} : {etcd}),
    ...(plant === undefined ? {} : {plant: findPlant(plant)}),
  });
  return {...record, scenario};
}

interface MadeRun extends Pick<RunJobResult, 'otherDigest' | 'failureLines'> {
  readonly run: RunRecord;
  /** Undefined: they take a second run. */
  readonly logs: MemberLogs | undefined;
}

interface ViewedRun extends MadeRun {
  /** Only with a baseline. */
  readonly view: RunView | undefined;
}

async function viewedRun(job: RunJob): Promise<ViewedRun> {
  const view = job.baseline && new RunView();
  return {...must(await withView(view, () => runOnceOrTwice(job)), 'its view has no end'), view};
}

/**
 * The run of the job, or a second one that turns its suspicion into a failure: with a crash where it has stored a wrong state,
 * or without the lowered limit that has excused a finding.
 */
async function decidingRun(job: RunJob): Promise<ViewedRun> {
  const first = await viewedRun(job);
  if (job.isOfRecord === true || isCasePath(job.scenario) || first.run.verdict === 'violation') return first;
  const plan = planWithCrash(first.run) ?? planAtRealLimits(first.run);
  const second = plan && (await viewedRun({...job, plan}));
  return second?.run.verdict === 'violation' ? second : first;
}

/** The run; if a second one was requested and differs, with a finding that says so. */
async function runOnceOrTwice(job: RunJob): Promise<MadeRun> {
  let failureLines: string[] | undefined;
  const onFailure = (failure: unknown): void => {
    failureLines = linesOfFailure(failure);
  };
  // A quarter of the runs on a binary have a finding, so repeating those would cost more than keeping the lines of all.
  const logs: MemberLogs | undefined = job.wantLogs === true && !isCasePath(job.scenario) ? new Map() : undefined;
  const made = await runOnce(job, {onFailure, ...(logs && {log: loggingTo(logs)})});
  const run = job.repeated === undefined ? made : withRepeated(made, job.repeated);
  const otherDigest = job.twice ? (await runOnce(job)).digest : run.digest;
  if (otherDigest === run.digest) return {run, logs, failureLines};
  const findings = [...run.findings, finding('runs-differ', {digest: run.digest, otherDigest})];
  return {run: {...run, findings, verdict: verdictOf(findings)}, logs, otherDigest, failureLines};
}

/**
 * The error for a run that ended with a mistake in the case. The record is saved, because a TypeError can be the first
 * sign of a response that the user did not expect.
 */
function mistakeIn(
  made: RunRecord,
  {commands}: RunJob,
  {message}: Finding,
  failureLines: readonly string[] = [],
): InputError {
  const lines = failureLines.length > 0 ? [...failureLines] : [`${made.scenario}: ${message}`];
  lines.push(`This is an error in the case (seed ${made.seed}). The checks of etcdsim found no violation.`);
  if (commands !== undefined) {
    const {run, folder} = placed(withCommit(made), commands.out);
    if (folder !== undefined) {
      writeText(join(folder, RECORD_FILE), encodeRunRecord(run));
      lines.push(`record ${join(folder, RECORD_FILE)}`);
    }
    lines.push(`reproduce: ${reproduceLine(made, commands.program)}`);
  }
  return new PlacedMistake(lines.join('\n'));
}
