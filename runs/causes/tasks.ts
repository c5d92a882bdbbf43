// runs/causes/tasks.ts: the work for causes that threads do. Tasks and answers are plain data, so a thread can be ended at any time.

import {existsSync, rmSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {readText} from '../../base/host/files.ts';
import type {UserOutput} from '../../base/host/user-output.ts';
import {InputError} from '../../base/input-error.ts';
import {SMALL_FILE} from '../../base/run-files.ts';
import {type Diagnosis, failedRunIn, mainFinding} from '../../explain/cause/failure.ts';
import {type FailedOn, publicBugOf} from '../../explain/cause/public-bug.ts';
import {needsTriggers} from '../../explain/cause/triggers.ts';
import {atPace, explanationEvents} from '../../explain/repeat/budget.ts';
import type {FolderChoice} from '../../explain/repeat/run-folder.ts';
import {runFolder} from '../../explain/repeat/run-folder.ts';
import {explainRecord, type Known} from '../../explain/save-explanation.ts';
import {engineOf} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {type Identity, signatureOf} from '../../history/findings/same-failure.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {isNewInBinary, modelLines} from '../../reports/story/cause-text.ts';
import {isReduced} from '../../reports/story/story.ts';
import {actionLines, eventLines} from '../../reports/story/story-text.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {textOf} from '../baseline/experiments/part-summary.ts';
import type {Subject} from '../baseline/experiments/task.ts';
import {type Compared, type CompareOptions, compareFailure} from '../baseline/runs/compare-failure.ts';
import {type ShowOptions, showBuilds} from '../comparison/show-builds.ts';
import {aboutOnly, vulnerabilityIn} from '../secrecy/withhold.ts';
import {type FixTask, trialsOfChange} from '../state/fixed-by-change.ts';
import type {Replayed, ReplayTask} from '../state/replay.ts';
import {replayEarlier, smallCaseOf} from '../state/replay.ts';
import {replayWithheld} from '../state/replay-withheld.ts';
import {type Question, type Tried, tryBuilds, withFunctions} from '../trials/try-builds.ts';
import type {Attribution, KnownCauses} from './attribute.ts';
import {attribute, hasOtherThan} from './attribute.ts';
import {type Explained, folderOfCause} from './explanations.ts';
import {type FirstPageOptions, writeFirstPage} from './first-page.ts';
import type {FirstPage} from './found.ts';
import {nameOfCure} from './names.ts';
import {placeOf, type RunSource, recordOf} from './run-source.ts';
import type {SameBugQuestion} from './same-bugs.ts';

interface AttributeTask extends KnownCauses {
  readonly kind: 'attribute';
  readonly run: RunSource;
}

/** `partedUs` and `subject` are about the newest build. */
export interface TrialTask extends Question, Omit<CompareOptions, 'baseline'> {
  readonly kind: 'trial';
  readonly run: RunSource;
  /** Of the cause. */
  readonly name: string;
  /** Present: a failure that stays undecided is tried as experiments. */
  readonly subject?: Subject | undefined;
}

type OnOneBuild = CompareOptions & Pick<TrialTask, 'run' | 'subject'>;

export interface ExplainTask extends Known {
  readonly kind: 'explain';
  readonly run: RunSource;
  readonly out: string;
  readonly program: string;
  /** Of the cause; and of the finding, in case the explanation finds no bug. */
  readonly name: string;
  readonly findingName: string;
  /** In case a finding that names a client or proxy turns out to be a member's. */
  readonly memberName?: string;
  /** The cause keeps its name whatever the explanation finds. */
  readonly keepsName: boolean;
  /** About the time that it may take. Absent: its limit is one of work. */
  readonly secondsMax?: number | undefined;
}

export interface ShowTask extends ShowOptions {
  readonly kind: 'show';
  readonly run: RunSource;
}

export interface FirstPageTask extends FirstPageOptions {
  readonly kind: 'describe';
  readonly run: RunSource;
}

interface SameBugTask extends SameBugQuestion {
  readonly kind: 'relate';
  readonly run: RunSource;
}

interface PublicBugTask extends FailedOn {
  readonly kind: 'recognise';
  readonly name: string;
  readonly finding: Identity;
  /** Only if the symptom alone does not decide. */
  readonly run?: RunSource | undefined;
}

export type CauseTask =
  | ReplayTask
  | FixTask
  | PublicBugTask
  | AttributeTask
  | FirstPageTask
  | SameBugTask
  | TrialTask
  | ExplainTask
  | ShowTask;

export type CauseAnswer =
  | ({readonly kind: 'replay'} & Replayed)
  | ({readonly kind: 'attribute'} & Attribution)
  | {readonly kind: 'describe'; readonly firstPage: FirstPage}
  | {readonly kind: 'recognise'; readonly bug: string | undefined}
  | {readonly kind: 'relate'; readonly isSame: boolean}
  | ({readonly kind: 'trial'} & Tried)
  | ({readonly kind: 'explain'} & Explained)
  | {readonly kind: 'show'}
  | {readonly kind: 'none'; readonly why: string};

/** Of an explanation's time. The rest is for the runs that give its logs and pages, and for those on the model. */
const SEARCHING_PART = 0.65;

/** Such tasks can take minutes, so they share the threads with the runs. */
export const isLong = (task: CauseTask): boolean =>
  ['explain', 'replay', 'fix', 'relate'].includes(task.kind) || (task.kind === 'trial' && !task.isQuick);

/** See PoolOptions.needsProcess. */
export const startsRealMembers = (task: CauseTask): boolean => task.kind === 'replay' && task.spec.binaries.length > 0;

/** Does the task in this thread. */
export async function doCauseTask(task: CauseTask): Promise<CauseAnswer> {
  try {
    if (task.kind === 'replay')
      return {kind: 'replay', ...(await (task.encrypted ? replayWithheld(task, task.encrypted) : replayEarlier(task)))};
    if (task.kind === 'fix') return {kind: 'trial', trials: await trialsOfChange(task)};
    if (task.kind === 'recognise')
      return {kind: 'recognise', bug: publicBugOf(task.finding, task, task.run && (await recordOf(task.run)))};
    const record = await recordOf(task.run);
    const secret = task.run.isPublic === true ? vulnerabilityIn(record) : undefined;
    if (secret !== undefined && task.kind !== 'trial') return {kind: 'none', why: WITHHELD_WHY};
    if (task.kind === 'show' && record !== undefined) {
      await showBuilds(record, task);
      return {kind: 'show'};
    }
    if (task.kind === 'show' || record === undefined || (record.verdict !== 'violation' && secret === undefined))
      return {kind: 'none', why: 'it has no record'};
    if (task.kind === 'describe') return {kind: 'describe', firstPage: await writeFirstPage(record, task)};
    if (task.kind === 'relate') return {kind: 'relate', isSame: hasSameBug(record, task)};
    if (task.kind === 'explain') {
      const seconds = SEARCHING_PART * (task.secondsMax ?? Number.POSITIVE_INFINITY);
      return await atPace(explanationEvents(engineOf(record)) / seconds, (isHurried) =>
        explain(record, task, isHurried),
      );
    }
    if (task.kind === 'trial') return {kind: 'trial', ...(await tryRun(record, secret, task))};
    return {kind: 'attribute', ...(await attribute(record, placeOf(task.run), task))};
  } catch (error) {
    if (error instanceof InputError) return {kind: 'none', why: error.message};
    throw error;
  }
}

async function tryRun(record: RunRecord, secret: Finding | undefined, task: TrialTask): Promise<Tried> {
  const {run, isQuick, builds, partedUs, subject} = task;
  // Which releases have a vulnerability is withheld too.
  const question = secret === undefined ? task : {...task, releases: []};
  const tried = await tryBuilds(question, (baseline) => {
    const one = {run, isQuick, baseline, ...(baseline === builds[0] && {partedUs, subject})};
    return secret === undefined ? compareRun(record, one) : compareWithheld(record, secret, one);
  });
  return secret === undefined
    ? {...tried, trials: await withFunctions(tried.trials, record, placeOf(run), task)}
    : tried;
}

async function compareRun(record: RunRecord, task: OnOneBuild): Promise<Compared> {
  const own = record.findings.filter((one) => signatureOf(one) === task.run.about);
  const about = own.length === 0 ? record : {...record, findings: own};
  return withExperiment(await compareFailure(about, placeOf(task.run), task), about, task);
}

const WITHHELD_WHY = 'its run shows a possible vulnerability, which a public job withholds';

/** Of the answer, only the verdict and its numbers are kept. */
async function compareWithheld(record: RunRecord, secret: Finding, task: OnOneBuild): Promise<Compared> {
  const {comparison} = await compareFailure(aboutOnly(record, secret), placeOf(task.run), task);
  const {verdict, isSameSeed, seedCount, failedCount, baselineFailedCount, pValue, level} = comparison;
  return {comparison: {verdict, isSameSeed, seedCount, failedCount, baselineFailedCount, pValue, level}};
}

function hasSameBug(record: RunRecord, {run: source, triggers}: SameBugTask): boolean {
  if (isCasePlan(record.plan)) return false;
  const run = failedRunIn(record, parseRecordedPlan(record.plan, placeOf(source)));
  return run !== undefined && needsTriggers(run, triggers);
}

async function withExperiment(
  compared: Compared,
  record: RunRecord,
  {subject, baseline}: OnOneBuild,
): Promise<Compared> {
  const finding = mainFinding(record);
  if (compared.comparison.verdict !== 'undecided' || subject === undefined || finding === undefined) return compared;
  const {experimentFor} = await import('../baseline/experiments/after-failure.ts');
  const shown = await experimentFor({record, finding}, subject, baseline);
  if (shown === undefined) return compared;
  const text = `More seeds did not decide it, but an experiment with the same requests does. ${textOf(shown)}`;
  const comparison = {...compared.comparison, verdict: 'new', experiment: {text, line: shown.line}} as const;
  const reduced = {plan: parseRecordedPlan(shown.record.plan, 'an experiment'), seed: shown.record.seed};
  // The explanation of a case runs its code, and takes no plan.
  return isCasePlan(record.plan) ? {comparison} : {comparison, reduced};
}

async function explain(record: RunRecord, task: ExplainTask, isHurried: () => boolean): Promise<CauseAnswer> {
  const {out, program, name, findingName, memberName = findingName, run} = task;
  let why = 'it does not fail a second time';
  const output: UserOutput = {program, progress: {show: () => {}, clear: () => {}}, warn: (line) => (why = line)};
  const decides = ({isUndecided, certainty, isOfMember}: Diagnosis): boolean =>
    isUndecided !== true && (certainty === 'proven' || isOfMember === true || !isHurried());
  const nameOf = (failure: Diagnosis): string =>
    nameOfCure(failure) ?? (failure.isOfMember === true ? memberName : findingName);
  const folderFor = (failure: Diagnosis): FolderChoice => ({
    wanted: join(out, folderOfCause(task.keepsName || !decides(failure) ? name : nameOf(failure))),
    // A second explanation of one cause must not look like another cause.
    otherwise: runFolder(out, record),
  });
  const told = await explainRecord(record, placeOf(run), folderFor, output, task);
  if (told?.page === undefined) return {kind: 'none', why};
  const folder = dirname(told.page);
  const path = join(folder, SMALL_FILE);
  // A smaller run can fail in further ways.
  if (run.isPublic === true && existsSync(path) && vulnerabilityIn(decodeRunRecord(readText(path), path))) {
    rmSync(folder, {recursive: true, force: true});
    return {kind: 'none', why: WITHHELD_WHY};
  }
  const story = {title: told.story.title, small: told.story.small, lead: told.story.lead};
  const binary = told.story.binary && {
    model: modelLines(told.story),
    events: [...eventLines(told.story), ...actionLines(told.story)],
    debug: told.debug,
    report: told.report,
    bisect: told.bisect,
    isNew: isNewInBinary(told.story),
  };
  const answer = {
    kind: 'explain',
    diagnosis: decides(told.failure) ? told.failure : {...told.failure, isUndecided: true},
    hasOther: nameOfCure(told.failure) !== name && (await hasOtherThan(told.failure, record, placeOf(run))),
    folder,
    story,
    eventCount: told.story.events.length,
    isCutShort: isHurried() || story.small.isUnfinished === true,
    lines: told.lines,
    binary,
    changed: told.story.binary?.changed?.map((frame) => frame.name),
  } as const;
  const {runCount = 0, failedCount = 0, situation, reached} = told.rate ?? {};
  const whole = {
    ...smallCaseOf(record, run.scenario),
    trials: {runCount, failedCount, passedCount: 0},
    situation,
    reached,
  };
  // A later campaign runs a case from its file.
  if (isCasePlan(record.plan)) return {...answer, small: whole};
  const {plan, seed, symptom, places} = smallCaseOf(decodeRunRecord(readText(path), path), run.scenario);
  return {...answer, small: {...whole, plan, seed, symptom, places, isSmall: isReduced(told.story)}};
}
