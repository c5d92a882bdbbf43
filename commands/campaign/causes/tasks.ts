// commands/campaign/causes/tasks.ts: the work for causes that threads do. Tasks and answers are plain data, so a thread can be ended at any time.
import {existsSync} from 'node:fs';
import {dirname, join} from 'node:path';
import {threadCpuSeconds} from '../../../base/host/cpu-time.ts';
import {readText} from '../../../base/host/files.ts';
import type {UserOutput} from '../../../base/host/user-output.ts';
import {InputError} from '../../../base/input-error.ts';
import type {Diagnosis} from '../../../explain/cause/failure.ts';
import {failedRunIn} from '../../../explain/cause/failure.ts';
import {runFolder} from '../../../explain/repeat/run-folder.ts';
import {CAUSES_FOLDER, EXPLAIN_SECONDS_MAX, explainAndSave, explainRecord} from '../../../explain/save-explanation.ts';
import {decodeRunRecord} from '../../../history/record-text.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {isCasePlan} from '../../../library/journal/record.ts';
import type {Story} from '../../../reports/story.ts';
import {parseRecordedPlan} from '../../../scenarios/plan.ts';
import type {Job} from '../runs/job.ts';
import {runJob} from '../runs/job.ts';
import type {Replayed, ReplayTask} from '../state/replay.ts';
import {replayEarlier, smallCaseOf} from '../state/replay.ts';
import type {Attribution, Experiment} from './attribute.ts';
import {attribute} from './attribute.ts';
import type {SmallCase} from './found.ts';
import {nameOfCure} from './names.ts';

/** Where a thread gets a failed run: from its record, or by making it again. */
export interface RunSource {
  /** Its name in the campaign. */
  readonly scenario: string;
  readonly record: string | undefined;
  readonly job: Job | undefined;
}

interface AboutRun {
  readonly run: RunSource;
  /** Real time after which no further experiment begins. */
  readonly seconds: number;
}

type AttributeTask = AboutRun & Omit<Experiment, 'hasTime'> & {readonly kind: 'attribute'};

interface ExplainTask extends AboutRun {
  readonly kind: 'explain';
  readonly out: string;
  readonly program: string;
  /** Of the cause; and of the finding, in case the explanation finds no bug. */
  readonly name: string;
  readonly findingName: string;
}

export type CauseTask = ReplayTask | AttributeTask | ExplainTask;

export interface Explained {
  /** Undefined: it stays what it was. */
  readonly diagnosis: Diagnosis | undefined;
  readonly folder: string;
  readonly story: Pick<Story, 'title' | 'small'>;
  readonly lines: readonly string[];
  readonly small: SmallCase;
}

export type CauseAnswer =
  | ({readonly kind: 'replay'} & Replayed)
  | ({readonly kind: 'attribute'} & Attribution)
  | ({readonly kind: 'explain'} & Explained)
  | {readonly kind: 'none'; readonly why: string};

/** See PoolOptions.needsProcess. */
export const startsRealMembers = (task: CauseTask): boolean => task.kind === 'replay' && task.spec.binaries.length > 0;

/** Does the task in this thread. */
export async function doCauseTask(task: CauseTask): Promise<CauseAnswer> {
  try {
    if (task.kind === 'replay') return {kind: 'replay', ...(await replayEarlier(task))};
    const untilMs = performance.now() + task.seconds * 1000;
    const record = await recordOf(task.run);
    if (record?.verdict !== 'violation') return {kind: 'none', why: 'it has no record'};
    if (task.kind === 'explain') return await explain(record, task);
    const hasTime = () => performance.now() < untilMs;
    return {kind: 'attribute', ...(await attribute(record, placeOf(task.run), {...task, hasTime}))};
  } catch (error) {
    if (error instanceof InputError) return {kind: 'none', why: error.message};
    throw error;
  }
}

const placeOf = ({record, scenario}: RunSource): string => record ?? `a run of ${scenario}`;

async function recordOf(run: RunSource): Promise<RunRecord | undefined> {
  const {record: path, job} = run;
  const text = path !== undefined && existsSync(path) ? readText(path) : job && (await runJob(job)).record;
  if (text === undefined) return undefined;
  const record = decodeRunRecord(text, placeOf(run));
  // The record of another machine names the file of its case as it was there.
  return job !== undefined && isCasePlan(record.plan) ? {...record, scenario: job.caseFile ?? job.scenario} : record;
}

async function explain(record: RunRecord, task: ExplainTask): Promise<CauseAnswer> {
  const {out, program, name, findingName, run, seconds} = task;
  let why = 'it does not fail a second time';
  const output: UserOutput = {program, progress: {show: () => {}, clear: () => {}}, warn: (line) => (why = line)};
  const whole = smallCaseOf(record, run.scenario);
  if (isCasePlan(record.plan)) {
    const folder = join(out, CAUSES_FOLDER, name);
    const told = await explainRecord(record, placeOf(run), folder, output);
    if (told === undefined || !existsSync(join(folder, 'index.html'))) return {kind: 'none', why};
    const {title, small} = told.story;
    return {kind: 'explain', diagnosis: undefined, folder, story: {title, small}, lines: told.lines, small: whole};
  }
  const failed = failedRunIn(record, parseRecordedPlan(record.plan, placeOf(run)));
  const folderFor = ({failure}: {readonly failure: Diagnosis}) => ({
    wanted: join(out, CAUSES_FOLDER, failure.isUndecided === true ? name : (nameOfCure(failure) ?? findingName)),
    // A second explanation of one cause must not look like another cause.
    otherwise: runFolder(out, record),
  });
  const budget = Math.min(EXPLAIN_SECONDS_MAX, seconds);
  const [cpuBefore, startedMs] = [threadCpuSeconds(), performance.now()];
  // On a busy machine it takes longer and says the same, unless the campaign has no time for that.
  const clock = () =>
    Math.max(threadCpuSeconds() - cpuBefore, (budget * (performance.now() - startedMs)) / 1000 / seconds);
  const told = failed && (await explainAndSave(failed, folderFor, output, budget, clock));
  if (told?.page === undefined) return {kind: 'none', why};
  const folder = dirname(told.page);
  const path = join(folder, 'small.json');
  const {plan, seed, symptom} = smallCaseOf(decodeRunRecord(readText(path), path), run.scenario);
  const story = {title: told.story.title, small: told.story.small};
  const small = {...whole, plan, seed, symptom, isSmall: true};
  return {kind: 'explain', diagnosis: told.failure, folder, story, lines: told.lines, small};
}
