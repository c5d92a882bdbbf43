// runs/jobs/job.ts: one seed of one scenario as a job for a worker thread, and its result.
// Guarantee: every job has a result. An exception in the simulator or in a checker is a result too, with the verdict 'error'.

import {join} from 'node:path';
import {must} from '../../base/assert.ts';
import {writeText} from '../../base/host/files.ts';
import {FileNotNamed, HostLimit, InputError, MissingProgram} from '../../base/input-error.ts';
import {LIMITS, limitText} from '../../base/limits.ts';
import {RECORD_FILE} from '../../base/run-files.ts';
import {withView} from '../../cluster/binary/current-view.ts';
import type {BlockHashes} from '../../cluster/binary/etcd-blocks.ts';
import {type Covered, withCoverage} from '../../cluster/binary/etcd-functions.ts';
import {idleFaults} from '../../cluster/faults/idle-faults.ts';
import {findPlant} from '../../cluster/plants.ts';
import {RunView} from '../../cluster/specification/run-view.ts';
import {withCommit} from '../../explain/repeat/code-commit.ts';
import {logFilesOf, writeMemberLogs} from '../../explain/repeat/member-logs.ts';
import {withRepeated} from '../../explain/repeat/repeat-record.ts';
import {claimFolder, runFolder, withOwnPlanFile} from '../../explain/repeat/run-folder.ts';
import {recordedSteps} from '../../explain/repeat/run-steps.ts';
import type {Availability} from '../../history/availability.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {type Identity, identityOf} from '../../history/findings/same-failure.ts';
import type {LeftOut} from '../../history/left-out.ts';
import type {PlanOverride} from '../../history/overrides.ts';
import {binariesIn} from '../../history/overrides.ts';
import {encodeRunRecord} from '../../history/record-text.ts';
import type {Repeated, RunRecord} from '../../history/run-record.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import {verdictOf} from '../../history/verdict.ts';
import {failureLines as linesOfFailure, PlacedMistake} from '../../library/file/failure-lines.ts';
import {isShippedCase} from '../../library/file/named-case.ts';
import {isCasePath, runCaseFile} from '../../library/file/run-file.ts';
import {readCasePlan} from '../../library/journal/record.ts';
import type {DifferentialPart} from '../../reports/baseline/differential-summary.ts';
import {renderRunPage} from '../../reports/bundle.ts';
import {reproduceLine} from '../../reports/reproduce.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {planOf, runScenario} from '../../scenarios/run-scenario.ts';
import type {Change} from '../baseline/change/change.ts';
import type {CostPart} from '../baseline/cost/part.ts';
import type {PartSummary} from '../baseline/experiments/part-summary.ts';
import type {ExperimentsTask} from '../baseline/experiments/task.ts';
import {type BaselineChoice, onBaselineToo, type SameSeedResult} from '../baseline/runs/same-seed.ts';
import {causeToAccept} from '../causes/attribute.ts';
import {planWithCrash} from './crash-at-difference.ts';
import {pairsOf} from './pairs.ts';
import {situationCountsOf} from './situation-counts.ts';

/** The run to make. Plain data, because it is sent to another thread. */
export interface Job {
  readonly scenario: string;
  readonly seed: number;
  /** Where this machine has the case, if its name is not its path. */
  readonly caseFile?: string | undefined;
  readonly plant?: string | undefined;
  readonly overrides: readonly PlanOverride[];
  /** Runs in place of the plan of the seed. That of a record need not pass the checks of a new plan. */
  readonly plan?: Plan | undefined;
  /** Known bugs that the user accepts. If the run fails, experiments find its cause. */
  readonly acceptedFixes?: readonly string[] | undefined;
  /** Other runs follow, so a binary or a tool that this one lacks must not end them. */
  readonly isOneOfMany?: boolean | undefined;
  /** The build before the change, which may make the same run. */
  readonly baseline?: BaselineChoice | undefined;
  /** It makes these experiments, and no run of a plan. */
  readonly experiments?: ExperimentsTask | undefined;
  /** For binaries: return the functions that ran. */
  readonly measuresCoverage?: boolean | undefined;
  /** With it, the calls of these functions are counted. */
  readonly counted?: readonly string[] | undefined;
  /** With it, the executions of these lines are counted too. */
  readonly diff?: Change['diff'];
  /** With it, the result has the blocks that ran and are not among these. The run is the same whatever they are. */
  readonly knownBlocks?: BlockHashes | undefined;
  /** The run is that of a record, so no crash is added to it. */
  readonly isOfRecord?: boolean | undefined;
  /** Run it a second time and compare the digests. */
  readonly twice: boolean;
  /** Return the record even if there is no finding. */
  readonly wantRecord: boolean;
  /** Return it if the run differs from the model. */
  readonly wantRecordOfDifference?: boolean | undefined;
  /** With the record of a finding, return the logs of binaries. That takes a second run. */
  readonly wantLogs?: boolean | undefined;
  /** Return the page even if there is no finding. */
  readonly wantPage?: boolean | undefined;
  /** Return no page even if there is a finding. */
  readonly hasNoPage?: boolean | undefined;
  /** The page of a finding has the messages between members. That takes a second run. */
  readonly wantMessages?: boolean | undefined;
  /** The run repeats a record, and differs from it. */
  readonly repeated?: Repeated | undefined;
  /** For the commands on the page: the name of the program, and the folder in which the results are saved. */
  readonly commands?: {readonly program: string; readonly out: string} | undefined;
}

