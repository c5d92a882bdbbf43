// sim/linux/tracing/process-clock.ts: the clocks of a machine as one real process sees them, through clock-page.ts.
// Each call that sends or stores something takes a microsecond, so the process can be a little ahead of its machine. All
// else takes no time, unless it goes on for very long. In schedule 1, each call and each reading takes a microsecond.

import type {Clock} from '../../../base/env/env.ts';
import type {Random} from '../../../base/random.ts';
import {getWord, setWord, words} from '../calls/abi.ts';
import type {Counter} from '../processors/processor.ts';
import {CALL_NS, CLOCK, STEP_NS} from './clock-page.ts';
import type {NativeMemory} from './native.ts';

/** Go treats a monotonic time of zero as a broken clock. */
const UPTIME_US = 1_000_000;
/** How often a thread may read the clock before it is preempted. Each of these readings has then taken a microsecond. */
const QUANTUM_READINGS = {ticking: 1_000, steady: 10_000} as const;
/** How many `select` statements it may execute without a system call. */
const QUANTUM_SELECTS = 10_000;

/** The 32-bit words from CLOCK.ofMoment on. */
const MOMENT_INTS = 8;

export class ProcessClock implements Counter {
  private readonly machine: Clock;
  private readonly page: NativeMemory;
  private wallOffsetUs = 0;
  private ownUs = 0;
  /** The time that the page shows; undefined: it must be written anew. */
  private shownUs: number | undefined;
  private stopsAtReadings = false;
  /** Undefined: the clock ticks with each reading. */
  private readonly entropy: Random | undefined;
  /** How early the first reading of a moment is. */
  private readonly lagNs: number;

  /** `entropy`: for a steady clock, which also gives Go's runtime the random numbers of each moment. */
  constructor(machine: Clock, page: NativeMemory, entropy: Random | undefined, isCoarse: boolean) {
    this.lagNs = isCoarse ? 0 : STEP_NS - 1;
    this.machine = machine;
    this.page = page;
    this.entropy = entropy;
    setWord(page.ints, CLOCK.step, STEP_NS);
    setWord(page.ints, CLOCK.mask, entropy === undefined ? -1 : 0);
    // The dynamic loader runs before any call is emulated.
    setWord(page.ints, CLOCK.limit, Number.MAX_SAFE_INTEGER);
  }

  get isSteady(): boolean {
    return this.entropy !== undefined;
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
    const shownUs = Math.max(machineUs, this.ownUs + (this.isSteady ? 0 : 1)) + UPTIME_US;
    if (!this.isSteady || shownUs !== this.shownUs || stopsAtReadings !== this.stopsAtReadings)
      this.show(shownUs, stopsAtReadings);
    setWord(page.ints, CLOCK.selects, QUANTUM_SELECTS);
    const wallOffsetUs = machine.wallUs() - machineUs - UPTIME_US;
    if (wallOffsetUs === this.wallOffsetUs) return;
    this.wallOffsetUs = wallOffsetUs;
    page.bytes.writeBigInt64LE(BigInt(wallOffsetUs) * 1_000n, CLOCK.wallOffset);
  }

  private show(shownUs: number, stopsAtReadings: boolean): void {
    const {entropy, page} = this;
    const readings = stopsAtReadings ? 0 : QUANTUM_READINGS[entropy === undefined ? 'ticking' : 'steady'];
    setWord(page.ints, CLOCK.now, shownUs * 1_000);
    setWord(page.ints, CLOCK.limit, shownUs * 1_000 + readings * STEP_NS);
    if (entropy !== undefined && shownUs !== this.shownUs) setWord(page.ints, CLOCK.lag, this.lagNs);
    this.shownUs = shownUs;
    this.stopsAtReadings = stopsAtReadings;
    if (entropy === undefined) return;
    setWord(page.ints, CLOCK.shown, shownUs * 1_000);
    for (let index = 0; index < MOMENT_INTS; index++)
      page.ints[CLOCK.ofMoment / 4 + index] = entropy.at(shownUs, index);
  }

  /** The thread has stopped. */
  collect(): void {
    const isOver = !this.stopsAtReadings && this.ticks() >= getWord(this.page.ints, CLOCK.limit);
    if (!this.isSteady || isOver) this.ownUs = Math.round(this.ticks() / 1_000) - UPTIME_US;
  }

  /** For a steady clock: a call has ended. Without any time for the others, a loop of them would never end. */
  passCall(isOutput: boolean): void {
    if (isOutput) this.ownUs = this.nowUs + 1;
    else setWord(this.page.ints, CLOCK.now, this.ticks() + CALL_NS);
  }

  /** The time stamp counter of a running thread. */
  ticks(): number {
    return getWord(this.page.ints, CLOCK.now);
  }

  nextTicks(): number {
    setWord(this.page.ints, CLOCK.now, this.ticks() + STEP_NS);
    return this.ticks();
  }

  /** What clock_gettime gives, in microseconds. */
  readUs(isWall: boolean): number {
    return this.nowUs + UPTIME_US + (isWall ? this.machine.wallUs() - this.machineUs - UPTIME_US : 0);
  }

  /** A struct timespec. */
  timespec(isWall: boolean): Buffer {
    // The page cannot make this reading later than the last one.
    if (this.isSteady) this.ownUs = this.nowUs + 1;
    const us = this.readUs(isWall);
    return words(Math.floor(us / 1_000_000), (us % 1_000_000) * 1_000);
  }
}
