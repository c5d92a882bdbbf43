// sim/process.ts: one incarnation of a program on a machine, and the runner of its fibers. A wake-up reaches its fiber
// after a delay drawn from the `schedule` stream: some microseconds, rarely milliseconds (a starved goroutine, a
// garbage-collection pause). A paused process (SIGSTOP) keeps its wake-ups until it continues. After its end a process
// runs nothing, not even `finally` blocks, because a killed process does not run them either.

import {assert, must} from '../base/assert.ts';
import {DEFAULTS} from '../base/defaults.ts';
import type {Env} from '../base/env/env.ts';
import type {Fiber, FiberEnd, FiberHandle, Task, Wait, Waitable} from '../base/env/fiber.ts';
import {Promised} from '../base/env/sync.ts';
import {hostLackIn} from '../base/host/host-lack.ts';
import {type Random, scaled} from '../base/random.ts';
import type {MachineClock} from './clock.ts';
import type {Kernel, KernelEvent} from './kernel.ts';

/** How fast wake-ups reach their fibers. */
export interface SchedulingOptions {
  /** Usual delay: drawn between 1 and this many microseconds. */
  readonly delayUsMax: number;
  /** One wake-up in N is starved; 0: none. */
  readonly starvedOneIn: number;
  /** A starved one waits up to this many microseconds. */
  readonly starvedUsMax: number;
}

export const SCHEDULING_DEFAULTS: SchedulingOptions = {
  delayUsMax: DEFAULTS.world.schedulingDelayUsMax,
  starvedOneIn: DEFAULTS.world.starvedOneIn,
  starvedUsMax: DEFAULTS.world.starvedUsMax,
};

/** Why a process ended. */
export type ProcessEnd =
  | {readonly how: 'kill' | 'power-off' | 'stop'; readonly message?: string | undefined}
  | {readonly how: 'panic'; readonly message: string; readonly error: unknown};

/** What a process needs from the machine it runs on. */
export interface ProcessHost {
  readonly kernel: Kernel;
  readonly clock: MachineClock;
  readonly scheduling: SchedulingOptions;
  /** For the delays of wake-ups. */
  readonly schedule: Random;
}

const PARKED = 0;
const READY = 1;
const RUNNING = 2;
const ENDED = 3;
const RUN = -1;

/** The time for which a timer of a fiber was armed, and its next timer. */
interface Timer {
  readonly virtualUs: number;
  later: Timer | undefined;
}

/**
 * An active fiber. Fires with RUN when its wake-up arrives, or with the time for which a timer was armed. A timer that
 * is due early enough serves every later one: it wakes the fiber, which checks its condition and arms the timer again.
 * So a fiber that waits a thousand times with a long deadline keeps one timer in the heap, not a thousand.
 */
class FiberTask<T> implements Task, KernelEvent {
  readonly traceId: number;
  readonly name: string;
  readonly end = new Promised<FiberEnd<T>>();
  private readonly process: Process;
  /** Undefined once it has ended: a timer that is still in the heap must not keep the fiber's objects in memory. */
  private fiber: Fiber<T> | undefined;
  private state = PARKED;
  /** The earliest of the timers that wait in the heap; seldom are there more than two. */
  private armed: Timer | undefined;

  constructor(process: Process, name: string, fiber: Fiber<T>) {
    this.process = process;
    this.traceId = process.host.kernel.nextTraceId();
    this.name = name;
    this.fiber = fiber;
  }

  wake(isEvent = false): void {
    const {process} = this;
    if (this.state !== PARKED || !process.isAlive) return;
    this.state = READY;
    // The time of an event was drawn already. A second delay would double the number of events, and add nothing.
    const isDrawn = isEvent && !process.isPaused;
    const delayUs = isDrawn ? process.drawStarvedUs() : process.drawDelayUs();
    const {kernel} = process.host;
    if (isDrawn && delayUs === 0) this.run();
    else kernel.at(kernel.nowUs + delayUs, this, RUN);
  }

  wakeAt(monotonicUs: number): void {
    this.wakeAtVirtual(this.process.host.clock.virtualTimeOf(monotonicUs));
  }

  /** As wakeAt(), by the time of the world instead of the machine's. */
  wakeAtVirtual(virtualUs: number): void {
    const {armed} = this;
    if (armed !== undefined && armed.virtualUs <= virtualUs) return;
    this.armed = {virtualUs, later: armed};
    this.process.host.kernel.at(virtualUs + this.process.drawDelayUs(virtualUs), this, virtualUs);
  }

  fire(argument: number): void {
    if (!this.process.isAlive || this.state === ENDED) return;
    if (argument !== RUN) {
      this.disarm(argument);
      if (this.state !== PARKED) return;
      this.state = READY;
    }
    if (this.process.keepWhilePaused(this, RUN)) return;
    this.run();
  }

  private disarm(virtualUs: number): void {
    let earlier: Timer | undefined;
    let timer = must(this.armed, 'a timer fires that was not armed');
    while (timer.virtualUs !== virtualUs) {
      earlier = timer;
      timer = must(timer.later, 'a timer fires that was not armed');
    }
    if (earlier === undefined) this.armed = timer.later;
    else earlier.later = timer.later;
  }