/** The result of a run. With a finding, `record` and `page` are set unless they are too large. */
export interface JobResult extends Covered {
  readonly scenario: string;
  readonly seed: number;
  readonly plant?: string | undefined;
  readonly verdict: VerdictKind;
  readonly findings: readonly Finding[];
  /** Where a binary has behaved differently from the model. They do not change the verdict; absent: none. */
  readonly differences?: readonly Finding[] | undefined;
  /** If the baseline has made the same run. */
  readonly twin?: SameSeedResult | undefined;
  /** Of a part of the experiments. */
  readonly experiments?: PartSummary | undefined;
  readonly differential?: DifferentialPart | undefined;
  readonly cost?: CostPart | undefined;
  /** With `acceptedFixes`: the name of the cause, if experiments found one and it explains all violations. */
  readonly cause?: string | undefined;
  /** Of all members during the run; absent if it did not finish. */
  readonly releases?: readonly string[] | undefined;
  /** Absent if the run did not finish. */
  readonly digest?: string | undefined;
  /** The digest of the second run, if it was requested and differs. */
  readonly otherDigest?: string | undefined;
  /** Real time, in contrast to `simulatedUs`. */
  readonly seconds: number;
  readonly simulatedUs: number;
  readonly eventCount: number;
  readonly operationCount: number;
  readonly marks: Readonly<Record<string, number>>;
  /** Absent if the run did not finish. */
  readonly availability?: Availability | undefined;
  /** What faults met; absent if the run did not finish. */
  readonly situations?: readonly string[] | undefined;
  /** Pairs of situations; absent if the run did not finish. */
  readonly pairs?: readonly string[] | undefined;
  /** How often it has reached some situations; absent if the run did not finish. */
  readonly counts?: Readonly<Record<string, number>> | undefined;
  /** The Go functions at which a fault has acted. */
  readonly faulted?: readonly string[] | undefined;
  /** What the verdict does not cover; absent if the run did not finish. */
  readonly leftOut?: readonly LeftOut[] | undefined;
  /** About the requests of the user's program. */
  readonly warnings?: readonly Finding[] | undefined;
  /** Of a run that is not ok: what the user's program has printed last. */
  readonly programOutput?: string | undefined;
  /** Faults of the plan that did nothing; absent: none. */
  readonly idleFaults?: readonly string[] | undefined;
  /** Of a case: what it accepted, what was not judged, and whether it expected the failure. */
  readonly notes?: readonly string[] | undefined;
  /** Of a case whose code has failed: the place, the message and a code frame. */
  readonly failureLines?: readonly string[] | undefined;
  /** The run record as JSON text. */
  readonly record?: string | undefined;
  /** With `wantLogs`: by the names of their files. */
  readonly logs?: Readonly<Record<string, string>> | undefined;
  /** The run as an HTML page. */
  readonly page?: string | undefined;
  /** The folder that was claimed for the files, because the page names it. */
  readonly folder?: string | undefined;
  /** Why there is no record although one was wanted. */
  readonly recordProblem?: string | undefined;
}

/** The rule of a run that needs something which its members do not have. Its message says what. */
export const CANNOT_RUN = 'case-needs-simulation';

/** The rule of a run that a mistake in its case has ended. Only a shipped case has such a result; that of a user throws. */
export const CASE_MISTAKE = 'case-mistake';

/** Does a result with this rule say nothing about etcd, because there was no whole run? */
export const isWithoutRun = (rule: string | undefined): boolean => rule === CANNOT_RUN || rule === CASE_MISTAKE;

/** A message can contain keys and values of any size. The record has all of it. */
const MESSAGE_LENGTH_MAX = 2_000;

const faultedFunctions = ({timeline}: Pick<RunRecord, 'timeline'>): string[] => [
  ...new Set(
    timeline.flatMap((event) =>
      event.kind === 'note' && event.about?.kind === 'function-hit' ? event.about.name : [],
    ),
  ),
];

