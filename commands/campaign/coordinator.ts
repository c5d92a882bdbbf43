// commands/campaign/coordinator.ts: one campaign from its self-check to its last report. Runs and the search for causes
// share the threads, and the time limit ends both. Guarantee: the folder is complete at any moment. Until the very last
// step, it says that the campaign has not ended.

import {setTimeout as sleepMs} from 'node:timers/promises';
import {InputError} from '../../base/input-error.ts';
import {buildsIn} from '../../history/overrides.ts';
import type {CampaignReport, ReportedCause, Trust} from '../../reports/campaign/campaign-report.ts';
import {CauseThreads} from '../../runs/causes/cause-threads.ts';
import type {Turns} from '../../runs/causes/turns.ts';
import {type BlocksOptions, jobPool} from '../../runs/jobs/run-jobs.ts';
import type {LocalFiles} from '../../runs/local-files.ts';
import type {ClaimedFolder} from '../../runs/output/claim-folder.ts';
import {failedLinesIn} from '../../runs/output/failed-lines.ts';
import {addSpent, type Manifest, writeManifest} from '../../runs/output/manifest.ts';
import type {ResultLine} from '../../runs/output/result-line.ts';
import {writeReports} from '../../runs/output/write-reports.ts';
import type {PlannedQueue} from '../../runs/queue.ts';
import type {CampaignResults} from '../../runs/results/campaign-results.ts';
import {isOverdrawn, turnsBesideWorkers, turnsOf} from '../../runs/schedule/policy.ts';
import {secretOf} from '../../runs/secrecy/withhold.ts';
import {isUnchanged, type RunKey} from '../../runs/spec.ts';
import {nightsBefore} from '../../runs/state/state.ts';
import type {Stopper} from '../../runs/stopper.ts';
import {FolderQueue} from './queue/folder-queue.ts';
import {type WorkOptions, work} from './queue/work.ts';
import {withReproductions} from './reproductions/cause-folder.ts';
import {NightReproductions} from './reproductions/night-reproductions.ts';
import {reproduceCauses, secondsForReproductions} from './reproductions/reproduce-causes.ts';
import {mayRunAfter, selfCheck} from './self-check.ts';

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
  readonly results: CampaignResults;
  readonly local: LocalFiles;
  /** See WorkOptions. */
  readonly campaignJobs?: WorkOptions['campaignJobs'];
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
/** Looking for new causes builds a whole report. That would be too slow after each run if most runs fail. */
const CAUSES_EVERY_SECONDS = 1;
const REPORT_EVERY_SECONDS = 60;
const PROGRESS_EVERY_SECONDS = 60;
/**
 * If failures are to be expected, no run begins in the last tenth, and at most this long: a failure needs time to get
 * its cause.
 */
const NO_RUNS_SECONDS = 15;

export class Coordinator {
  private readonly options: CoordinatorOptions;
  private readonly threads: CauseThreads;
  private readonly told = new Set<string>();
  private readonly due = {causes: 0, save: 0, report: 0, progress: 0};
  private folder: FolderQueue | undefined;
  private queue: PlannedQueue | undefined;
  private file: Manifest;
  private runSeconds = 0;
  private runWork = 0;
  /** Of this attempt, until the self-check has ended. */
  private startSeconds: number | undefined;
  /** No more runs will begin, and not for lack of time. */
  private areRunsOver = false;
  private explainedCount = 0;
  /** A run has failed, or a task has ended, since the last look at the causes. */
  private isChanged = false;
  private isReplayed = false;
  private hasSeenSignal = false;
  /** Present once that step has begun. */
  private reproducing: Promise<void> | undefined;
  private reproducingSince: number | undefined;
  /** Only a night has them. */
  private readonly reproductions: NightReproductions | undefined;
  /** The first error of the search or of the periodic work next to it. It ends the campaign. */
  private failure: {readonly error: unknown} | undefined;

