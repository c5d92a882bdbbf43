// library/run/turns.ts: promises over the simulation's kernel, so that a case is plain async code and still a pure function of its seed.
// Virtual time passes only while the case waits for a promise of this file. One turn: the kernel runs until such a promise settles, then
// the case's code runs to its next await. Waiting leaves no trace in the world: sleeps, timers and conditions schedule no kernel events, so
// a run can be replayed from the calls into the world alone.
// How it is kept apart from real time: turns run in callbacks of setImmediate, a batch at a time, with nothing but the case's microtasks
// between them. `seal` closes the door after a batch. A call that arrives while it is closed comes from a real timer or from I/O, at a
// moment that no replay could find again; it is rejected with the way to do it.

import {setImmediate as realImmediate} from 'node:timers';
import {InvariantError} from '../../base/assert.ts';
import {InputError} from '../../base/input-error.ts';
import type {Kernel} from '../../sim/kernel.ts';
import {beat, uncounted} from './endless-code.ts';
import {ForeignCall} from './errors.ts';
import {asSeenByProgram, checkAlive, runAs} from './incarnation.ts';
import {lineOfPlace, placeOf, userLine} from './source-place.ts';
import type {CaseTime, Deferred, OpenEndedWait} from './time.ts';

/** The real one: inside a case, the name becomes a virtual timer. */
const queueTurn = realImmediate;
/** Turns in a batch. */
const BATCH = 16;
/** Kernel events in one turn before the event loop gets a chance to run (Ctrl-C, a test's timeout). */
const EVENTS_MAX = 50_000;

/** Enough for elections, reconnections and the keepalive probes of a dead connection. */
export const QUIET_US_MIN = 300_000_000;

/** The case waits for something that cannot happen any more, or for too long. */
export class CaseStuck extends Error {
  override readonly name = 'CaseStuck';
}

interface Timer {
  readonly dueUs: number;
  readonly sequence: number;
  readonly fire: () => void;
}

interface Condition {
  readonly holds: () => boolean;
  readonly met: () => void;
}

export class Turns implements CaseTime {
  ownFailure: Error | undefined;
  protected readonly kernel: Kernel;
  private limitUs: number;
  /** What rejects each promise that the case may be waiting for. */
  private readonly open = new Set<(error: unknown) => void>();
  /** Those of `open` that need never settle. */
  private readonly openEnded = new Map<(error: unknown) => void, OpenEndedWait>();
  private lastSettledUs = 0;
  /** How long a case may wait for nothing but messages of streams. After that, the latest of these waits fails. */
  quietUsMax: () => number = () => Number.POSITIVE_INFINITY;
  private readonly timers: Timer[] = [];
  private timerCount = 0;
  private readonly conditions = new Set<Condition>();
  private isActive = false;
  private isDoorOpen = true;
  protected hasSettled = false;
  protected isClosed = false;
  private realCount = 0;
  private lateLine: string | undefined;
  /** Is called when the time of the case is over, with the last line that waits beyond it. Without it, all that waits fails. */
  onLimit: ((line: string | undefined) => void) | undefined;
  private readonly isPassive: boolean;

  /** `limitUs`: virtual time that a case may take. `isPassive`: a replay, or paced time, steps the kernel itself. */
  constructor(kernel: Kernel, limitUs: number, isPassive = false) {
    this.kernel = kernel;
    this.limitUs = limitUs;
    this.isPassive = isPassive;
  }

  /** Every call of the case into the world begins here. Throws ForeignCall, and ProgramKilled. */
  enter(): void {
    checkAlive();
    if (this.isActive && !this.isDoorOpen && this.realCount === 0) throw new ForeignCall();
  }

  thrown(error: unknown): void {
    if (error instanceof InvariantError) this.ownFailure ??= error;
  }

  /** The end of a run has limits of its own. */
  removeLimit(): void {
    this.limitUs = Number.POSITIVE_INFINITY;
  }

  moment(): ReturnType<CaseTime['moment']> {
    return {event: this.kernel.eventCount, atUs: this.kernel.nowUs};
  }

  /** A promise that a fiber or an event of the world settles. Time passes until then. */
  defer<T>(wait?: OpenEndedWait): Deferred<T> {
    this.enter();
    let resolve: (value: T) => void = () => undefined;
    let reject: (error: unknown) => void = () => undefined;
    const promise = new Promise<T>((resolved, rejected) => {
      resolve = resolved;
      reject = rejected;
    });
    const settle = (act: () => void): void => {
      if (!this.open.delete(fail)) return;
      this.openEnded.delete(fail);
      this.lastSettledUs = this.kernel.nowUs;
      this.hasSettled = true;
      act();
    };
    const fail = (error: unknown): void => settle(() => reject(error));
    this.open.add(fail);
    if (wait !== undefined) this.openEnded.set(fail, wait);
    this.activate();
    return {promise: asSeenByProgram(promise), resolve: (value) => settle(() => resolve(value)), reject: fail};
  }

  /** Gives the case a turn after the current event, for a promise that is not from defer(). */
  interrupt(): void {
    this.hasSettled = true;
  }

