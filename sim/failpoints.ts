// sim/failpoints.ts: etcd's named failpoints (gofail), armed from outside a process. Unarmed failpoints cost one
// boolean test. Each arming defines what happens, and how often before it disarms itself.
import {assert} from '../base/assert.ts';
import type {Failpoints} from '../base/env/env.ts';
import {FailpointError} from '../base/env/env.ts';
import type {Fiber, MonotonicClock} from '../base/env/fiber.ts';
import {sleepUs} from '../base/env/fiber.ts';

/** What an armed failpoint does to the fiber that reaches it: gofail's `panic`, `sleep` and `return`. */
export type FailpointAction =
  | {readonly kind: 'crash'; readonly how: 'kill' | 'power-off'}
  | {readonly kind: 'delay'; readonly delayUs: number}
  | {readonly kind: 'error'};

/** Acts at hit number `afterHits` from now (1: the next), then `timesMax` times. */
export interface Arming {
  readonly action: FailpointAction;
  readonly afterHits?: number;
  readonly timesMax?: number;
}

/** The failpoints of one process. `crash` ends the process; the fiber that hit it never continues. */
export class ProcessFailpoints implements Failpoints {
  private readonly armings = new Map<
    string,
    {action: FailpointAction; skip: number; left: number; hasActed: boolean}
  >();
  private readonly clock: MonotonicClock;
  private readonly crash: (how: 'kill' | 'power-off', failpoint: string) => void;

  constructor(clock: MonotonicClock, crash: (how: 'kill' | 'power-off', failpoint: string) => void) {
    this.clock = clock;
    this.crash = crash;
  }

  get armed(): boolean {
    return this.armings.size > 0;
  }

  arm(name: string, {action, afterHits = 1, timesMax = 1}: Arming): void {
    assert(afterHits >= 1 && timesMax >= 1, 'a failpoint acts at its first hit at the earliest, and once at least');
    this.armings.set(name, {action, skip: afterHits - 1, left: timesMax, hasActed: false});
  }

  /** Returns how many more hits it would have taken until the failpoint acted; 0: it has acted, or was not armed. */
  disarm(name: string): number {
    const arming = this.armings.get(name);
    this.armings.delete(name);
    return arming === undefined || arming.hasActed ? 0 : arming.skip + 1;
  }

  *hit(name: string): Fiber<void> {
    const arming = this.armings.get(name);
    if (arming === undefined) return;
    if (arming.skip > 0) {
      arming.skip--;
      return;
    }
    arming.left--;
    arming.hasActed = true;
    if (arming.left === 0) this.armings.delete(name);
    switch (arming.action.kind) {
      case 'crash':
        this.crash(arming.action.how, name);
        for (;;) yield {park: () => undefined}; // the process has ended: this fiber is never woken again
      case 'delay':
        return yield* sleepUs(this.clock, arming.action.delayUs);
      case 'error':
        throw new FailpointError(`failpoint ${name}`);
    }
  }
}
