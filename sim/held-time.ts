// sim/held-time.ts: for how long faults have held a process, or one of its goroutines. A check that gives a process some
// time to react must not count that. All times are those of the machine's own clock.
import type {Clock} from '../base/env/env.ts';

export class HeldTime {
  private readonly clock: Pick<Clock, 'monotonicUs'>;
  private heldUs = 0;
  private countedUntilUs: number;
  private stalledUntilUs = 0;
  private isPaused = false;

  constructor(clock: HeldTime['clock']) {
    this.clock = clock;
    this.countedUntilUs = clock.monotonicUs();
  }

  /** A goroutine stalls from now on. */
  stall(us: number): void {
    this.count();
    this.stalledUntilUs = Math.max(this.stalledUntilUs, this.countedUntilUs + us);
  }

  setPaused(isPaused: boolean): void {
    this.count();
    this.isPaused = isPaused;
  }

  /** A clock that stands still while anything is held. */
  freeUs(): number {
    this.count();
    return this.countedUntilUs - this.heldUs;
  }

  /** Until the last stall ends, which can be long after the end of its fault. */
  leftUs(): number {
    return Math.max(0, this.stalledUntilUs - this.clock.monotonicUs());
  }

  private count(): void {
    const nowUs = this.clock.monotonicUs();
    const endUs = this.isPaused ? nowUs : Math.min(nowUs, this.stalledUntilUs);
    this.heldUs += Math.max(0, endUs - this.countedUntilUs);
    this.countedUntilUs = nowUs;
  }
}
