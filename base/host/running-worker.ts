// base/host/running-worker.ts: a thread or a process of pool.ts. One that is idle serves the next pool that wants its kind,
// because each further one needs its own memory, and must compile the same code again.
import {fork} from 'node:child_process';
import {Worker} from 'node:worker_threads';
import {watchEvents} from './endless-event.ts';

export interface WorkerKind {
  readonly program: URL;
  readonly isProcess: boolean;
  readonly heapMbMax: number;
  readonly eventSecondsMax: number | undefined;
}

/** Who waits for the present input. */
interface Listener {
  readonly answered: (answer: unknown) => void;
  readonly crashed: (error: unknown) => void;
}

const idle = new Set<RunningWorker>();

export class RunningWorker {
  readonly kind: WorkerKind;
  private readonly started: Started;
  private listener: Listener | undefined;

  /** The one that has worked last, or a new one. */
  static ofKind(kind: WorkerKind): RunningWorker {
    const worker = [...idle].findLast((one) => JSON.stringify(one.kind) === JSON.stringify(kind));
    return worker ?? new RunningWorker(kind);
  }

  static idleWith(program: URL): RunningWorker[] {
    return [...idle].filter(({kind}) => kind.program.href === program.href);
  }

  private constructor(kind: WorkerKind) {
    this.kind = kind;
    const answered = (answer: unknown): void => {
      if (this.listener !== undefined) idle.add(this);
      this.takeListener()?.answered(answer);
    };
    const crashed = (error: unknown): void => {
      idle.delete(this);
      this.takeListener()?.crashed(error);
    };
    this.started = (kind.isProcess ? startProcess : startThread)(kind, answered, crashed);
  }

  post(input: unknown, listener: Listener): void {
    idle.delete(this);
    this.listener = listener;
    this.started.post(input);
  }

  /** Its listener hears nothing more. */
  end(): Promise<unknown> {
    idle.delete(this);
    this.listener = undefined;
    return this.started.end();
  }

  private takeListener(): Listener | undefined {
    const {listener} = this;
    this.listener = undefined;
    return listener;
  }
}

/** The file that Node starts for the program of a thread, whose URL must be its first argument. */
export const starterOf = (program: URL): URL =>
  program.pathname.endsWith('.ts') ? new URL('../../bin/checkout.js', import.meta.url) : program;

interface Started {
  readonly post: (input: unknown) => void;
  readonly end: () => Promise<unknown>;
}
type StartWorker = (
  kind: WorkerKind,
  answered: (answer: unknown) => void,
  crashed: (error: unknown) => void,
) => Started;

const startThread: StartWorker = ({program, heapMbMax, eventSecondsMax}, answered, crashed) => {
  const events = watchEvents((error) => {
    crashed(error);
    void thread.terminate();
  }, eventSecondsMax);
  const thread = new Worker(starterOf(program), {
    argv: [program.href],
    workerData: events.shared,
    resourceLimits: {maxOldGenerationSizeMb: heapMbMax},
  });
  thread.on('exit', events.stop);
  thread.on('message', answered);
  thread.on('error', crashed);
  thread.on('exit', (code) => crashed(new Error(`the worker thread exited unexpectedly with code ${code}`)));
  return {post: (input) => thread.postMessage(input), end: () => thread.terminate()};
};

/**
 * For jobs with real clusters. A thread that had HTTP/2 connections sometimes never ends, and then the program cannot exit either: Node 26 spins
 * in Environment::CleanupHandles.
 */
const startProcess: StartWorker = ({program, heapMbMax}, answered, crashed) => {
  const execArgv = [...process.execArgv, `--max-old-space-size=${heapMbMax}`];
  // In a process group of its own: Ctrl-C reaches only this process, which decides what it means.
  const child = fork(program, {execArgv, serialization: 'advanced', detached: true});
  const ended = new Promise((resolve) => child.on('exit', resolve));
  child.on('message', answered);
  child.on('error', crashed);
  child.on('exit', (code, signal) =>
    crashed(new Error(`the worker process exited unexpectedly with ${signal ?? code}`)),
  );
  const end = () => {
    child.kill('SIGKILL');
    return ended;
  };
  return {post: (input) => void child.send(input as object), end};
};