  private run(): void {
    this.state = RUNNING;
    let result: IteratorResult<Wait, T>;
    try {
      result = must(this.fiber, 'an ended fiber was resumed').next();
    } catch (error) {
      this.over();
      // What this computer lacks is no crash of the simulated program.
      const limit = hostLackIn(error);
      if (limit !== undefined) throw limit;
      this.process.panic(this.name, error);
      return;
    }
    // A fiber may have cancelled itself, or ended its own process, while it ran.
    if ((this.state as number) === ENDED) return;
    if (result.done === true) {
      this.over();
      this.end.resolve({kind: 'returned', value: result.value});
      return;
    }
    this.state = PARKED;
    result.value.park(this);
  }

  private over(): void {
    this.state = ENDED;
    this.fiber = undefined;
  }

  cancel(): void {
    const {fiber} = this;
    if (this.state === ENDED || fiber === undefined) return;
    assert(this.state !== RUNNING, 'a fiber cannot cancel itself', {fiber: this.name});
    this.over();
    try {
      const result = fiber.return(undefined as T);
      assert(result.done === true, 'a cancelled fiber must not wait in its finally block', {fiber: this.name});
    } catch (error) {
      this.process.panic(this.name, error);
      return;
    }
    this.end.resolve({kind: 'cancelled'});
  }
}

/** A program that runs on a machine until it ends for any reason. */
export class Process {
  readonly id: number;
  readonly label: string;
  readonly host: ProcessHost;
  /** Frees what the process holds outside the simulation. */
  beforeEnd: (() => void) | undefined;
  /**
   * A delay depends only on the time of its wake-up. That is for the threads of a real program: which of them does
   * something, and how often one wakes up for nothing, differs between two builds.
   */
  drawsByTime = false;
  private end_: ProcessEnd | undefined;
  private paused = false;
  private kept: {readonly event: KernelEvent; readonly argument: number}[] = [];
  private readonly onEnd: (end: ProcessEnd) => void;

  constructor(host: ProcessHost, id: number, label: string, onEnd: (end: ProcessEnd) => void) {
    this.host = host;
    this.id = id;
    this.label = label;
    this.onEnd = onEnd;
  }

  get isAlive(): boolean {
    return this.end_ === undefined;
  }

  get isPaused(): boolean {
    return this.paused;
  }

  /** How it ended; undefined while it runs. */
  get ended(): ProcessEnd | undefined {
    return this.end_;
  }

  /** Runs a fiber concurrently with the others; it starts after a scheduling delay. */
  spawn<T>(name: string, fiber: Fiber<T>): FiberHandle<T> {
    const task = new FiberTask(this, name, fiber);
    task.wake();
    const ended: Waitable<FiberEnd<T>> = task.end;
    return {name, ended, cancel: () => task.cancel()};
  }

  /** Nothing in it runs from now on. Ending twice does nothing. */
  finish(end: ProcessEnd): void {
    if (this.end_ !== undefined) return;
    this.end_ = end;
    this.kept = [];
    this.beforeEnd?.();
    this.onEnd(end);
  }

  panic(fiber: string, error: unknown): void {
    const message = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    this.finish({how: 'panic', message: `${fiber}: ${message}`, error});
  }

  /** SIGSTOP: time continues, the process does not run. */
  pause(): void {
    this.paused = true;
  }

  /** SIGCONT: events that arrived in the meantime run, in drawn order. */
  resume(): void {
    if (!this.paused) return;
    this.paused = false;
    const {kernel} = this.host;
    const kept = this.kept;
    this.kept = [];
    for (const {event, argument} of kept) kernel.at(kernel.nowUs + this.drawDelayUs(), event, argument);
  }

  /** Files an event of a paused process for later; false when it is not paused. */
  keepWhilePaused(event: KernelEvent, argument: number): boolean {
    if (!this.paused) return false;
    this.kept.push({event, argument});
    return true;
  }

  /** The delay of a starved wake-up; mostly 0, because few are. */
  drawStarvedUs(atUs: number = this.host.kernel.nowUs): number {
    const {starvedOneIn, starvedUsMax} = this.host.scheduling;
    return starvedOneIn > 0 && this.below(starvedOneIn, atUs, 0) === 0 ? 1 + this.below(starvedUsMax, atUs, 1) : 0;
  }

  drawDelayUs(atUs: number = this.host.kernel.nowUs): number {
    const {delayUsMax} = this.host.scheduling;
    const starvedUs = this.drawStarvedUs(atUs);
    if (starvedUs > 0) return starvedUs;
    return delayUsMax <= 1 ? delayUsMax : 1 + this.below(delayUsMax, atUs, 2);
  }

  private below(countMax: number, atUs: number, index: number): number {
    const {schedule} = this.host;
    return scaled(this.drawsByTime ? schedule.at(atUs, index) : schedule.int32(), countMax);
  }
}

/** Ready from this virtual time on: for disk and network, which do not use a machine's clock. */
export function atVirtualTime(kernel: Kernel, virtualUs: number): Waitable<void> {
  return new VirtualDeadline(kernel, virtualUs);
}

class VirtualDeadline implements Waitable<void> {
  private readonly kernel: Kernel;
  private readonly virtualUs: number;
  constructor(kernel: Kernel, virtualUs: number) {
    this.kernel = kernel;
    this.virtualUs = virtualUs;
  }
  ready(): boolean {
    return this.kernel.nowUs >= this.virtualUs;
  }
  take(): void {}
  park(task: Task): void {
    (task as FiberTask<unknown>).wakeAtVirtual(this.virtualUs);
  }
}

/** The program of a process: its main fiber. When it returns, the process stops in an orderly way. */
export type Program = (env: Env) => Fiber<void>;
