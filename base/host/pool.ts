// base/host/pool.ts: the threads of every command that makes many runs. Their program calls serve() of pool-worker.ts.
// Guarantee: every input is answered or rejected, also if its thread crashes, runs out of memory, or loops in one event. The others continue.
import {availableParallelism} from 'node:os';
import {InputError} from '../input-error.ts';
import {printable} from '../printable.ts';
import {hasRoomForThreads} from './address-space.ts';
import {memoryMb} from './memory.ts';
import type {WorkerAnswer} from './pool-worker.ts';
import {RunningWorker, type WorkerKind} from './running-worker.ts';

export interface PoolOptions<Input> {
  /** See workerNamed(). */
  readonly program: URL;
  /** At most; threads start when they are needed. */
  readonly threadCount: number;
  /** Do inputs like this one start real members? */
  readonly needsProcess?: (input: Input) => boolean;
  /** Checked before each input; true: no more are started. */
  readonly stop?: () => boolean;
  /** Memory for each thread, if not an equal part of what the machine has. */
  readonly heapMbMax?: number;
  /** Seconds after which one event of a simulation is treated as endless, if not the default. */
  readonly eventSecondsMax?: number;
}

/** The program `name`.ts in the folder of a module. tools/build.ts makes a file of each source whose name ends with `worker.ts`. */
export const workerNamed = (name: string, moduleUrl: string): URL =>
  new URL(`./${name}.${moduleUrl.endsWith('.ts') ? 'ts' : 'js'}`, moduleUrl);

/** An input has no output. If its thread crashed, `cause` is the reason. */
export class NoAnswer extends Error {
  readonly why: 'crashed' | 'abandoned' | 'not-started';
  /** How long its thread was busy with it. */
  readonly seconds: number;

  constructor(why: NoAnswer['why'], seconds = 0, cause?: unknown) {
    super(cause instanceof Error ? cause.message : String(cause ?? why), {cause});
    this.why = why;
    this.seconds = seconds;
    // A report needs the place in the thread.
    if (cause instanceof Error) Object.assign(this, {name: cause.name, stack: cause.stack});
  }
}

interface Request<Input, Output> {
  readonly input: Input;
  readonly abandon: AbortSignal | undefined;
  readonly resolve: (output: Output) => void;
  readonly reject: (error: unknown) => void;
}

/** The other threads have work during one long run. Their outputs wait in memory until it ends. */
export const AHEAD_PER_THREAD = 8;

/** The program of each pool that has had an input, and is not closed. */
const inUse = new Map<object, URL>();

/** Call close() at the end. */
export class Pool<Input, Output> {
  private readonly options: PoolOptions<Input>;
  private readonly waiting: Request<Input, Output>[] = [];
  /** Each ends its input without an output. */
  private readonly busy = new Map<RunningWorker, (why: NoAnswer['why'], cause?: unknown) => void>();
  private readonly ending: Promise<unknown>[] = [];
  private closing: Promise<unknown> | undefined;
  private hasRoomForThreads: boolean | undefined;

  constructor(options: PoolOptions<Input>) {
    this.options = options;
  }

  /** Would another input start at once? */
  get hasRoom(): boolean {
    return !this.isStopped && this.busy.size + this.waiting.length < this.options.threadCount;
  }

  /** Inputs start in the order of these calls. Rejects with the InputError of the thread, or with NoAnswer. `abandon` ends the thread that is busy with it. */
  run(input: Input, abandon?: AbortSignal): Promise<Output> {
    return new Promise((resolve, reject) => {
      this.waiting.push({input, abandon, resolve, reject});
      this.startWaiting();
    });
  }

  /**
   * The outputs in the order of the inputs. An input is taken exactly when the output `ahead` places before it has been used. So with a fixed number,
   * inputs can depend on earlier outputs, and still not on the number of threads. `instead`: replaces an error; without it, the error is thrown in its place.
   */
  async *inOrder<Instead = never>(
    inputs: Iterable<Input>,
    ahead = this.options.threadCount === 1 ? 1 : this.options.threadCount * AHEAD_PER_THREAD,
    instead?: (input: Input, error: unknown) => Instead,
  ): AsyncGenerator<{readonly input: Input; readonly output: Output | Instead}, void, void> {
    const rest = inputs[Symbol.iterator]();
    const open: {readonly input: Input; readonly output: Promise<Output>}[] = [];
    for (;;) {
      while (open.length < ahead && !this.isStopped) {
        const next = rest.next();
        if (next.done === true) break;
        const output = this.run(next.value);
        output.catch(() => {}); // reported in its place
        open.push({input: next.value, output});
      }
      const first = open.shift();
      if (first === undefined) return;
      const {input} = first;
      yield {input, output: await first.output.catch(instead && ((error) => instead(input, error)))};
    }
  }

