// commands/campaign/reproductions/reproduce-causes.ts: the last step of a night. It writes a reproduction into the folder of
// each cause that matters, and tries it on real servers. It never changes the outcome.

import {readFileSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../../../base/assert.ts';
import {reasonOf} from '../../../base/host/file-failure.ts';
import {readText} from '../../../base/host/files.ts';
import {NoAnswer, Pool, workerNamed} from '../../../base/host/pool.ts';
import {RECORD_FILE} from '../../../base/run-files.ts';
import type {BugReport} from '../../../explain/bug-report/bug-report.ts';
import type {TimeLimit} from '../../../explain/bug-report/confirm.ts';
import {CONFIRM_SECONDS, confirmationOf, type TriedReport, tried} from '../../../explain/bug-report/report-files.ts';
import type {Build} from '../../../history/overrides.ts';
import type {ReportedCause} from '../../../reports/campaign/campaign-report.ts';
import {nameText} from '../../../reports/campaign/named.ts';
import type {Secret} from '../../../runs/secrecy/secret.ts';
import {recordNameOf} from './cause-folder.ts';
import type {NightReproductions} from './night-reproductions.ts';
import {
  awaitsRun,
  encryptedOf,
  hasScript,
  lacksRun,
  noReproduction,
  type Reproduction,
  reproductionOf,
  scriptOn,
  withConfirmation,
} from './reproduction.ts';
import type {ReproductionTask} from './reproduction-worker.ts';

/** In less, a night would have hardly any runs. */
const NIGHT_SECONDS_MIN = 600;
const SHARE_MAX = {usual: 0.25, unchanged: 0.1} as const;
const SECONDS_MAX = 1_800;
/** What the step takes for one cause, on one thread. */
const SECONDS_OF_ONE = 60;
/** Of the time that is left: how long a search begins new trials if other causes wait, and if none does. */
const SHARE_OF_ONE = 0.25;
const SHARE_OF_LAST = 0.5;
/** If the time is short, it is better spent on a few causes than divided among all. Each further turn gets as much more. */
const SEARCH_SECONDS_MIN = 20;
const CONFIRM_SECONDS_MIN = 20;
/** For a script that links a program first. */
const COMPILING_SECONDS_MIN = 45;

/** The end of a night of this length that belongs to this step, if so many causes are due. */
export const secondsForReproductions = (limitSeconds: number, dueCount: number, isUnchanged = false): number =>
  Number.isFinite(limitSeconds) && limitSeconds >= NIGHT_SECONDS_MIN
    ? Math.min(SHARE_MAX[isUnchanged ? 'unchanged' : 'usual'] * limitSeconds, SECONDS_MAX, SECONDS_OF_ONE * dueCount)
    : 0;

export interface ReproduceOptions {
  readonly out: string;
  readonly reproductions: NightReproductions;
  readonly seconds: number;
  /** Ends the step early. */
  readonly signal: AbortSignal;
  readonly threadCount: number;
  /** Those of earlier nights, among which a regression has the one that lacks it. */
  readonly earlierBuilds: readonly Build[];
  /** Tonight's, on which the scripts of earlier nights run. */
  readonly builds: readonly Build[];
  readonly secret: Secret | undefined;
  readonly warn: (line: string) => void;
}

/** `causesNow` is asked again and again, because the night still compares and shrinks its causes. */
export const reproduceCauses = (causesNow: () => readonly ReportedCause[], options: ReproduceOptions): Promise<void> =>
  new Step(causesNow, options).run();

type Script = NonNullable<BugReport['script']>;

class Step {
  private readonly causesNow: () => readonly ReportedCause[];
  private readonly options: ReproduceOptions;
  private readonly untilMs: number;
  private readonly pool: Pool<ReproductionTask, BugReport | undefined>;
  private readonly begun = new Set<string>();
  /** Scripts mostly wait, so they run beside the searches. They follow each other, or their servers would time out. */
  private confirming = Promise.resolve();
  private unconfirmedCount = 0;

  constructor(causesNow: () => readonly ReportedCause[], options: ReproduceOptions) {
    this.causesNow = causesNow;
    this.options = options;
    this.untilMs = performance.now() + options.seconds * 1000;
    const program = workerNamed('reproduction-worker', import.meta.url);
    this.pool = new Pool({program, threadCount: options.threadCount});
  }

  async run(): Promise<void> {
    const threads = Array.from({length: this.options.threadCount}, () => this.takeTurns());
    await Promise.all(threads).finally(() => this.pool.close());
    await this.confirming;
  }

  private secondsLeft(): number {
    return this.options.signal.aborted ? 0 : Math.max(0, this.untilMs - performance.now()) / 1000;
  }

  private waiting(): ReportedCause[] {
    return this.options.reproductions.due(this.causesNow()).filter(({name}) => !this.begun.has(name));
  }

  private async takeTurns(): Promise<void> {
    const {reproductions, builds} = this.options;
    for (let [cause, other] = this.waiting(); cause && this.secondsLeft() > 0; [cause, other] = this.waiting()) {
      this.begun.add(cause.name);
      const old = reproductions.of(cause);
      const script = old && awaitsRun(old.progress, cause.regression !== undefined) && scriptOn(builds, old);
      if (old && script) this.goOnWith(cause, old, script);
      else await this.search(cause, old, other === undefined);
    }
  }

  private goOnWith(cause: ReportedCause, old: Reproduction, script: Script): void {
    const turn = old.progress.turnCount + 1;
    this.confirmLater(cause, script, turn, async (baseline, limit) => {
      const confirmation = await confirmationOf(script, baseline, limit);
      const isWhole = limit.seconds >= leastSecondsOf(script);
      const next = withConfirmation(old, confirmation, turn);
      // The last moments of a night are no turn.
      if (isWhole || !lacksRun(confirmation, baseline !== undefined)) this.options.reproductions.save(cause, next);
    });
  }

  private async search(cause: ReportedCause, old: Reproduction | undefined, isLast: boolean): Promise<void> {
    const {signal, reproductions} = this.options;
    const [left, turn] = [this.secondsLeft(), (old?.progress.turnCount ?? 0) + 1];
    const least = Math.min(turn * SEARCH_SECONDS_MIN, left * SHARE_OF_LAST);
    const searchSeconds = Math.max(least, left * (isLast ? SHARE_OF_LAST : SHARE_OF_ONE));
    const keepOld = (): void =>
      old && reproductions.save(cause, {...old, progress: {...old.progress, turnCount: turn}});
    const giveUp = (reason: string): void =>
      Object.keys(old?.files ?? {}).length > 0 ? keepOld() : reproductions.save(cause, noReproduction(reason, turn));
    try {
      const end = AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(1000 * left))]);
      const report = await this.pool
        .run({...(await taskOf(cause, this.options)), searchSeconds}, end)
        .catch(unlessLate);
      if (report === undefined) {
        if (searchSeconds >= SEARCH_SECONDS_MIN && !signal.aborted)
          giveUp('the search for its steps has not ended in time');
      } else if (report.script === undefined && old !== undefined && hasScript(old)) keepOld();
      else await this.saveAndConfirm(cause, report, turn);
    } catch (error) {
      giveUp(this.warnOf(cause, error));
    }
  }

  private async saveAndConfirm(cause: ReportedCause, report: BugReport, turn: number): Promise<void> {
    const {reproductions, secret} = this.options;
    const save = async (one: TriedReport): Promise<void> =>
      reproductions.save(
        cause,
        cause.withheld === undefined
          ? reproductionOf(one, turn)
          : await encryptedOf(one, turn, must(secret, 'its record was decrypted')),
      );
    await save({report: report.withStall ?? report, confirmation: {untried: 'the night had no time left'}});
    if (report.script !== undefined)
      this.confirmLater(cause, report.script, turn, async (baseline, limit) =>
        save(await tried(report, baseline, limit)),
      );
  }

  private confirmLater(
    cause: ReportedCause,
    script: Script,
    turn: number,
    confirm: (baseline: Build | undefined, limit: TimeLimit) => Promise<void>,
  ): void {
    const {signal, earlierBuilds} = this.options;
    this.unconfirmedCount++;
    const now = async (): Promise<void> => {
      const left = this.secondsLeft();
      const share = left / (this.unconfirmedCount-- + this.waiting().length);
      if (left === 0) return;
      const seconds = Math.min(left, CONFIRM_SECONDS, Math.max(turn * leastSecondsOf(script), share));
      const {regression} = this.causesNow().find(({name}) => name === cause.name) ?? cause;
      await confirm(
        earlierBuilds.find(({sha256}) => sha256 === regression?.without.sha256),
        {seconds, signal},
      );
    };
    this.confirming = this.confirming.then(now).catch((error: unknown) => void this.warnOf(cause, error));
  }

  /** Returns the reason for the entry. That of the error can quote the run, and have paths of this machine. */
  private warnOf(cause: ReportedCause, error: unknown): string {
    const reason = cause.withheld === undefined ? `: ${reasonOf(error)}` : '';
    this.options.warn(`warning: no reproduction of ${nameText(cause)}${reason}`);
    return 'an error has ended the search for its steps';
  }
}

const leastSecondsOf = ({source}: Script): number =>
  source === undefined ? CONFIRM_SECONDS_MIN : COMPILING_SECONDS_MIN;

function unlessLate(error: unknown): undefined {
  if (error instanceof NoAnswer && ['abandoned', 'not-started'].includes(error.why)) return undefined;
  throw error;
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
  const recordName = recordNameOf(cause) ?? record;
  return {recordText: readText(join(out, record)), recordName, isWithheld: false};
}