  constructor(options: CoordinatorOptions) {
    const {file, results, threadCount, stopper, warn, log} = options;
    this.options = options;
    const {mayExecuteState} = options.local;
    this.reproductions = file.spec.past && new NightReproductions({...results.options, mayExecuteState, warn});
    this.file = file;
    this.threads = new CauseThreads(results.causes, {
      threadCount,
      stopper,
      warn,
      turns: () => this.turns(),
      onStart: (task) => {
        if (task.kind !== 'explain') return;
        if (this.tellCauses()) this.due.report = 0;
        this.explainedCount++;
        log.explaining(task.name, this.explainedCount, Math.max(this.explainedCount, results.causes.count));
      },
      onFinish: ({kind}) => {
        this.isChanged = true;
        if (kind === 'explain' || kind === 'show') this.due.report = 0;
        if (kind === 'trial') this.checkLimits();
        this.share();
      },
    });
  }

  /** Returns the last report, which is in the folder. If it throws, the same command continues the campaign. */
  async run(): Promise<CampaignReport> {
    const {out, file, results, reproduce, warn, log, seconds, isContinued} = this.options;
    const {state, accepted} = results.options;
    const nights = nightsBefore(state, file.spec.id);
    const {limitSeconds} = this;
    const time = Number.isFinite(limitSeconds) ? {limitSeconds, usedSeconds: seconds} : undefined;
    const onLine = (line: ResultLine): void => this.add(line);
    const folder = await FolderQueue.open(out, file.spec, {reproduce, warn, nights, time, onLine, accepted});
    this.folder = folder;
    // A full disk can have lost the line of a failed run, and the same seed need not fail again on real members.
    for (const line of (results.options.saved ?? []).flatMap(failedLinesIn)) folder.add({line});
    if (isContinued) log.continued(results.tally.total('runCount'));
    this.due.progress = seconds() + PROGRESS_EVERY_SECONDS;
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
    await Promise.all([watching, this.threads.close(), folder.store.encrypted]);
    await this.reproducing;
    if (this.failure !== undefined) ended = 'interrupted';
    this.file = {...this.file, ...this.timesAt(seconds()), ended};
    const plain = results.report(this.file);
    this.reproductions?.saveAll(plain.causes, secondsForReproductions(limitSeconds, 1) > 0);
    const report = withReproductions(plain, results.options);
    this.tellCauses();
    await this.write(report);
    if (ended !== 'interrupted') await this.record(report);
    this.save();
    // Only now may the workers leave: a campaign that is continued needs them.
    await this.queue?.stop(ended !== 'interrupted').finally(() => this.queue?.close());
    if (this.failure !== undefined) throw this.failure.error;
    return report;
  }

  private async search(folder: FolderQueue): Promise<Manifest['ended']> {
    const {stopper, program, threadCount} = this.options;
    const stop = (): boolean => stopper.reason !== undefined || this.failure !== undefined;
    const pool = jobPool({threadCount, stop, program});
    try {
      return await this.searchWith(folder, {stop, abandon: stopper.abandon, program, pool});
    } finally {
      await pool.close();
    }
  }