  /** Ends the threads immediately. Idle ones stay as long as another pool uses their program. */
  async close(): Promise<void> {
    if (this.closing === undefined) {
      const {program} = this.options;
      inUse.delete(this);
      const isNeeded = inUse.values().some(({href}) => href === program.href);
      const idle = isNeeded ? [] : RunningWorker.idleWith(program);
      this.closing = Promise.all([...idle, ...this.busy.keys()].map((worker) => worker.end()));
      for (const fail of [...this.busy.values()]) fail('abandoned');
      this.startWaiting();
    }
    await Promise.all([this.closing, ...this.ending]);
  }

  get isStopped(): boolean {
    return this.closing !== undefined || this.options.stop?.() === true;
  }

  private startWaiting(): void {
    if (this.isStopped) for (const {reject} of this.waiting.splice(0)) reject(new NoAnswer('not-started'));
    while (this.busy.size < this.options.threadCount) {
      const request = this.waiting.shift();
      if (request === undefined) return;
      try {
        this.start(request);
      } catch (error) {
        request.reject(error);
      }
    }
  }

  private start({input, abandon, resolve, reject}: Request<Input, Output>): void {
    inUse.set(this, this.options.program);
    const worker = RunningWorker.ofKind(this.kindFor(input));
    const startedMs = performance.now();
    const release = (): void => {
      abandon?.removeEventListener('abort', end);
      this.busy.delete(worker);
      this.startWaiting();
    };
    const fail = (why: NoAnswer['why'], cause?: unknown): void => {
      reject(new NoAnswer(why, (performance.now() - startedMs) / 1000, cause));
      release();
    };
    const end = (): void => {
      this.ending.push(worker.end());
      fail('abandoned');
    };
    const answered = (message: unknown): void => {
      const answer = message as WorkerAnswer<Output>;
      if (answer.kind === 'result') resolve(answer.result);
      else reject(new InputError(answer.message));
      release();
    };
    abandon?.addEventListener('abort', end);
    this.busy.set(worker, fail);
    worker.post(input, {answered, crashed: (error) => fail('crashed', error)});
  }

  private kindFor(input: Input): WorkerKind {
    const {program, threadCount, eventSecondsMax, needsProcess} = this.options;
    const {heapMbMax = heapMbPerThread(threadCount)} = this.options;
    // Each process has the limit on addresses for itself.
    this.hasRoomForThreads ??= hasRoomForThreads(threadCount);
    const isProcess = needsProcess?.(input) === true || !this.hasRoomForThreads;
    return {program, isProcess, heapMbMax, eventSecondsMax};
  }
}

/** An equal part of the memory, so that one run that needs too much is an error of that run and does not end the whole campaign. */
function heapMbPerThread(threadCount: number): number {
  return Math.min(HEAP_MB_MAX, Math.max(HEAP_MB_MIN, Math.floor(memoryMb() / threadCount)));
}

/** One thread for each core, if each of them gets enough memory for a long run. */
export const threadsOfMachine = (): number =>
  Math.max(1, Math.min(coreCount(), Math.floor(memoryMb() / HEAP_MB_WANTED)));

/** ETCDSIM_CORES is for machines that are shared, as by the workers of a test runner. Throws InputError. */
export function coreCount(): number {
  const text = process.env['ETCDSIM_CORES'] ?? '';
  if (text === '') return availableParallelism();
  if (!/^[1-9]\d*$/.test(text))
    throw new InputError(`ETCDSIM_CORES=${printable(text)}: write a whole number from 1 on, or remove the variable`);
  return Number(text);
}

const HEAP_MB_MIN = 256;
const HEAP_MB_WANTED = 1024;
const HEAP_MB_MAX = 4096;
