// commands/serve/session/paced-time.ts: the time of a case, tied to the wall clock.
// Guarantees: inputs come between two events, so a replay finds their moments again. Virtual time never runs faster than the wall clock
// for longer than LAG_US_MAX: after a stall it slips instead of catching up, so no lease expires while its keep-alives wait in a socket.
import {performance} from 'node:perf_hooks';
import timers from 'node:timers';
import {InputError} from '../../../base/input-error.ts';
import {currentProgram, runAs} from '../../../library/run/incarnation.ts';
import {Turns} from '../../../library/run/turns.ts';
import type {Kernel} from '../../../sim/kernel.ts';

/** The real ones, also if a test replaces the globals. */
const {setImmediate, setTimeout, clearTimeout} = timers;

/** Node's timers have a grain of 1 ms, and a put is a chain of some ten waits: events that are due this soon are fired early. */
const LEAD_US = 1_000;
/** Virtual time catches up with at most this much. */
const LAG_US_MAX = 60_000;
/** The simulation runs at most this long before sockets are read again. */
const SLICE_US = 20_000;
const EVENTS_BETWEEN_LOOKS = 256;
/** Waking up costs more than the heartbeats of an idle cluster. So after this long without an input, events are fired in groups, up to GROUP_US late. */
const IDLE_AFTER_US = 500_000;
const GROUP_US = 40_000;

/** What happens around the events. */
export interface PaceHooks {
  /** Inputs have been executed, and no event has followed them yet. */
  beforeEvents(): void;
  afterEvents(): void;
  /** An event or an input has thrown. Nothing happens from now on. */
  failed(error: Error): void;
}

export class PacedTime extends Turns {
  /** By how much the wall clock is ahead of virtual time. */
  slippedUs = 0;
  hooks: PaceHooks | undefined;
  private readonly realUs: () => number;
  /** The real time of virtual time 0. Undefined: time passes as fast as the CPU allows, and only while something waits for it. */
  private zeroUs: number | undefined;
  private arrived: (() => void)[] = [];
  private lastInputUs = 0;
  private isQueued = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(kernel: Kernel, realUs = (): number => performance.now() * 1_000) {
    super(kernel, Number.POSITIVE_INFINITY, true);
    this.realUs = realUs;
  }

  /** From now on, a virtual second takes a real one. */
  pace(): void {
    this.zeroUs = this.realUs() - this.kernel.nowUs;
    this.wake();
  }

  override enter(): void {
    if (this.isClosed) throw this.ownFailure ?? new InputError('the served cluster is closed');
    super.enter();
    this.wake();
  }

  /** The clock of an idle cluster shows the time of its last event. No event is fired here: the caller has just looked at the world. */
  override moment(): ReturnType<Turns['moment']> {
    this.kernel.advanceTo(Math.min(this.wallUs(), this.dueUs));
    this.lastInputUs = this.kernel.nowUs;
    return super.moment();
  }

  /** Callers count from the last event. */
  override at(timeUs: number, act: () => void): () => void {
    return super.at(timeUs + Math.max(0, this.wallUs() - this.kernel.nowUs), act);
  }

  /** Executes inputs from sockets in the next turn. They may arrive in the middle of an event, as reactions to its outputs. */
  soon(act: () => void): void {
    if (this.isClosed) return;
    this.arrived.push(act);
    this.wake();
  }

  override close(): void {
    super.close();
    clearTimeout(this.timer);
  }

  /** The virtual time that the wall clock shows. */
  private wallUs(): number {
    if (this.zeroUs === undefined) return this.kernel.nowUs;
    const wallUs = Math.floor(this.realUs() - this.zeroUs);
    const excessUs = Math.max(0, wallUs - this.dueUs - LAG_US_MAX);
    this.zeroUs += excessUs;
    this.slippedUs += excessUs;
    return wallUs - excessUs;
  }

  private wake(): void {
    if (this.isQueued) return;
    this.isQueued = true;
    // The world belongs to no program.
    if (currentProgram() === undefined) setImmediate(this.run);
    else runAs(undefined, () => setImmediate(this.run));
  }

  private readonly run = (): void => {
    if (this.isClosed) return;
    clearTimeout(this.timer);
    // What this turn executes needs no turn of its own.
    this.isQueued = true;
    this.hasSettled = false;
    try {
      const endUs = this.realUs() + SLICE_US;
      if (this.arrived.length > 0) {
        this.hooks?.beforeEvents();
        this.fireUntil(this.wallUs(), endUs);
        this.lastInputUs = this.kernel.nowUs;
        for (const act of this.arrived.splice(0)) act();
      }
      this.hooks?.beforeEvents();
      if (this.zeroUs !== undefined) this.fireUntil(this.wallUs() + LEAD_US, endUs);
      else if (!this.isIdle) this.fireUntil(Number.MAX_SAFE_INTEGER, endUs);
      this.hooks?.afterEvents();
    } catch (error) {
      return this.fail(error instanceof Error ? error : new Error(String(error)));
    }
    this.isQueued = false;
    this.sleepUntilDue();
  };

  /** Stops early for the code that waited for one of these events. */
  private fireUntil(timeUs: number, realEndUs: number): void {
    for (let count = 1; !this.hasSettled && this.dueUs <= timeUs; count++) {
      this.step();
      if (count % EVENTS_BETWEEN_LOOKS === 0 && this.realUs() > realEndUs) return;
    }
  }

  private sleepUntilDue(): void {
    if (this.isClosed) return;
    if (this.zeroUs === undefined) return this.isIdle ? undefined : this.wake();
    const {dueUs, kernel} = this;
    const waitUs = dueUs - LEAD_US - this.wallUs();
    if (waitUs <= 0 || this.arrived.length > 0) return this.wake();
    const lateUs = kernel.nowUs - this.lastInputUs > IDLE_AFTER_US ? GROUP_US : 0;
    // Without an event the timer only keeps the process alive.
    this.timer = setTimeout(this.run, Math.ceil(Math.min(waitUs + lateUs, IDLE_AFTER_US) / 1_000));
  }

  private fail(error: Error): void {
    this.ownFailure ??= error;
    this.failAll(error);
    this.close();
    this.hooks?.failed(error);
  }
}
