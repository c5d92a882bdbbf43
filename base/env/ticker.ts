// base/env/ticker.ts: a periodic timer. Go: time.Ticker: one tick is kept for a slow reader, the others are dropped.
import type {MonotonicClock, Task, Waitable} from './fiber.ts';

export class Ticker implements Waitable<void> {
  private readonly clock: MonotonicClock;
  private readonly periodUs: number;
  private nextUs: number;

  constructor(clock: MonotonicClock, periodUs: number) {
    this.clock = clock;
    this.periodUs = periodUs;
    this.nextUs = clock.monotonicUs() + periodUs;
  }

  ready(): boolean {
    return this.clock.monotonicUs() >= this.nextUs;
  }

  /** Takes the tick. Ticks missed in the meantime are dropped, and the next one keeps the schedule. */
  take(): void {
    const behind = this.clock.monotonicUs() - this.nextUs;
    this.nextUs += (Math.floor(behind / this.periodUs) + 1) * this.periodUs;
  }

  park(task: Task): void {
    task.wakeAt(this.nextUs);
  }
}
