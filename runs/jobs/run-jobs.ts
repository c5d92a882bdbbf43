// runs/jobs/run-jobs.ts: the one loop that runs jobs in the threads of a pool: as blocks come from a
// queue, or with results in the order of the jobs. Guarantee: every job has exactly one result, also if its thread
// crashes, runs out of memory, or loops in one event. The other jobs continue. The main thread runs no job, so it can
// react to signals at any time.

import type {PoolOptions} from '../../base/host/pool.ts';
import {AHEAD_PER_THREAD, NoAnswer, Pool} from '../../base/host/pool.ts';
import {InputError} from '../../base/input-error.ts';
import {engineOf} from '../../history/engine.ts';
import {WORKER} from '../worker-program.ts';
import type {Job} from './job.ts';
import type {JobResult} from './job-result.ts';
import {failedResult} from './job-result.ts';

export interface BlocksOptions
  extends Pick<PoolOptions<Job>, 'threadCount' | 'heapMbMax' | 'eventSecondsMax' | 'stop'> {
  /** Ends the threads immediately; running jobs have no result then. */
  readonly abandon?: AbortSignal | undefined;
  /** Checked before each block: the threads that other work needs now. */
  readonly lentCount?: (() => number) | undefined;
  /** The program of the threads, if not worker.ts. */
  readonly program?: URL | undefined;
  /** Threads that stay for later work, which then need not load and compile the code again. Its owner closes it. */
  readonly pool?: Pool<Job, JobResult> | undefined;
}

export function jobPool(options: BlocksOptions): Pool<Job, JobResult> {
  const {program = WORKER} = options;
  return new Pool({...options, program, needsProcess: (job) => engineOf(job).clock === 'real'});
}

/** Jobs for one thread. */
interface JobBlock {
  readonly jobs: readonly Job[];
  /** Gets the results of the first jobs; of all, unless the work was stopped. */
  readonly finish: (results: readonly JobResult[]) => void | Promise<void>;
  /** Takes the error of a job that does not fit the input. Without it, that ends all work. */
  readonly refuse?: (error: InputError) => void;
}

/** A thread without work tries again after this time, or when another one has finished a block. */
const ASK_AGAIN_MS = 250;

/**
 * Runs blocks until there are none or the work is stopped. Returns the number of jobs that were started but abandoned.
 */
export async function runBlocks(
  take: () => Promise<JobBlock | 'later' | 'never'>,
  options: BlocksOptions,
): Promise<number> {
  const {threadCount, abandon, pool = jobPool(options)} = options;
  const close = (): void => void pool.close();
  if (abandon?.aborted === true) close();
  abandon?.addEventListener('abort', close, {once: true});
  const errors: unknown[] = [];
  const waiting = new Set<() => void>();
  let abandonedCount = 0;
  let busyCount = 0;

  const resultOf = (job: Job): Promise<JobResult | undefined> =>
    pool.run(job).catch((error: unknown) => {
      if (!(error instanceof NoAnswer)) throw error;
      if (error.why === 'crashed') return failedResult(job, error.cause, error.seconds);
      if (error.why === 'abandoned') abandonedCount++;
      return undefined;
    });
  const runBlock = async ({jobs, finish, refuse}: JobBlock): Promise<void> => {
    const results: JobResult[] = [];
    try {
      for (const job of jobs) {
        const result = await resultOf(job);
        if (result === undefined) break;
        results.push(result);
      }
    } catch (error) {
      if (refuse === undefined || !(error instanceof InputError)) throw error;
      refuse(error);
    } finally {
      await finish(results);
    }
  };
  const pause = (): Promise<void> =>
    new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        waiting.delete(wake);
        resolve();
      };
      const timer = setTimeout(wake, ASK_AGAIN_MS);
      waiting.add(wake);
    });
  const wakeAll = (): void => {
    for (const wake of [...waiting]) wake();
  };
  const lane = async (): Promise<void> => {
    while (!pool.isStopped) {
      const isLent = busyCount + (options.lentCount?.() ?? 0) >= threadCount;
      busyCount++;
      const block = isLent ? 'later' : await take();
      if (typeof block !== 'string') await runBlock(block);
      busyCount--;
      if (block === 'never') return;
      if (block === 'later') await pause();
      else wakeAll();
    }
  };
  const fail = (error: unknown): void => {
    errors.push(error);
    close();
  };
  await Promise.all(Array.from({length: threadCount}, () => lane().catch(fail).finally(wakeAll)));
  abandon?.removeEventListener('abort', close);
  if (options.pool === undefined) await pool.close();
  if (errors.length > 0) throw errors[0];
  return abandonedCount;
}

export interface JobsOptions extends BlocksOptions {
  readonly jobs: Iterable<Job>;
  readonly onResult: (result: JobResult) => void;
  /** Checked after each result; true: it was the last one. What other threads have done after it is dropped. */
  readonly isEnough?: () => boolean;
  /** See Pool.inOrder(). */
  readonly ahead?: number | undefined;
}

export interface JobsOutcome {
  /** Jobs that were started but abandoned. */
  readonly abandonedCount: number;
  /** Every job has a result. */
  readonly isComplete: boolean;
}

/**
 * Reports the results in the order of the jobs, whatever the number of threads is. Resolves when all jobs have a result
 * or the work was stopped. Rejects with an InputError if the input does not fit a seed.
 */
export async function runJobs(options: JobsOptions): Promise<JobsOutcome> {
  const {threadCount, ahead = threadCount === 1 ? 1 : threadCount * AHEAD_PER_THREAD} = options;
  const jobs = options.jobs[Symbol.iterator]();
  /** `end`: null if the job was stopped. */
  const open: {readonly job: Job; isTaken?: boolean; end?: JobResult | InputError | null}[] = [];
  const ending = new AbortController();
  const end = (): void => ending.abort();
  if (options.abandon?.aborted === true) end();
  options.abandon?.addEventListener('abort', end, {once: true});
  let hasMore = true;
  let hasGap = false;
  let isEnough = false;
  // A job is chosen exactly when the result `ahead` places before it has been reported.
  const fill = (): void => {
    while (hasMore && open.length < ahead && !ending.signal.aborted && options.stop?.() !== true) {
      const next = jobs.next();
      if (next.done === true) hasMore = false;
      else open.push({job: next.value});
    }
  };
  const report = (): void => {
    for (let first = open[0]?.end; first !== undefined && !isEnough; first = open[0]?.end) {
      if (first instanceof InputError) throw first;
      open.shift();
      if (first === null) hasGap = true;
      else options.onResult(first);
      isEnough = options.isEnough?.() === true;
      if (isEnough) end();
      fill();
    }
  };
  fill();
  try {
    const abandonedCount = await runBlocks(
      async () => {
        const entry = open.find(({isTaken}) => isTaken !== true);
        if (entry === undefined) return hasMore && !ending.signal.aborted ? 'later' : 'never';
        entry.isTaken = true;
        return {
          jobs: [entry.job],
          refuse: (error) => {
            entry.end = error;
          },
          finish: ([result = null]) => {
            entry.end ??= result;
            report();
          },
        };
      },
      // With one job at a time, none is running when there are enough results, so threads that must stay can.
      options.pool !== undefined && ahead === 1 ? options : {...options, abandon: ending.signal},
    );
    const isComplete = !hasGap && open.length === 0 && jobs.next().done === true;
    return {abandonedCount: isEnough ? 0 : abandonedCount, isComplete};
  } finally {
    options.abandon?.removeEventListener('abort', end);
  }
}
