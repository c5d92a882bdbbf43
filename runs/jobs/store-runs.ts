// runs/jobs/store-runs.ts: makes the runs of `etcdsim run`, and stores each result at once. It needs no
// queue: nothing is continued or shared, and results come in the order of the jobs with any number of threads.
import {InputError} from '../../base/input-error.ts';
import type {Manifest} from '../output/manifest.ts';
import type {ResultLine} from '../output/result-line.ts';
import type {ResultStore} from '../output/result-store.ts';
import type {AcceptedFailures} from '../results/accepted-failures.ts';
import type {RunDetails} from '../results/tally.ts';
import type {Stopper} from '../stopper.ts';
import type {Job} from './job.ts';
import {type JobsOptions, runJobs} from './run-jobs.ts';

export interface StoreRunsOptions extends Pick<JobsOptions, 'jobs' | 'threadCount' | 'program'> {
  readonly stopper: Stopper;
  readonly store: ResultStore;
  /** Failures that do not count; undefined: all count. */
  readonly accepted?: AcceptedFailures | undefined;
  readonly onResult: (line: ResultLine, details: RunDetails) => void;
}

/** How the runs have ended. */
export interface RunsEnd extends Pick<Manifest, 'startedAt' | 'seconds' | 'ended'> {
  /** The signal or option that ended them before the last job; undefined if all jobs have a result. */
  readonly stoppedBy: string | undefined;
  /** Runs that were in progress at that time and have no result. */
  readonly abandonedCount: number;
  /** The input does not fit the plan of one of the seeds, so the runs ended there. */
  readonly invalid: InputError | undefined;
}

/** Runs all jobs, or as many as the stopper permits. */
export async function storeRuns(options: StoreRunsOptions): Promise<RunsEnd> {
  const {stopper, store, accepted, onResult} = options;
  const startedAt = new Date().toISOString();
  const startedMs = performance.now();
  let invalid: InputError | undefined;
  const {abandonedCount, isComplete} = await runJobs({
    ...options,
    jobs: preparedJobs(options),
    stop: () => stopper.reason !== undefined,
    isEnough: () => stopper.hasEnoughFailures,
    abandon: stopper.abandon,
    onResult: (result) => {
      const isAccepted = accepted?.has(result) ?? false;
      const {line, saved} = store.save(result, {isAccepted});
      if (!isAccepted) stopper.count(result.verdict);
      onResult(line, {result, saved});
    },
  }).catch((error: unknown) => {
    if (!(error instanceof InputError)) throw error;
    invalid = error;
    return {abandonedCount: 0, isComplete: false};
  });
  const end = {startedAt, seconds: (performance.now() - startedMs) / 1000, abandonedCount, invalid};
  if (isComplete) return {...end, ended: 'seeds', stoppedBy: undefined};
  store.dropUnsaved();
  const limit = stopper.hasEnoughFailures ? 'causes' : 'time';
  return {
    ...end,
    ended: stopper.isCutShort || invalid !== undefined ? 'interrupted' : limit,
    stoppedBy: stopper.reason,
  };
}

/** Adds what the commands on the pages of the runs need, and the known bugs of the accept file. */
function* preparedJobs({jobs, store, accepted}: StoreRunsOptions): Generator<Job> {
  const commands = {program: store.program, out: store.out};
  for (const job of jobs) yield {...job, commands, acceptedFixes: accepted?.fixes};
}