/** Runs the job in this thread. Rejects only with an InputError: then the user's case has a mistake, or the plan of this seed cannot be changed as requested. */
export async function runJob(job: Job): Promise<JobResult> {
  const startedMs = performance.now();
  const seconds = () => (performance.now() - startedMs) / 1000;
  try {
    if (job.experiments !== undefined) {
      // Only here: other threads start sooner without the tables of the actions.
      const {runPart} = await import('../comparison/experiment-job.ts');
      const {scenario, seed, plant} = job;
      return {
        scenario,
        seed,
        plant,
        marks: {},
        ...runPart(scenario, job.experiments, seed),
        seconds: seconds(),
      };
    }
    const counted = job.measuresCoverage === true ? (job.counted ?? []) : undefined;
    const {result: made, ...covered} = await withCoverage(counted, () => runOrCrash(job), job.diff, job.knownBlocks);
    const {run, view, otherDigest, failureLines} = made;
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
      pairs: pairsOf(run),
      counts: situationCountsOf(run),
      faulted: counted && faultedFunctions(run),
      leftOut: run.leftOut,
      differences: run.differences,
      warnings: run.warnings,
      programOutput: verdict === 'ok' ? undefined : run.program?.output,
      twin,
      executesChange: job.baseline && executesChange,
      idleFaults: idleFaults(run.timeline),
      failureLines,
      notes: isCasePath(scenario) ? readCasePlan(run.plan, scenario).notes : [],
    };
    try {
      const documents = await documentsOf(run, twin?.effect === 'behaviour' ? {...job, wantRecord: true} : job);
      const cause = await causeToAccept({...run, scenario: job.caseFile ?? scenario}, job.acceptedFixes);
      return {...result, verdict, findings, ...documents, ...cause, seconds: seconds()};
    } catch (error) {
      const all = [...findings, failureOf(error)];
      return {...result, verdict: verdictOf(all), findings: all, seconds: seconds()};
    }
  } catch (error) {
    if (error instanceof MissingProgram && job.isOneOfMany === true)
      return resultWithoutRun(job, finding(CANNOT_RUN, {thrown: error.message}), seconds());
    if (!(error instanceof InputError)) return failedResult(job, error, seconds());
    // A single run keeps its error, which may as well be about an option that the user gave for this case.
    const isOfUser = job.isOneOfMany !== true || error instanceof HostLimit || error instanceof FileNotNamed;
    if (isOfUser || !hasShippedCase(job)) throw error;
    return resultOfOurMistake(job, error, seconds());
  }
}

const hasShippedCase = ({scenario, caseFile = scenario}: Job): boolean =>
  isCasePath(scenario) && isShippedCase(caseFile);

/** The user cannot correct a shipped case, so its mistake must not end their job as bad input. */
function resultOfOurMistake(
  job: Job,
  {message, source}: Pick<Finding, 'message' | 'source'>,
  seconds: number,
): JobResult {
  const place = source === undefined ? '' : ` at ${source}`;
  const thrown = `etcdsim's own case has a mistake${place}, which says nothing about etcd: ${message}`;
  return resultWithoutRun(job, finding(CASE_MISTAKE, {thrown}), seconds);
}

/** The result of a job that threw an exception, or whose thread crashed. */
export const failedResult = (job: Job, error: unknown, seconds: number): JobResult =>
  resultWithoutRun(job, failureOf(error), seconds);

function resultWithoutRun({scenario, seed, plant}: Job, reason: Finding, seconds: number): JobResult {
  const findings = [reason];
  return {
    scenario,
    seed,
    plant,
    verdict: verdictOf(findings),
    findings,
    seconds,
    simulatedUs: 0,
    eventCount: 0,
    operationCount: 0,
    marks: {},
  };
}

/** The finding that decides the verdict of a run, for lists. */
export function decidingFinding({verdict, findings}: Pick<JobResult, 'verdict' | 'findings'>): {
  readonly check: string;
  readonly message: string;
} {
  const {check, message} = findings.find(({kind}) => kind === verdict) ?? {check: verdict, message: 'no finding'};
  const isLong = message.length > MESSAGE_LENGTH_MAX;
  return {check, message: isLong ? `${message.slice(0, MESSAGE_LENGTH_MAX)}…` : message};
}

/** Which failure that finding is, to group runs. */
export function decidingIdentity(result: Pick<JobResult, 'verdict' | 'findings'>): Identity {
  const first = result.findings.find(({kind}) => kind === result.verdict);
  return identityOf({
    rule: 'verdict-without-finding',
    check: 'verdict',
    ...first,
    message: decidingFinding(result).message,
  });
}

