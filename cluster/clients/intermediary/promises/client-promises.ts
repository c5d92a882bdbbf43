// cluster/clients/intermediary/promises/client-promises.ts: judges one process of the driver by what the documentation of clientv3
// and of its package concurrency promises. history/findings/rules/client.ts has the source of each rule.
import {SECOND_US} from '../../../../base/time-units.ts';
import type {Finding} from '../../../../history/findings/finding.ts';
import {type Phases, waitUntil} from '../../../control/end/phases.ts';
import type {ClusterPort} from '../../../port.ts';
import type {DriverEvent} from '../driver-events.ts';
import {Caches} from './caches.ts';
import {Cancellations} from './cancellations.ts';
import {Endpoints} from './endpoints.ts';
import {KeepAlives} from './keep-alives.ts';
import {LEASE_KEYS} from './lease-keys.ts';
import {Ordering} from './ordering.ts';
import type {ClientPromise, DriverTime, Moment} from './promise.ts';
import {Reconnections} from './reconnections.ts';
import {RETRIES} from './retries.ts';
import {Watches} from './watches.ts';

/** The client needs 12 s to notice a dead connection, and a call that it has to finish can wait on one. */
const PATIENCE_US = 30 * SECOND_US;

export class ClientPromises {
  private readonly port: Pick<ClusterPort, 'nowUs' | 'recorder'>;
  private readonly time: DriverTime;
  private readonly promises: readonly ClientPromise[];
  /** In the driver's free time. */
  private calmUs: number | undefined;

  constructor(port: Pick<ClusterPort, 'nowUs' | 'recorder'>, time: DriverTime) {
    this.port = port;
    this.time = time;
    this.promises = [
      RETRIES,
      new Reconnections(),
      new Watches(),
      new KeepAlives(time),
      new Cancellations(),
      new Ordering(),
      new Endpoints(),
      new Caches(),
      LEASE_KEYS,
    ];
  }

  /** The faults have ended. */
  heal(): void {
    this.calmUs = this.time.freeUs();
  }

  private get now(): Moment {
    return {program: 'clientv3', atUs: this.port.nowUs()};
  }

  take(event: DriverEvent): void {
    for (const promise of this.promises) {
      const found = promise.take(event, this.now);
      if (found !== undefined) this.port.recorder.report(found);
    }
  }

  /** Gives the client time to clean up, and reports what is left. False: the run has ended before. */
  *finish(): Phases<boolean> {
    const {port, promises, time, calmUs = time.freeUs()} = this;
    // The cluster has only just recovered, and so can the client.
    const untilUs = port.nowUs() + Math.max(...promises.map((promise) => promise.calmUsMin?.(this.now) ?? 0));
    if (!(yield {untilUs})) return false;
    const pending = (): Finding[] => promises.flatMap((promise) => promise.pending?.(this.now, calmUs) ?? []);
    const limitUs = time.stalledUs() + PATIENCE_US;
    const end = yield* waitUntil(port, () => pending().length === 0, {limitUs, isCostly: true});
    if (end === 'late') for (const found of pending()) port.recorder.report(found);
    return end !== 'run-ended';
  }
}
