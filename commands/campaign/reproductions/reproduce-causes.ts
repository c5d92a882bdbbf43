// commands/campaign/reproductions/reproduce-causes.ts: the last step of a night. It writes a reproduction into the folder of
// each cause that matters, and tries those of the news on real servers. It never changes the outcome.

import {readFileSync} from 'node:fs';
import {join, posix} from 'node:path';
import {must} from '../../../base/assert.ts';
import {reasonOf} from '../../../base/host/file-failure.ts';
import {readText} from '../../../base/host/files.ts';
import {NoAnswer, Pool, workerNamed} from '../../../base/host/pool.ts';
import {RECORD_FILE} from '../../../base/run-files.ts';
import type {BugReport} from '../../../explain/bug-report/bug-report.ts';
import {CONFIRM_SECONDS, confirmationOf} from '../../../explain/bug-report/report-files.ts';
import type {Build} from '../../../history/overrides.ts';
import type {ReportedCause} from '../../../reports/campaign/campaign-report.ts';
import {nameText} from '../../../reports/campaign/named.ts';
import type {Confirmation} from '../../../reports/confirmation.ts';
import type {Secret} from '../../../runs/secrecy/secret.ts';
import {folderOfCause, saveEncrypted, saveReproduction} from './cause-folder.ts';
import {dueCauses, isNews} from './due-causes.ts';
import type {ReproductionTask} from './reproduction-worker.ts';

const SHARE = 0.1;
/** In less, hardly one cause would get its script. */
const SECONDS_MIN = 60;
const SECONDS_MAX = 1_200;
/** Of the step's time: after so much, no search for steps begins if a script waits for real servers. */
const SHARE_OF_WRITING = 0.5;
/** Of the time that is left: the most that a search gets if other causes wait. */
const SHARE_OF_ONE = 0.4;
/** If the time is short, it is better spent on a few causes than divided among all. */
const CONFIRM_SECONDS_MIN = 30;

/** The end of a night of this length that belongs to this step. 0: it has no such step. */
export function secondsForReproductions(limitSeconds: number): number {
  const seconds = SHARE * limitSeconds;
  return Number.isFinite(seconds) && seconds >= SECONDS_MIN ? Math.min(seconds, SECONDS_MAX) : 0;
}

export interface ReproduceOptions {
  readonly out: string;
  readonly seconds: number;
  /** Ends the step early. */
  readonly signal: AbortSignal;
  readonly threadCount: number;
  /** Those of earlier nights, among which a regression has the one that lacks it. */
  readonly builds: readonly Build[];
  readonly secret: Secret | undefined;
  readonly warn: (line: string) => void;
}

interface Written {
  readonly cause: ReportedCause;
  readonly report: BugReport;
}

const isToConfirm = ({cause, report}: Written): boolean => isNews(cause) && report.script !== undefined;

/** `causesNow` is asked again and again, because the night still compares and shrinks its causes. */
export async function reproduceCauses(
  causesNow: () => readonly ReportedCause[],
  options: ReproduceOptions,
): Promise<void> {
  const {seconds, signal, builds} = options;
  const untilMs = performance.now() + seconds * 1000;
  const secondsLeft = (): number => (signal.aborted ? 0 : Math.max(0, untilMs - performance.now()) / 1000);
  const news = (await writeAll(causesNow, secondsLeft, options)).filter(isToConfirm);
  // One after the other: servers that wait for a processor would time out.
  for (const [at, {cause, report}] of news.entries()) {
    const left = secondsLeft();
    if (left === 0) return;
    const own = Math.min(left, CONFIRM_SECONDS, Math.max(CONFIRM_SECONDS_MIN, left / (news.length - at)));
    const {regression} = causesNow().find(({name}) => name === cause.name) ?? cause;
    const baseline = builds.find(({sha256}) => sha256 === regression?.without.sha256);
    await orWarn(cause, options, async () =>
      save(cause, report, await confirmationOf(report, baseline, {seconds: own, signal}), options),
    );
  }
}

async function writeAll(
  causesNow: () => readonly ReportedCause[],
  secondsLeft: () => number,
  options: ReproduceOptions,
): Promise<Written[]> {
  const {seconds, signal, threadCount} = options;
  const program = workerNamed('reproduction-worker', import.meta.url);
  const pool = new Pool<ReproductionTask, BugReport>({program, threadCount});
  const [begun, written] = [new Set<string>(), [] as Written[]];
  const hasTime = (): boolean => secondsLeft() > (written.some(isToConfirm) ? (1 - SHARE_OF_WRITING) * seconds : 0);
  const writeOneByOne = async (): Promise<void> => {
    while (hasTime()) {
      const [cause, other] = dueCauses(causesNow()).filter(({name}) => !begun.has(name));
      if (cause === undefined) return;
      begun.add(cause.name);
      const isLast = other === undefined && !written.some(isToConfirm);
      const late = AbortSignal.timeout(Math.ceil(1000 * secondsLeft() * (isLast ? 1 : SHARE_OF_ONE)));
      await orWarn(cause, options, async () => {
        const report = await pool.run(await taskOf(cause, options), AbortSignal.any([signal, late]));
        const untried = isNews(cause) ? 'the night had no time left' : 'it is neither new nor a regression';
        await save(cause, report, {untried}, options);
        written.push({cause, report});
      });
    }
  };
  await Promise.all(Array.from({length: threadCount}, writeOneByOne)).finally(() => pool.close());
  return written;
}

async function taskOf(cause: ReportedCause, {out, secret}: ReproduceOptions): Promise<ReproductionTask> {
  const encrypted = cause.withheld?.record;
  if (encrypted !== undefined) {
    const recordText = await must(secret, 'a record was encrypted with it').decrypt(readFileSync(join(out, encrypted)));
    return {recordText, recordName: RECORD_FILE, isWithheld: true};
  }
  const record = must(cause.record, 'a cause without a record is not due');
  const recordName = posix.relative(folderOfCause(cause), record);
  return {recordText: readText(join(out, record)), recordName, isWithheld: false};
}

async function save(cause: ReportedCause, report: BugReport, confirmation: Confirmation, options: ReproduceOptions) {
  const folder = join(options.out, folderOfCause(cause));
  if (cause.withheld === undefined) saveReproduction(folder, report, confirmation);
  else await saveEncrypted(folder, report, confirmation, must(options.secret, 'its record was decrypted'));
}

/** Undefined: it has failed, or its time has ended. */
async function orWarn<T>(cause: ReportedCause, {warn}: ReproduceOptions, work: () => Promise<T>) {
  try {
    return await work();
  } catch (error) {
    const isLate = error instanceof NoAnswer && ['abandoned', 'not-started'].includes(error.why);
    if (isLate && !isNews(cause)) return undefined;
    // The reason can quote the run.
    const reason = isLate ? ': the time has ended' : cause.withheld === undefined ? `: ${reasonOf(error)}` : '';
    warn(`warning: no reproduction of ${nameText(cause)}${reason}`);
    return undefined;
  }
}