/** One run of a scenario or of a case. */
async function runOnce(
  {scenario, caseFile = scenario, seed, plant, overrides, plan}: Job,
  onFailure: (failure: unknown) => void = () => undefined,
): Promise<RunRecord> {
  const etcd = binariesIn(overrides);
  if (!isCasePath(scenario)) {
    const options = {seed, plant, overrides};
    if (etcd === undefined) return plan === undefined ? runScenario(scenario, options) : runPlan(plan, options).record;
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

interface MadeRun extends Pick<JobResult, 'otherDigest' | 'failureLines'> {
  readonly run: RunRecord;
}

interface ViewedRun extends MadeRun {
  /** Only with a baseline. */
  readonly view: RunView | undefined;
}

async function viewedRun(job: Job): Promise<ViewedRun> {
  const view = job.baseline && new RunView();
  return {...must(await withView(view, () => runOnceOrTwice(job)), 'its view has no end'), view};
}

/** The run of the job; if that has stored a wrong state and fails with a crash at that moment, the run with the crash. */
async function runOrCrash(job: Job): Promise<ViewedRun> {
  const first = await viewedRun(job);
  const plan = job.isOfRecord === true || isCasePath(job.scenario) ? undefined : planWithCrash(first.run);
  const crashed = plan && (await viewedRun({...job, plan}));
  return crashed?.run.verdict === 'violation' ? crashed : first;
}

/** The run; if a second one was requested and differs, with a finding that says so. */
async function runOnceOrTwice(job: Job): Promise<MadeRun> {
  let failureLines: string[] | undefined;
  const made = await runOnce(job, (failure) => {
    failureLines = linesOfFailure(failure);
  });
  const run = job.repeated === undefined ? made : withRepeated(made, job.repeated);
  const otherDigest = job.twice ? (await runOnce(job)).digest : run.digest;
  if (otherDigest === run.digest) return {run, failureLines};
  const findings = [...run.findings, finding('runs-differ', {digest: run.digest, otherDigest})];
  return {run: {...run, findings, verdict: verdictOf(findings)}, otherDigest, failureLines};
}

/**
 * The error for a run that ended with a mistake in the case. The record is saved, because a TypeError can be the first
 * sign of a response that the user did not expect.
 */
function mistakeIn(
  made: RunRecord,
  {commands}: Job,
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

function failureOf(error: unknown): Finding {
  const thrown = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
  const stack = error instanceof Error ? error.stack : undefined;
  return finding('simulator-failed', {thrown, stack});
}

/** The run with its folder. If none can be made, the store reports that. */
function placed(run: RunRecord, out: string): {readonly run: RunRecord; readonly folder?: string} {
  const wanted = runFolder(out, run);
  try {
    const folder = claimFolder({wanted}, run);
    const {overrides} = run;
    return {
      run: overrides === undefined ? run : {...run, overrides: withOwnPlanFile(overrides, wanted, folder)},
      folder,
    };
  } catch {
    return {run};
  }
}

type Documents = Pick<JobResult, 'record' | 'logs' | 'page' | 'folder' | 'recordProblem'>;

async function documentsOf(made: RunRecord, job: Job): Promise<Documents> {
  const {wantRecord, wantPage = false, wantMessages = false, commands} = job;
  const hasFinding = made.findings.some(({rule}) => rule !== CANNOT_RUN);
  const differs = job.wantRecordOfDifference === true && (made.differences ?? []).length > 0;
  if (!(hasFinding || differs || wantRecord || wantPage)) return {};
  const sealed = withCommit(made);
  const {run, folder} =
    commands !== undefined && (hasFinding || wantPage) ? placed(sealed, commands.out) : {run: sealed};
  try {
    const record = encodeRunRecord(run);
    if (Buffer.byteLength(record) > LIMITS.documentSize.value) return {folder, recordProblem: tooLarge()};
    if (hasFinding && folder !== undefined) writeMemberLogs(run, folder);
    if (job.hasNoPage === true || !(hasFinding || wantPage))
      return {record, logs: hasFinding && job.wantLogs === true ? logFilesOf(run) : undefined};
    const place = commands && {
      program: commands.program,
      record: join(folder ?? runFolder(commands.out, job), RECORD_FILE),
    };
    const steps = hasFinding && wantMessages ? recordedSteps(run) : undefined;
    return {record, folder, page: await renderRunPage(run, place, steps)};
  } catch (error) {
    // V8 limits the length of a string. Large values in a long run reach it; that is no mistake of the simulator.
    if (error instanceof RangeError && error.message === 'Invalid string length')
      return {folder, recordProblem: tooLarge()};
    throw error;
  }
}

const tooLarge = (): string =>
  `the record is larger than ${limitText('documentSize')}; a smaller traffic.valueSizeBytes or a shorter --for gives a record`;