  private async searchWith(
    folder: FolderQueue,
    threads: {readonly stop: () => boolean; readonly pool: ReturnType<typeof jobPool>} & Pick<
      BlocksOptions,
      'abandon' | 'program'
    >,
  ): Promise<Manifest['ended']> {
    const {stopper, log, openQueue, local, campaignJobs, threadCount, seconds} = this.options;
    const {stop, pool} = threads;
    if (this.file.selfCheck === undefined) {
      const result = await selfCheck(threads, this.file.spec.overrides);
      if (result === undefined) return stopper.isInterrupted ? 'interrupted' : 'time';
      this.file = {...this.file, selfCheck: result};
      log.selfCheck(result);
    }
    if (!mayRunAfter(this.file.selfCheck)) return 'self-check';
    this.startSeconds = seconds() - this.options.file.seconds;
    this.checkLimits();
    if (openQueue === undefined)
      await work(folder, {...threads, threadCount, local, campaignJobs, lentCount: () => this.threads.busyCount});
    // The search for causes has a pool of its own.
    await pool.close();
    if (openQueue !== undefined) {
      // Also if no run is left: an attempt that was killed can have left jobs, and workers that wait.
      this.queue = await openQueue(folder);
      await this.queue.plan();
      while (!folder.scheduler.hasEnded && !stop()) {
        await sleepMs(PLAN_EVERY_MS);
        await this.queue.plan();
      }
      await this.queue.stop(false);
    }
    this.areRunsOver = folder.scheduler.hasEnded || stopper.reason !== '--time';
    await this.threads.drain(() => this.failure === undefined);
    if (stopper.isInterrupted) return 'interrupted';
    if (folder.isComplete) return 'seeds';
    return stopper.reason === '--stop-after' ? 'causes' : 'time';
  }

  private add(line: ResultLine): void {
    this.runSeconds += line.seconds;
    this.runWork += line.work ?? 0;
    this.options.campaignJobs?.learn(line);
    this.options.results.add(line);
    this.isChanged ||= line.verdict === 'violation' || line.differences !== undefined;
    // Start what is due now, such as its experiment, before the thread of this run takes the next run.
    this.share();
  }

  private share(): void {
    if (this.startSeconds !== undefined) this.threads.fill();
  }

  private turns(): Turns {
    const {threadCount, stopper, openQueue, file} = this.options;
    const {limitSeconds, runSeconds, threads} = this;
    if (this.areRunsOver) return {};
    const promised = addSpent({all: 0, start: 0, ...threads.seconds({isPromised: true})}, file.spent);
    return (openQueue === undefined ? turnsOf : turnsBesideWorkers)({
      threadCount,
      limitSeconds,
      secondsLeft: stopper.secondsLeft,
      runSeconds,
      runWork: this.runWork,
      promised,
      longCount: threads.longCount,
      isUnchanged: isUnchanged(file.spec),
    });
  }

  /** With the earlier attempts. */
  private timesAt(seconds: number): Pick<Manifest, 'seconds' | 'spent'> {
    const {file, threadCount, openQueue} = this.options;
    const elapsed = seconds - file.seconds;
    // How long workers have waited is not known.
    const all = openQueue === undefined ? elapsed * threadCount : 0;
    const start = (this.startSeconds ?? elapsed) * threadCount;
    const last = this.reproducingSince !== undefined && {
      reproductions: (seconds - this.reproducingSince) * threadCount,
    };
    return {seconds, spent: addSpent({all, start, ...last, ...this.threads.seconds()}, file.spent)};
  }

  private get limitSeconds(): number {
    return (this.file.spec.limits.timeMs ?? Number.POSITIVE_INFINITY) / 1000;
  }

  private checkLimits(): void {
    const {stopper, results, threadCount, openQueue} = this.options;
    const {spent} = this.file;
    const sharesThreads = openQueue === undefined && !this.areRunsOver;
    if (sharesThreads && spent !== undefined && isOverdrawn(spent, this.limitSeconds, threadCount))
      this.threads.abandon();
    const {stopAfter} = this.file.spec.limits;
    if (stopAfter !== undefined && results.failingCount >= stopAfter) stopper.stopRuns('--stop-after');
    const isLast = stopper.secondsLeft < Math.min(NO_RUNS_SECONDS, this.limitSeconds / 10);
    if (isLast && results.expectsFailures) stopper.stopRuns('--time');
  }

