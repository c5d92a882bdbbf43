// campaign/pool.ts: runs jobs in worker threads and returns the results as they arrive. The first place with promises.
// Guarantee: every job has exactly one result, also if its thread crashes, runs out of memory, or loops in one event. The other jobs continue.
// The main thread runs no job, so it can react to signals at any time.
import {fork} from 'node:child_process';
import {totalmem} from 'node:os';
import {Worker} from 'node:worker_threads';
import {InputError} from '../base/input-error.ts';
import {binariesIn} from '../scenarios/overrides.ts';
import {watchEvents} from './endless-event.ts';
import type {Job, JobResult} from './job.ts';
import {failedResult} from './job.ts';
import type {WorkerAnswer} from './worker.ts';

export interface PoolOptions {
  readonly jobs: Iterable<Job>;
  readonly threadCount: number;
  readonly onResult: (result: JobResult) => void;
  /** Checked before each job; true: no more jobs are started. */
  readonly stop?: () => boolean;
  /** Ends the threads immediately; running jobs have no result then. */
  readonly abandon?: AbortSignal;
  /** The program of the threads, if not worker.ts. */
  readonly program?: URL | undefined;
  /** Memory for each thread, if not an equal part of what the machine has. */
  readonly heapMbMax?: number;
  /** Seconds after which one event of a simulation is treated as endless, if not the default. */
  readonly eventSecondsMax?: number;
}

/** Jobs that were started but abandoned. */
export interface PoolOutcome {
  readonly abandonedCount: number;
}

/** `abandoned`: the abandon signal came before the result. */
type Reply = WorkerAnswer | {readonly kind: 'abandoned'};

const PROGRAM = new URL(import.meta.url.endsWith('.ts') ? './worker.ts' : './worker.js', import.meta.url);

/** Resolves when all jobs have a result or the pool was stopped. Rejects with an InputError if the input does not fit a seed. */
export async function runPool(options: PoolOptions): Promise<PoolOutcome> {
  const queue = options.jobs[Symbol.iterator]();
  const failures: unknown[] = [];
  let abandonedCount = 0;
  const runThread = async (): Promise<void> => {
    const thread = new Thread(options);
    try {
      while (failures.length === 0 && options.stop?.() !== true && options.abandon?.aborted !== true) {
        const next = queue.next();
        if (next.done === true) break;
        const reply = await thread.run(next.value);
        if (reply.kind === 'result') options.onResult(reply.result);
        else if (reply.kind === 'invalid') throw new InputError(reply.message);
        else abandonedCount++;
      }
    } catch (error) {
      failures.push(error);
    } finally {
      await thread.end();
    }
  };
  // After a failure, the other threads finish their jobs, so that these results are not lost.
  await Promise.all(Array.from({length: options.threadCount}, runThread));
  if (failures.length > 0) throw failures[0];
  return {abandonedCount};
}

/** A worker thread or process that is started when it is needed, and again after a crash. */
class Thread {
  private worker: RunningWorker | undefined;
  private settle: (reply: Reply) => void = () => {};
  private fail: (error: unknown) => void = () => {};
  private readonly options: PoolOptions;

  constructor(options: PoolOptions) {
    this.options = options;
  }

  /** Runs the job; resolves in every case. */
  async run(job: Job): Promise<Reply> {
    const {abandon} = this.options;
    const startedMs = performance.now();
    const onAbandon = () => this.settle({kind: 'abandoned'});
    abandon?.addEventListener('abort', onAbandon, {once: true});
    try {
      return await new Promise<Reply>((resolve) => {
        this.settle = resolve;
        this.fail = (error) => {
          const seconds = (performance.now() - startedMs) / 1000;
          resolve({kind: 'result', result: failedResult(job, error, seconds)});
        };
        this.worker ??= this.start(job);
        this.worker.post(job);
      });
    } finally {
      abandon?.removeEventListener('abort', onAbandon);
    }
  }

  async end(): Promise<void> {
    const {worker} = this;
    this.worker = undefined;
    await worker?.end();
  }

  private start({overrides}: Job): RunningWorker {
    const {program = PROGRAM, heapMbMax = heapMbPerThread(this.options.threadCount), eventSecondsMax} = this.options;
    const start = binariesIn(overrides) === undefined ? startThread : startProcess;
    const worker = start(
      program,
      {heapMbMax, eventSecondsMax},
      (answer) => this.settle(answer),
      (error) => crash(error),
    );
    const crash = (error: unknown) => {
      if (this.worker !== worker) return;
      this.worker = undefined;
      this.fail(error);
    };
    return worker;
  }
}

/** What runs worker.ts. */
interface RunningWorker {
  readonly post: (job: Job) => void;
  readonly end: () => Promise<unknown>;
}
type StartWorker = (
  program: URL,
  limits: {readonly heapMbMax: number; readonly eventSecondsMax: number | undefined},
  answered: (answer: WorkerAnswer) => void,
  crashed: (error: unknown) => void,
) => RunningWorker;

const startThread: StartWorker = (program, {heapMbMax, eventSecondsMax}, answered, crashed) => {
  const events = watchEvents((error) => {
    crashed(error);
    void thread.terminate();
  }, eventSecondsMax);
  const thread = new Worker(program, {workerData: events.shared, resourceLimits: {maxOldGenerationSizeMb: heapMbMax}});
  thread.on('exit', events.stop);
  thread.on('message', answered);
  thread.on('error', crashed);
  thread.on('exit', (code) => crashed(new Error(`the worker thread exited unexpectedly with code ${code}`)));
  return {post: (job) => thread.postMessage(job), end: () => thread.terminate()};
};

/**
 * For jobs with real clusters. A thread that had HTTP/2 connections sometimes never ends, and then the program cannot exit either: Node 26 spins
 * in Environment::CleanupHandles.
 */
const startProcess: StartWorker = (program, {heapMbMax}, answered, crashed) => {
  const execArgv = [...process.execArgv, `--max-old-space-size=${heapMbMax}`];
  // In a process group of its own: Ctrl-C reaches only this process, which decides what it means.
  const child = fork(program, {execArgv, serialization: 'advanced', detached: true});
  const ended = new Promise((resolve) => child.on('exit', resolve));
  child.on('message', (answer) => answered(answer as WorkerAnswer));
  child.on('error', crashed);
  child.on('exit', (code, signal) =>
    crashed(new Error(`the worker process exited unexpectedly with ${signal ?? code}`)),
  );
  const end = () => {
    child.kill('SIGKILL');
    return ended;
  };
  return {post: (job) => void child.send(job), end};
};

/** An equal part of the memory, so that one run that needs too much is an error of that run and does not end the whole campaign. */
function heapMbPerThread(threadCount: number): number {
  // Inside a container, constrainedMemory() is its limit; without a limit it is 0 or larger than the memory.
  const limit = process.constrainedMemory();
  const bytes = limit > 0 ? Math.min(limit, totalmem()) : totalmem();
  return Math.min(HEAP_MB_MAX, Math.max(HEAP_MB_MIN, Math.floor((bytes * 0.8) / threadCount / 2 ** 20)));
}

const HEAP_MB_MIN = 256;
const HEAP_MB_MAX = 4096;
