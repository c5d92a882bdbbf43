// commands/campaign/reproductions/reproduce-causes.ts: the last step of a night. It writes a reproduction into the folder of
// each cause that matters, and tries it on real servers. It never changes the outcome.

import {readFileSync} from 'node:fs';
import {join, posix} from 'node:path';
import {must} from '../../../base/assert.ts';
import {reasonOf} from '../../../base/host/file-failure.ts';
import {readText} from '../../../base/host/files.ts';
import {NoAnswer, Pool, workerNamed} from '../../../base/host/pool.ts';
import {RECORD_FILE} from '../../../base/run-files.ts';
import type {BugReport} from '../../../explain/bug-report/bug-report.ts';
import {CONFIRM_SECONDS, type TriedReport, tried} from '../../../explain/bug-report/report-files.ts';
import type {Build} from '../../../history/overrides.ts';
import type {ReportedCause} from '../../../reports/campaign/campaign-report.ts';
import {nameText} from '../../../reports/campaign/named.ts';
import type {Secret} from '../../../runs/secrecy/secret.ts';
import {folderOfCause, saveEncrypted, saveReproduction} from './cause-folder.ts';
import {dueCauses} from './due-causes.ts';
import type {ReproductionTask} from './reproduction-worker.ts';

/** In less, a night would have hardly any runs. */
const NIGHT_SECONDS_MIN = 600;
const SHARE_MAX = 0.25;
const SECONDS_MAX = 1_800;
/** What the step takes for one cause, on one thread. */
const SECONDS_OF_ONE = 60;
/** Of the time that is left: how long a search begins new trials if other causes wait, and if none does. */
const SHARE_OF_ONE = 0.25;
const SHARE_OF_LAST = 0.5;
/** If the time is short, it is better spent on a few causes than divided among all. */
const CONFIRM_SECONDS_MIN = 20;
/** For a script that links a program first. */
const COMPILING_SECONDS_MIN = 45;

/** The end of a night of this length that belongs to this step, if so many causes are due. */
export const secondsForReproductions = (limitSeconds: number, dueCount: number): number =>
  Number.isFinite(limitSeconds) && limitSeconds >= NIGHT_SECONDS_MIN
    ? Math.min(SHARE_MAX * limitSeconds, SECONDS_MAX, SECONDS_OF_ONE * dueCount)
    : 0;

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

/** `causesNow` is asked again and again, because the night still compares and shrinks its causes. */
export async function reproduceCauses(
  causesNow: () => readonly ReportedCause[],
  options: ReproduceOptions,
): Promise<void> {
  const {seconds, signal, builds, threadCount} = options;
  const untilMs = performance.now() + seconds * 1000;
  const secondsLeft = (): number => (signal.aborted ? 0 : Math.max(0, untilMs - performance.now()) / 1000);
  const program = workerNamed('reproduction-worker', import.meta.url);
  const pool = new Pool<ReproductionTask, BugReport>({program, threadCount});
  const begun = new Set<string>();
  const waiting = (): ReportedCause[] => dueCauses(causesNow()).filter(({name}) => !begun.has(name));
  // Scripts mostly wait, so they run beside the searches. They follow each other, or their servers would time out.
  let [confirming, unconfirmedCount] = [Promise.resolve(), 0];

  const confirmOne = async (cause: ReportedCause, report: BugReport): Promise<void> => {
    const left = secondsLeft();
    const share = left / (unconfirmedCount-- + waiting().length);
    if (left === 0) return;
    const least = report.script?.source === undefined ? CONFIRM_SECONDS_MIN : COMPILING_SECONDS_MIN;
    const own = Math.min(left, CONFIRM_SECONDS, Math.max(least, share));
    const {regression} = causesNow().find(({name}) => name === cause.name) ?? cause;
    const baseline = builds.find(({sha256}) => sha256 === regression?.without.sha256);
    await save(cause, await tried(report, baseline, {seconds: own, signal}), options);
  };
  const writeOne = async (cause: ReportedCause, isLast: boolean): Promise<void> => {
    const searchSeconds = secondsLeft() * (isLast ? SHARE_OF_LAST : SHARE_OF_ONE);
    const late = AbortSignal.timeout(Math.ceil(1000 * secondsLeft()));
    const report = await pool.run({...(await taskOf(cause, options)), searchSeconds}, AbortSignal.any([signal, late]));
    await save(cause, {report, confirmation: {untried: 'the night had no time left'}}, options);
    if (report.script === undefined) return;
    unconfirmedCount++;
    confirming = confirming.then(() => orWarn(cause, options, () => confirmOne(cause, report)));
  };
  const writeOneByOne = async (): Promise<void> => {
    for (let [cause, other] = waiting(); cause !== undefined && secondsLeft() > 0; [cause, other] = waiting()) {
      const own = cause;
      begun.add(own.name);
      await orWarn(own, options, () => writeOne(own, other === undefined));
    }
  };
  await Promise.all(Array.from({length: threadCount}, writeOneByOne)).finally(() => pool.close());
  await confirming;
}

async function taskOf(
  cause: ReportedCause,
  {out, secret}: ReproduceOptions,
): Promise<Omit<ReproductionTask, 'searchSeconds'>> {
  const encrypted = cause.withheld?.record;
  if (encrypted !== undefined) {
    const recordText = await must(secret, 'a record was encrypted with it').decrypt(readFileSync(join(out, encrypted)));
    return {recordText, recordName: RECORD_FILE, isWithheld: true};
  }
  const record = must(cause.record, 'a cause without a record is not due');
  const recordName = posix.relative(folderOfCause(cause), record);
  return {recordText: readText(join(out, record)), recordName, isWithheld: false};
}

async function save(cause: ReportedCause, report: TriedReport, options: ReproduceOptions) {
  const folder = join(options.out, folderOfCause(cause));
  if (cause.withheld === undefined) saveReproduction(folder, report);
  else await saveEncrypted(folder, report, must(options.secret, 'its record was decrypted'));
}

async function orWarn(cause: ReportedCause, {warn}: ReproduceOptions, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    const isLate = error instanceof NoAnswer && ['abandoned', 'not-started'].includes(error.why);
    // The reason can quote the run.
    const reason = isLate ? ': the time has ended' : cause.withheld === undefined ? `: ${reasonOf(error)}` : '';
    warn(`warning: no reproduction of ${nameText(cause)}${reason}`);
  }
}
