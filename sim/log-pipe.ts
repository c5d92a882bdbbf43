// sim/log-pipe.ts: the pipe between a real program and whatever collects its log. If that stops reading, the pipe fills
// up, and each write blocks.
import {type Fiber, Signal} from '../base/env/fiber.ts';

export class LogPipe {
  /** For a check that wants to see what is written. */
  reader: ((text: string) => void) | undefined;
  private blockCount = 0;
  private readonly drained = new Signal();

  /** The pipe is full from now on. Returns what drains it. */
  block(): () => void {
    this.blockCount++;
    return () => {
      this.blockCount--;
      this.drained.notify();
    };
  }

  /** What a write must wait for. Undefined: nothing. */
  wait(): Fiber<void> | undefined {
    return this.blockCount === 0 ? undefined : this.untilDrained();
  }

  private *untilDrained(): Fiber<void> {
    while (this.blockCount > 0) yield this.drained;
  }
}