  /** Does what is due. */
  private async look(): Promise<void> {
    const {results, stopper, log, seconds} = this.options;
    const {due} = this;
    const now = seconds();
    this.file = {...this.file, ...this.timesAt(now)};
    this.checkLimits();
    this.share();
    // A second signal ends the process at any moment, so everything is written as soon as the first one has come.
    if (stopper.isInterrupted && !this.hasSeenSignal) {
      this.hasSeenSignal = true;
      due.report = now;
      due.save = now;
    }
    if (this.isChanged && now >= due.causes) {
      this.isChanged = false;
      due.causes = now + CAUSES_EVERY_SECONDS;
      if (this.tellCauses()) due.report = 0;
    }
    if (now >= due.save) {
      due.save = now + SAVE_EVERY_SECONDS;
      this.save();
      this.beginReproductions();
    }
    if (now >= due.report) {
      due.report = now + REPORT_EVERY_SECONDS;
      await this.write(results.report(this.file));
    }
    if (now >= due.progress) {
      due.progress = (Math.floor(now / PROGRESS_EVERY_SECONDS) + 1) * PROGRESS_EVERY_SECONDS;
      log.progress(results.reportSoFar(this.file));
    }
  }

  /** In a night, they take the place of the last runs. */
  private beginReproductions(): void {
    const {out, results, stopper, local, threadCount, warn} = this.options;
    const {spec} = this.file;
    const {reproductions} = this;
    const seconds = stopper.secondsLeft;
    const isTime = (dueCount: number): boolean =>
      seconds < secondsForReproductions(this.limitSeconds, dueCount, isUnchanged(spec));
    if (this.reproducing || reproductions === undefined || !isTime(Number.POSITIVE_INFINITY)) return;
    const causes = () => results.reportSoFar(this.file).causes;
    if (!isTime(reproductions.due(causes()).length)) return;
    stopper.stopRuns('--time');
    this.reproducingSince = this.options.seconds();
    const builds = Object.values(buildsIn(spec.overrides) ?? {});
    const earlierBuilds = (local.earlier ?? []).map(({build}) => build);
    const limits = {seconds, signal: stopper.over, threadCount};
    const options = {...limits, out, reproductions, builds, earlierBuilds, secret: secretOf(spec), warn};
    this.reproducing = this.folder?.store.encrypted.then(() => reproduceCauses(causes, options));
  }

  /** True: there was news. */
  private tellCauses(): boolean {
    const {log, results} = this.options;
    const report = results.reportSoFar(this.file);
    const {replays} = report.trust;
    const hasReplayed = !this.isReplayed && !results.causes.isReplaying && replays !== undefined && replays.count > 0;
    if (hasReplayed) log.replays(replays);
    this.isReplayed ||= hasReplayed;
    // With a baseline, a cause is told when it is found, and again with its verdict.
    const keyOf = ({name, comparison, regression}: ReportedCause): string => {
      if (regression !== undefined) return `${name} regression`;
      return comparison === undefined || comparison.isUnfinished === true ? name : `${name} ${comparison.verdict}`;
    };
    const isNews = (cause: ReportedCause): boolean => cause.status !== 'resolved' && cause.isUnseen !== true;
    const news = report.causes.filter((cause) => isNews(cause) && !this.told.has(keyOf(cause)));
    for (const cause of news) {
      this.told.add(keyOf(cause));
      log.cause(cause, report);
    }
    return hasReplayed || news.length > 0;
  }

  private async write(report: CampaignReport): Promise<void> {
    const {out, results, warn} = this.options;
    this.folder?.store.attempt(() => results.causes.save());
    await writeReports(out, report, warn);
  }

  /** A state that cannot be written does not change the outcome. */
  private async record({causes}: CampaignReport): Promise<void> {
    try {
      await this.options.results.recordInTurn(this.file);
      await this.reproductions?.keep(causes, this.file);
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      this.options.warn(`warning: the state lacks this campaign: ${error.message}`);
    }
  }

  private save(): void {
    const {out, results} = this.options;
    this.folder?.store.attempt(() => writeManifest(out, {...this.file, ...results.counts}));
  }
}
