// sim/linux/process-clock.ts: the clocks of a machine as one real process sees them, through the page of sim/linux/vdso.ts.
// Each reading and each system call takes a microsecond, so the process can be a little ahead of its machine.
import type {Clock} from '../../env/env.ts';
import {getWord, setWord, words} from './abi.ts';
import type {NativeMemory} from './native.ts';
import {CLOCK} from './vdso.ts';

/** Go treats a monotonic time of zero as a broken clock. */
const UPTIME_US = 1_000_000;
/** How long a thread may read the clock without a system call. */
const QUANTUM_US = 1_000;
/** How many `select` statements it may execute without one. */
const QUANTUM_SELECTS = 10_000;

export class ProcessClock {
  private readonly machine: Clock;
  private readonly page: NativeMemory;
  private wallOffsetUs = 0;
  private ownUs = 0;

  constructor(machine: Clock, page: NativeMemory) {
    this.machine = machine;
    this.page = page;
    setWord(page.ints, CLOCK.step, 1_000);
    // The dynamic loader runs before any call is emulated.
    setWord(page.ints, CLOCK.limit, Number.MAX_SAFE_INTEGER);
  }

  /** From now on, readings are late by up to 255 ns, which these eight bytes choose. The clock still never goes back. */
  addJitter(random: Uint8Array): void {
    this.page.bytes.set(random, CLOCK.jitter);
  }

  /** The machine's monotonic clock. */
  get machineUs(): number {
    return this.machine.monotonicUs();
  }

  /** The same, or a later time that the process has seen. */
  get nowUs(): number {
    return Math.max(this.machineUs, this.ownUs);
  }

  /** A thread is about to run. `stopsAtReadings`: each reading of the clock becomes a system call. */
  publish(stopsAtReadings: boolean): void {
    const {machine, page} = this;
    const machineUs = machine.monotonicUs();
    const shownUs = Math.max(machineUs, this.ownUs + 1) + UPTIME_US;
    setWord(page.ints, CLOCK.now, shownUs * 1_000);
    setWord(page.ints, CLOCK.limit, (shownUs + (stopsAtReadings ? 0 : QUANTUM_US)) * 1_000);
    setWord(page.ints, CLOCK.selects, QUANTUM_SELECTS);
    const wallOffsetUs = machine.wallUs() - machineUs - UPTIME_US;
    if (wallOffsetUs === this.wallOffsetUs) return;
    this.wallOffsetUs = wallOffsetUs;
    page.bytes.writeBigInt64LE(BigInt(wallOffsetUs) * 1_000n, CLOCK.wallOffset);
  }

  /** The thread has stopped. */
  collect(): void {
    this.ownUs = Math.round(this.ticks() / 1_000) - UPTIME_US;
  }

  /** The time stamp counter of a running thread. */
  ticks(): number {
    return getWord(this.page.ints, CLOCK.now);
  }

  /** What clock_gettime gives, in microseconds. */
  readUs(isWall: boolean): number {
    return this.nowUs + UPTIME_US + (isWall ? this.machine.wallUs() - this.machineUs - UPTIME_US : 0);
  }

  /** A struct timespec. */
  timespec(isWall: boolean): Buffer {
    const us = this.readUs(isWall);
    return words(Math.floor(us / 1_000_000), (us % 1_000_000) * 1_000);
  }
}
