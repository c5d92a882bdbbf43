// sim/bottleneck.ts: the limited bandwidth of a link. Each connection waits for its own earlier bytes, and those that
// send at the same time share the rate, roughly as in TCP. So a snapshot slows heartbeats down, but does not block them.
import {SECOND_US} from '../base/time-units.ts';

/** One direction of a connection. */
export interface Flow {
  /** The limit has ended, so what waits for it can arrive. */
  hurry(): void;
}

export class Bottleneck {
  bytesPerSecond: number;
  private readonly busyUntilUs = new Map<Flow, number>();

  constructor(bytesPerSecond: number) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** Queues the bytes, and returns the time until the last one has passed. */
  queueUs(flow: Flow, sizeBytes: number, nowUs: number): number {
    const {busyUntilUs} = this;
    const startUs = Math.max(nowUs, busyUntilUs.get(flow) ?? 0);
    const aloneUs = Math.ceil((sizeBytes * SECOND_US) / this.bytesPerSecond);
    let endUs = startUs + aloneUs;
    for (const [other, untilUs] of busyUntilUs) {
      if (untilUs <= nowUs) busyUntilUs.delete(other);
      else if (other !== flow) endUs += Math.min(aloneUs, untilUs - nowUs);
    }
    busyUntilUs.set(flow, endUs);
    return endUs - nowUs;
  }

  end(): void {
    for (const flow of this.busyUntilUs.keys()) flow.hurry();
  }
}
