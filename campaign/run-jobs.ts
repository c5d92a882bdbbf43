// campaign/run-jobs.ts: runs jobs in the threads of a pool, and reports the results in the order of the jobs, whatever the number of threads is.
// Guarantee: every job has exactly one result, also if its thread crashes, runs out of memory, or loops in one event. The other jobs continue.
// The main thread runs no job, so it can react to signals at any time.
import {binariesIn} from '../history/overrides.ts';
import type {Job, JobResult} from './job.ts';
import {failedResult} from './job.ts';
import type {PoolOptions} from './pool.ts';
import {NoAnswer, Pool, workerNamed} from './pool.ts';

export interface JobsOptions extends Pick<PoolOptions<Job>, 'threadCount' | 'heapMbMax' | 'eventSecondsMax' | 'stop'> {
  readonly jobs: Iterable<Job>;
  readonly onResult: (result: JobResult) => void;
  /** Checked after each result; true: it was the last one. What other threads have done after it is dropped. */
  readonly isEnough?: () => boolean;
  /** Ends the threads immediately; running jobs have no result then. */
  readonly abandon?: AbortSignal;
  /** See Pool.inOrder(). */
  readonly ahead?: number | undefined;
  /** The program of the threads, if not worker.ts. */
  readonly program?: URL | undefined;
}

export interface JobsOutcome {
  /** Jobs that were started but abandoned. */
  readonly abandonedCount: number;
  /** Every job has a result. */
  readonly isComplete: boolean;
}

/** Resolves when all jobs have a result or the pool was stopped. Rejects with an InputError if the input does not fit a seed. */
export async function runJobs(options: JobsOptions): Promise<JobsOutcome> {
  const {abandon, ahead, program = workerNamed('worker', import.meta.url)} = options;
  const pool = new Pool<Job, JobResult>({
    ...options,
    program,
    needsProcess: ({overrides}) => binariesIn(overrides) !== undefined,
  });
  const close = (): void => void pool.close();
  if (abandon?.aborted === true) close();
  abandon?.addEventListener('abort', close, {once: true});
  const jobs = options.jobs[Symbol.iterator]();
  let [abandonedCount, openCount] = [0, 0];
  function* taken(): Generator<Job> {
    for (let next = jobs.next(); next.done !== true; next = jobs.next()) {
      openCount++;
      yield next.value;
    }
  }
  const results = pool.inOrder(taken(), ahead, (job, error): JobResult | undefined => {
    if (!(error instanceof NoAnswer)) throw error;
    if (error.why === 'crashed') return failedResult(job, error.cause, error.seconds);
    if (error.why === 'abandoned') abandonedCount++;
    return undefined;
  });
  try {
    for await (const {output} of results) {
      if (output === undefined) continue;
      openCount--;
      options.onResult(output);
      if (options.isEnough?.() === true) break;
    }
  } finally {
    abandon?.removeEventListener('abort', close);
    await pool.close();
  }
  return {abandonedCount, isComplete: openCount === 0 && jobs.next().done === true};
}
