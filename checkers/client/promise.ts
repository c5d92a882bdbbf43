// checkers/client/promise.ts: what the rules for clientv3's own promises have in common.

import type {DriverEvent} from '../../history/driver-events.ts';
import type {Finding} from '../../history/findings/finding.ts';

/** The facts that each of their findings has. */
export interface Moment {
  readonly program: 'clientv3';
  readonly atUs: number;
}

/** The time as the driver has it. Faults can make its clock drift, and can hold it for any time. */
export interface DriverTime {
  clockUs(): number;
  /** Its clock, without the time in which it was paused or one of its goroutines was stalled. */
  freeUs(): number;
  /** Until its last stall ends. */
  stalledUs(): number;
  /** The longest time for which the scheduler of the run delays a thread. */
  readonly delayUs: number;
}

/** Follows one process of the driver. */
export interface ClientPromise {
  /** Returns what the event proves, whatever faults there are. */
  take(event: DriverEvent, now: Moment): Finding | undefined;
  /** What is broken if it stays so. No fault has acted since `calmUs`, which is in the driver's free time. */
  pending?(now: Moment, calmUs: number): readonly Finding[];
  /** For how long from now the client must be left alone with a healthy cluster before that can show. */
  calmUsMin?(now: Moment): number;
}
