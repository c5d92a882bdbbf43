// commands/campaign/campaign.ts: many runs with everything that a long one needs: results are saved at once, in the order of the jobs, and the campaign can end early.
import {InputError} from '../../base/input-error.ts';
import type {VerdictKind} from '../../history/verdict.ts';
import type {ResultStore, SavedRun} from './output/result-store.ts';
import type {AcceptedFailures} from './results/accepted-failures.ts';
import type {Job, JobResult} from './runs/job.ts';
import {runJobs} from './runs/run-jobs.ts';
import type {Stopper} from './stopper.ts';
import {CampaignSummary} from './summary.ts';

export interface CampaignOptions {
  readonly scenarios: readonly string[];
  readonly jobs: Iterable<Job>;
  readonly threadCount: number;
  /** For jobs that depend on earlier results, see Pool.inOrder(). */
  readonly ahead?: number | undefined;
  readonly stopper: Stopper;
  /** Where results are saved; undefined: nowhere. */
  readonly store?: ResultStore | undefined;
  /** Failures that do not count; undefined: all count. */
  readonly accepted?: AcceptedFailures | undefined;
  readonly keepDigests?: boolean | undefined;
  /** The program of the threads, if not worker.ts. */
  readonly program?: URL | undefined;
  readonly onResult?: ((result: JobResult, saved: SavedRun | undefined) => void) | undefined;
}

export interface CampaignOutcome {
  readonly summary: CampaignSummary;
  /** That of the summary; but unknown in place of ok if a signal has ended the runs, or a scenario has none. */
  readonly verdict: VerdictKind;
  /** A signal has ended the runs. */
  readonly isInterrupted: boolean;
  readonly seconds: number;
  /** What ended the campaign before its last job; undefined if all jobs have a result. */
  readonly stoppedBy: string | undefined;
  /** Runs that were in progress at that time and have no result. */
  readonly abandonedCount: number;
  /** The input does not fit the plan of one of the seeds; the campaign ended there. */
  readonly invalid: InputError | undefined;
}

/** Runs all jobs, or as many as the stopper permits. */
export async function runCampaign(options: CampaignOptions): Promise<CampaignOutcome> {
  const {scenarios, threadCount, stopper, store, onResult} = options;
  const summary = new CampaignSummary(scenarios, {keepDigests: options.keepDigests ?? false});
  const startedMs = performance.now();
  const jobs = jobsFor(options);
  let [abandonedCount, isComplete] = [0, false];
  let invalid: InputError | undefined;
  try {
    const outcome = await runJobs({
      jobs,
      threadCount,
      stop: () => stopper.reason !== undefined,
      isEnough: () => stopper.hasEnoughFailures,
      ahead: options.ahead,
      abandon: stopper.abandon,
      program: options.program,
      onResult: (result) => {
        const isAccepted = options.accepted?.has(result) ?? false;
        const saved = store?.save(result, {isAccepted});
        summary.add(result, {saved, isAccepted});
        if (!isAccepted) stopper.count(result.verdict);
        onResult?.(result, saved);
      },
    });
    ({abandonedCount, isComplete} = outcome);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    invalid = error;
  }
  if (!isComplete) store?.dropUnsaved();
  const seconds = (performance.now() - startedMs) / 1000;
  const isInterrupted = !isComplete && stopper.isCutShort;
  const isPartial = isInterrupted || summary.scenarios.some(({runCount}) => runCount === 0);
  const verdict = summary.verdict === 'ok' && isPartial ? 'unknown' : summary.verdict;
  const stoppedBy = isComplete ? undefined : stopper.reason;
  return {summary, verdict, isInterrupted, seconds, stoppedBy, abandonedCount, invalid};
}

/** The jobs, with what the commands on their pages and the accept file need. */
function* jobsFor({jobs, store, accepted}: CampaignOptions): Generator<Job> {
  const commands = store && {commands: {program: store.program, out: store.out}};
  for (const job of jobs) yield {...job, ...commands, acceptedFixes: accepted?.fixes};
}
