// sim/linux/go-runtime/go-monitor.ts: when Go's sysmon thread wakes up. It asks to run every 20 µs, which would be most of all stops.
// It matters only while another thread is slow: then it gives that thread's goroutines to a new thread, or preempts the
// goroutine. A sleep may last longer than asked, so sysmon oversleeps until then.

import type {Fiber} from '../../../base/env/fiber.ts';
import {removeItem} from '../../../base/remove-item.ts';
import type {Kernel, KernelEvent} from '../../kernel.ts';

/** The first sleep of sysmon. No other thread sleeps for exactly that long before it. */
export const POLL_US = 20;
const IDLE_SLEEP_US = 1_000_000;
const BUSY_SLEEP_US = 10_000;
/** A call that takes longer lets the other goroutines run meanwhile. */
const SLOW_CALL_US = 100;

interface Thread {
  block(timeoutUs: number): Fiber<number>;
  wake(): void;
}

export class GoMonitor implements KernelEvent {
  readonly traceId: number;
  private readonly kernel: Kernel;
  private readonly savesWakeUps: boolean;
  private sysmon: Thread | undefined;
  private isOversleeping = false;
  /** sysmon acts on a thread only if it finds it in the same call twice. */
  private quickPolls = 0;
  /** The calls that wait now, by their numbers. */
  private readonly waiting: number[] = [];
  private callCount = 0;

  constructor(kernel: Kernel, savesWakeUps: boolean) {
    this.kernel = kernel;
    this.savesWakeUps = savesWakeUps;
    this.traceId = kernel.nextTraceId();
  }

  isSysmon(thread: Thread): boolean {
    return thread === this.sysmon;
  }

  /** Will the next sleep of this thread take no time? Then the process can answer it by itself. */
  skipsSleep(thread: object): boolean {
    return this.savesWakeUps && this.quickPolls > 0 && thread === this.sysmon;
  }

  /** Returns the result of such a sleep. */
  skipSleep(): number {
    this.quickPolls--;
    return 0;
  }

  /** nanosleep of any thread. */
  *sleep(thread: Thread, us: number): Fiber<number> {
    if (us === POLL_US) this.sysmon ??= thread;
    if (this.skipsSleep(thread)) return this.skipSleep();
    if (thread !== this.sysmon) {
      yield* thread.block(us);
    } else if (this.quickPolls > 0) {
      this.quickPolls--;
      yield* thread.block(POLL_US);
    } else {
      this.isOversleeping = true;
      yield* thread.block(this.waiting.length > 0 ? BUSY_SLEEP_US : IDLE_SLEEP_US);
      this.isOversleeping = false;
    }
    return 0;
  }

  /** Runs a call that may turn out to be slow. */
  *during<T>(call: Fiber<T>): Fiber<T> {
    const number = ++this.callCount;
    this.waiting.push(number);
    this.kernel.at(this.kernel.nowUs + SLOW_CALL_US, this, number);
    try {
      return yield* call;
    } finally {
      removeItem(this.waiting, number);
    }
  }

  fire(call: number): void {
    if (this.waiting.includes(call)) this.alert();
  }

  /** A thread is slow. */
  alert(): void {
    this.quickPolls = this.isOversleeping ? 1 : 2;
    if (this.isOversleeping) this.sysmon?.wake();
  }
}
