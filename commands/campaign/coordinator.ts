// commands/campaign/coordinator.ts: one campaign from its self-check to its last report. Runs and the search for causes share the threads, and the time limit ends both.
// Guarantee: the folder is complete at any moment. Until the very last step, it says that the campaign has not ended.
import {setTimeout as sleepMs} from 'node:timers/promises';
import {InputError} from '../../base/input-error.ts';
import type {CampaignReport, ReportedCause, Trust} from '../../reports/campaign-report.ts';
import {CauseThreads} from './causes/cause-threads.ts';
import type {ClaimedFolder} from './output/claim-folder.ts';
import {type Manifest, writeManifest} from './output/manifest.ts';
import type {ResultLine} from './output/result-line.ts';
import {writeReports} from './output/write-reports.ts';
import {FolderQueue} from './queue/folder-queue.ts';
import type {LocalFiles} from './queue/local-files.ts';
import type {PlannedQueue} from './queue/queue.ts';
import {work} from './queue/work.ts';
import type {CampaignResults} from './results/campaign-results.ts';
import {selfCheck} from './self-check.ts';
import type {RunKey} from './spec.ts';
import type {Stopper} from './stopper.ts';

/** What a user wants to know while it runs. */
export interface CampaignLog {
  readonly continued: (runCount: number) => void;
  readonly selfCheck: (result: NonNullable<Manifest['selfCheck']>) => void;
  readonly replays: (replays: NonNullable<Trust['replays']>) => void;
  readonly cause: (cause: ReportedCause, report: CampaignReport) => void;
  readonly explaining: (name: string, number: number, count: number) => void;
  readonly progress: (report: CampaignReport) => void;
  readonly stopped: (signal: NodeJS.Signals) => void;
}

export interface CoordinatorOptions extends ClaimedFolder {
  readonly out: string;
  readonly night: CampaignResults;
  readonly local: LocalFiles;
  readonly threadCount: number;
  readonly stopper: Stopper;
  /** Workers make the runs. Absent: this machine does. */
  readonly openQueue?: ((folder: FolderQueue) => Promise<PlannedQueue>) | undefined;
  /** The time that the campaign has used, with its earlier attempts. */
  readonly seconds: () => number;
  readonly reproduce: (run: RunKey) => string;
  readonly log: CampaignLog;
  readonly warn: (line: string) => void;
  /** The program of the threads that make runs, if not worker.ts. */
  readonly program?: URL | undefined;
}

const TICK_MS = 100;
const PLAN_EVERY_MS = 1_000;
/** After kill -9, at most this part of the time limit is used twice. */
const SAVE_EVERY_SECONDS = 5;
/** A look at the causes makes a report, and every run can fail. */
const CAUSES_EVERY_SECONDS = 1;
const REPORT_EVERY_SECONDS = 60;
const FIRST_PROGRESS_SECONDS = 60;
const PROGRESS_EVERY_SECONDS = 300;
/** Explanations get half of the threads' time, and this much more, so that the first one is explained at once. */
const HEAD_START_SECONDS = 60;
/** In the last third of the time, and at most this long, explanations come before runs. */
const CAUSES_FIRST_SECONDS = 90;
/** If failures are to be expected, no run begins in the last tenth, and at most this long: a failure needs time to get its cause. */
const NO_RUNS_SECONDS = 15;

export class Coordinator {
  private readonly options: CoordinatorOptions;
  private readonly threads: CauseThreads;
  private readonly told = new Set<string>();
  private readonly due = {causes: 0, save: 0, report: 0, progress: 0};
  private folder: FolderQueue | undefined;
  private queue: PlannedQueue | undefined;
  private file: Manifest;
  /** Of this attempt. */
  private runSeconds = 0;
  private explainedCount = 0;
  /** A run has failed, or a task has ended, since the last look at the causes. */
  private isChanged = false;
  private isReplayed = false;
  private hasToldSignal = false;
  /** Of the work next to the runs. */
  private failure: {readonly error: unknown} | undefined;

  constructor(options: CoordinatorOptions) {
    const {file, night, threadCount, stopper, warn, log} = options;
    this.options = options;
    this.file = file;
    this.threads = new CauseThreads(night.causes, {
      threadCount,
      stopper,
      warn,
      onStart: (task) => {
        if (task.kind !== 'explain') return;
        if (this.tellCauses()) this.due.report = 0;
        this.explainedCount++;
        log.explaining(task.name, this.explainedCount, Math.max(this.explainedCount, night.causes.count()));
      },
      onFinish: ({kind}) => {
        this.isChanged = true;
        if (kind === 'explain') this.due.report = 0;
        this.share();
      },
    });
  }

  /** Returns the last report, which is in the folder. If it throws, the same command continues the campaign. */
  async run(): Promise<CampaignReport> {
    const {out, file, night, reproduce, warn, log, seconds, isContinued} = this.options;
    const folder = await FolderQueue.open(out, file.spec, {reproduce, warn, onLine: (line) => this.add(line)});
    this.folder = folder;
    this.runSeconds = 0;
    if (isContinued) log.continued(night.tally.total('runCount'));
    this.due.progress = seconds() + FIRST_PROGRESS_SECONDS;
    let isAtWork = true;
    const watching = (async () => {
      for (; isAtWork; await sleepMs(TICK_MS)) await this.look();
    })().catch((error: unknown) => {
      this.failure = {error};
    });
    let ended: Manifest['ended'] = 'interrupted';
    try {
      ended = await this.search(folder);
    } catch (error) {
      this.failure ??= {error};
    }
    isAtWork = false;
    await Promise.all([watching, this.threads.close()]);
    if (this.failure !== undefined) ended = 'interrupted';
    this.file = {...this.file, seconds: seconds(), ended};
    const report = night.report(this.file);
    this.tellCauses();
    await this.write(report);
    if (ended !== 'interrupted') this.record();
    this.save();
    // Only now may the workers leave: a campaign that is continued needs them.
    await this.queue?.stop(ended !== 'interrupted').finally(() => this.queue?.close());
    if (this.failure !== undefined) throw this.failure.error;
    return report;
  }

