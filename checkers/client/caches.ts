// checkers/client/caches.ts: a cache becomes ready again when the faults are over.

import type {DriverEvent} from '../../history/driver-events.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {ClientPromise, Moment} from './promise.ts';

export class Caches implements ClientPromise {
  /** Of those that are not ready. */
  private readonly sinceUs = new Map<number, number>();

  take(event: DriverEvent, {atUs}: Moment): undefined {
    if (event.event !== 'cache') return;
    if (event.isReady) this.sinceUs.delete(event.id);
    else this.sinceUs.set(event.id, atUs);
  }

  pending(now: Moment): readonly Finding[] {
    return [...this.sinceUs.values()].map((us) => finding('cache-not-ready', {...now, forUs: now.atUs - us}));
  }
}
