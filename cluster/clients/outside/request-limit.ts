// cluster/clients/outside/request-limit.ts: computation takes no virtual time, so a program that repeats requests without a pause
// would send far more than on any machine, and its run would take hours. This is its CPU limit.
import {SECOND_US} from '../../../base/time-units.ts';

export const REQUEST_LIMIT = {perSecond: 1_000, burst: 10_000, pauseUs: 100_000};

export class RequestLimit {
  /** It becomes negative if many requests are sent at once. */
  private credit: number = REQUEST_LIMIT.burst;
  private lastUs = 0;
  private pausedUntilUs = 0;

  /** A message was sent. True: the process must pause now. */
  isExceeded(nowUs: number): boolean {
    const earned = ((nowUs - this.lastUs) * REQUEST_LIMIT.perSecond) / SECOND_US;
    this.credit = Math.min(REQUEST_LIMIT.burst, this.credit + earned) - 1;
    this.lastUs = nowUs;
    if (this.credit >= 0 || nowUs < this.pausedUntilUs) return false;
    this.pausedUntilUs = nowUs + REQUEST_LIMIT.pauseUs;
    return true;
  }
}
