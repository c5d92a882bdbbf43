// checkers/client/cancellations.ts: what the application has given up comes to an end.

import {rpcNameOf} from '../../base/rpcs.ts';
import type {DriverEvent} from '../../history/driver-events.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {ClientPromise, Moment} from './promise.ts';

/** The driver reports what has not ended 200 ms after its context. */
const REPORT_US = 300_000;

export class Cancellations implements ClientPromise {
  private readonly outliving = new Map<number, {readonly what: string; readonly sinceUs: number}>();

  take(event: DriverEvent, now: Moment): Finding | undefined {
    if (event.event === 'outlives') this.outliving.set(event.id, {what: rpcNameOf(event.what), sinceUs: now.atUs});
    if (event.event === 'returned') this.outliving.delete(event.id);
    if (event.event !== 'abandoned' || event.deletionCount > 0) return undefined;
    return finding('abandoned-key-remains', {...now, rpc: rpcNameOf(event.method), key: event.key});
  }

  calmUsMin(): number {
    return REPORT_US;
  }

  pending(now: Moment): readonly Finding[] {
    return [...this.outliving.values()].map(({what, sinceUs}) =>
      finding('context-outlived', {...now, what, agoUs: now.atUs - sinceUs}),
    );
  }
}