  /** Calls `act` at that virtual time, with the clock at exactly that time. Returns what cancels it. */
  at(timeUs: number, act: () => void): () => void {
    const deferred = this.defer<void>();
    if (timeUs > this.limitUs) this.lateLine = userLine() ?? this.lateLine;
    const timer: Timer = {
      dueUs: Math.max(timeUs, this.kernel.nowUs),
      sequence: this.timerCount++,
      fire: () => deferred.resolve(),
    };
    const place = this.timers.findIndex(({dueUs}) => dueUs > timer.dueUs);
    this.timers.splice(place < 0 ? this.timers.length : place, 0, timer);
    let isCancelled = false;
    void deferred.promise.then(
      () => {
        if (!isCancelled) act();
      },
      () => undefined, // the run has ended
    );
    return () => {
      isCancelled = true;
      const index = this.timers.indexOf(timer);
      if (index < 0) return;
      this.timers.splice(index, 1);
      deferred.resolve();
    };
  }

  after = (us: number, act: () => void): (() => void) => this.at(this.kernel.nowUs + us, act);

  /** Resolves `us` microseconds of virtual time later. */
  sleep(us: number): Promise<void> {
    const deferred = this.defer<void>();
    this.at(this.kernel.nowUs + us, deferred.resolve);
    return deferred.promise;
  }

  /** Resolves to true after the first event at which the condition holds, to false if it does not within `us` microseconds. */
  async until(holds: () => boolean, us: number): Promise<boolean> {
    if (holds()) return true;
    const deferred = this.defer<boolean>();
    const condition: Condition = {holds, met: () => deferred.resolve(true)};
    this.conditions.add(condition);
    const cancel = this.at(this.kernel.nowUs + us, () => deferred.resolve(false));
    try {
      return await deferred.promise;
    } finally {
      this.conditions.delete(condition);
      cancel();
    }
  }

  /** Virtual time stands still until a real promise settles. */
  async real<T>(act: () => Promise<T>): Promise<T> {
    this.enter();
    this.realCount++;
    try {
      return await act();
    } finally {
      this.realCount--;
      this.isDoorOpen = true;
      this.activate();
    }
  }

  /** Nothing happens from now on. Code of the case that still waits never runs again. */
  close(): void {
    this.isClosed = true;
    this.open.clear();
  }

  private activate(): void {
    if (this.isActive || this.isClosed || this.isPassive) return;
    this.isActive = true;
    this.queue();
  }

  /** The world belongs to no program, whichever made it continue. */
  private queue(): void {
    runAs(undefined, () => {
      for (let i = 0; i < BATCH; i++) queueTurn(this.turn);
      queueTurn(this.seal);
    });
  }

  private readonly turn = (): void => {
    beat();
    this.isDoorOpen = false;
    if (this.isIdle) {
      this.isDoorOpen = true;
      return;
    }
    this.hasSettled = false;
    try {
      let quietUsMax: number | undefined;
      for (let i = 0; i < EVENTS_MAX && !this.hasSettled; i++) {
        this.step();
        const quietUs = this.kernel.nowUs - this.lastSettledUs;
        if (quietUs < QUIET_US_MIN || this.openEnded.size < this.open.size) continue;
        quietUsMax ??= this.quietUsMax();
        if (quietUs >= quietUsMax) this.failLatestMessageWait();
      }
    } catch (error) {
      // No code of the case runs in an event.
      if (error instanceof Error && !(error instanceof CaseStuck || error instanceof InputError))
        this.ownFailure ??= error;
      this.failAll(error);
    }
    if (this.hasSettled) this.isDoorOpen = true;
  };

  private get latestMessageWait() {
    return [...this.openEnded].findLast(([, wait]) => wait instanceof Error);
  }

  private failLatestMessageWait(): void {
    const [fail, error] = this.latestMessageWait ?? [];
    fail?.(error);
  }

  private readonly seal = (): void => {
    this.isDoorOpen = this.isIdle;
    if (this.isIdle) this.isActive = false;
    else this.queue();
  };

  protected get isIdle(): boolean {
    return this.open.size === 0 || this.realCount > 0 || this.isClosed;
  }

  /** When step() has something to do; infinite without events and timers. */
  protected get dueUs(): number {
    const never = Number.POSITIVE_INFINITY;
    return Math.min(this.kernel.nextTimeUs() ?? never, this.timers[0]?.dueUs ?? never);
  }

  /** One event of the kernel, or one timer of the case; timers come first at the same time. */
  protected step(): void {
    const {kernel, timers} = this;
    const nextUs = kernel.nextTimeUs();
    const timer = timers[0];
    if (timer !== undefined && (nextUs === undefined || timer.dueUs <= nextUs)) {
      timers.shift();
      kernel.advanceTo(timer.dueUs);
      timer.fire();
      return;
    }
    if (nextUs === undefined) throw new CaseStuck('the case waits, but nothing is left to happen');
    if (nextUs > this.limitUs) {
      if (this.onLimit !== undefined) {
        this.onLimit(this.lateLine ?? lineOfPlace(placeOf(this.latestMessageWait?.[1])));
        this.hasSettled = true;
        return;
      }
      throw new CaseStuck(`the case took more than ${this.limitUs / 1_000_000} s of virtual time`);
    }
    uncounted(kernel);
    for (const {holds, met} of this.conditions) if (holds()) met();
  }

  protected failAll(error: unknown): void {
    for (const fail of [...this.open]) fail(error);
  }
}
