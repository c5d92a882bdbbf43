// cluster/clients/intermediary/client-promises.ts: gives the events of one process of the driver to checkers/client/,
// and at the end of a run waits until the client has had the time to keep its promises.

import {SECOND_US} from '../../../base/time-units.ts';
import type {ClientPromise, DriverTime, Moment} from '../../../checkers/client/promise.ts';
import {promisesOf} from '../../../checkers/client/promises.ts';
import type {DriverEvent} from '../../../history/driver-events.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {type Phases, waitUntil} from '../../control/end/phases.ts';
import type {ClusterPort} from '../../port.ts';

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
    this.promises = promisesOf(time);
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