  private async search(folder: FolderQueue): Promise<Manifest['ended']> {
    const {stopper, log, program, openQueue, local, threadCount, night} = this.options;
    const stop = (): boolean => stopper.reason !== undefined || this.failure !== undefined;
    const {abandon} = stopper;
    if (this.file.selfCheck === undefined) {
      const result = await selfCheck({stop, abandon, program});
      if (result === undefined) return stopper.isInterrupted ? 'interrupted' : 'time';
      this.file = {...this.file, selfCheck: result};
      log.selfCheck(result);
    }
    if (this.file.selfCheck?.isFound !== true) return 'self-check';
    await this.threads.drain(() => night.causes.isReplaying);
    this.checkLimits();
    if (openQueue === undefined)
      await work(folder, {threadCount, local, stop, abandon, program, lentCount: () => this.threads.busyCount});
    else {
      // Also if no run is left: an attempt that was killed can have left jobs, and workers that wait.
      this.queue = await openQueue(folder);
      for (await this.queue.plan(); !folder.isComplete && !stop(); await this.queue.plan())
        await sleepMs(PLAN_EVERY_MS);
      await this.queue.stop(false);
    }
    await this.threads.drain(() => this.failure === undefined);
    if (stopper.isInterrupted) return 'interrupted';
    if (folder.isComplete) return 'seeds';
    return stopper.reason === '--stop-after' ? 'causes' : 'time';
  }

  private add(line: ResultLine): void {
    this.runSeconds += line.seconds;
    this.options.night.add(line);
    if (line.verdict !== 'violation') return;
    this.isChanged = true;
    // Before the thread of this run takes the next one.
    this.share();
  }

  /** Experiments always come before runs: a failed run without its cause leaves the campaign undecided. Explanations get their share. */
  private share(): void {
    const {threadCount, stopper, openQueue} = this.options;
    if (this.folder === undefined || this.file.selfCheck?.isFound !== true) return;
    const isLate = stopper.secondsLeft < Math.min(CAUSES_FIRST_SECONDS, this.limitSeconds / 3);
    const hasShare = this.threads.explainedSeconds < this.runSeconds + HEAD_START_SECONDS;
    this.threads.fill(isLate || openQueue !== undefined ? threadCount : hasShare ? Math.ceil(threadCount / 2) : 0);
  }

  private get limitSeconds(): number {
    return (this.file.spec.limits.timeMs ?? Number.POSITIVE_INFINITY) / 1000;
  }

  private checkLimits(): void {
    const {stopper, night} = this.options;
    if (night.failingCount >= this.file.spec.limits.stopAfter) stopper.stopRuns('--stop-after');
    const isLast = stopper.secondsLeft < Math.min(NO_RUNS_SECONDS, this.limitSeconds / 10);
    if (isLast && night.expectsFailures) stopper.stopRuns('--time');
  }

  /** Does what is due. */
  private async look(): Promise<void> {
    const {night, stopper, log, seconds} = this.options;
    const {due} = this;
    const now = seconds();
    this.file = {...this.file, seconds: now};
    this.checkLimits();
    this.share();
    // The next signal can come at any moment.
    if (stopper.isInterrupted && !this.hasToldSignal) [this.hasToldSignal, due.report, due.save] = [true, 0, 0];
    if (this.isChanged && now >= due.causes) {
      [this.isChanged, due.causes] = [false, now + CAUSES_EVERY_SECONDS];
      if (this.tellCauses()) due.report = 0;
    }
    if (now >= due.save) {
      due.save = now + SAVE_EVERY_SECONDS;
      this.save();
    }
    if (now >= due.report) {
      due.report = now + REPORT_EVERY_SECONDS;
      await this.write(night.report(this.file));
    }
    if (now >= due.progress) {
      due.progress = (Math.floor(now / PROGRESS_EVERY_SECONDS) + 1) * PROGRESS_EVERY_SECONDS;
      log.progress(night.reportSoFar(this.file));
    }
  }

  /** True: there was news. */
  private tellCauses(): boolean {
    const {log, night} = this.options;
    const report = night.reportSoFar(this.file);
    const {replays} = report.trust;
    const hasReplayed = !this.isReplayed && !night.causes.isReplaying && replays !== undefined && replays.count > 0;
    if (hasReplayed) log.replays(replays);
    this.isReplayed ||= hasReplayed;
    const news = report.causes.filter(({name, status}) => status !== 'resolved' && !this.told.has(name));
    for (const cause of news) {
      this.told.add(cause.name);
      log.cause(cause, report);
    }
    return hasReplayed || news.length > 0;
  }

  private async write(report: CampaignReport): Promise<void> {
    const {out, night, warn} = this.options;
    this.folder?.store.attempt(() => night.causes.save());
    await writeReports(out, report, warn);
  }

  /** The verdict stands without it. */
  private record(): void {
    try {
      this.options.night.record(this.file);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      this.options.warn(`warning: the state lacks this night: ${error.message}`);
    }
  }

  private save(): void {
    this.folder?.store.attempt(() => writeManifest(this.options.out, this.file));
  }
}
