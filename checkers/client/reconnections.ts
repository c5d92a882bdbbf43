// checkers/client/reconnections.ts: clientv3 waits before it opens a stream again that is unavailable.

import {rpcNameOf} from '../../base/rpcs.ts';
import type {DriverEvent} from '../../history/driver-events.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {ClientPromise, Moment} from './promise.ts';

/** After so many failures, each backoff of the client is longer than ten times that pause. */
const ATTEMPTS = 20;
const PAUSE_US_MIN = 1_000;

/** The streams that follow each other for one purpose. */
interface Series {
  /** Undefined: its last stream is open, or has not ended as unavailable. */
  failedUs: number | undefined;
  hastyCount: number;
  /** Of the first stream that was opened without a pause. */
  firstUs: number;
}

export class Reconnections implements ClientPromise {
  private readonly series = new Map<string, Series>();
  private readonly streams = new Map<number, Series>();

  take(event: DriverEvent, now: Moment): Finding | undefined {
    const {atUs} = now;
    if (event.event === 'ended') {
      const series = this.streams.get(event.stream);
      if (series !== undefined) series.failedUs = event.error?.code === 'Unavailable' ? atUs : undefined;
      this.streams.delete(event.stream);
    }
    if (event.event !== 'opened') return undefined;
    const purpose = `${event.client} ${event.call} ${event.method}`;
    const before = this.series.get(purpose);
    const isHasty = before?.failedUs !== undefined && atUs - before.failedUs < PAUSE_US_MIN;
    const series: Series = isHasty
      ? {
          failedUs: undefined,
          hastyCount: before.hastyCount + 1,
          firstUs: before.hastyCount === 0 ? atUs : before.firstUs,
        }
      : {failedUs: undefined, hastyCount: 0, firstUs: atUs};
    this.series.set(purpose, series);
    this.streams.set(event.stream, series);
    if (series.hastyCount !== ATTEMPTS) return undefined;
    const facts = {rpc: rpcNameOf(event.method), count: ATTEMPTS, withinUs: atUs - series.firstUs};
    return finding('reconnects-without-pause', {...now, ...facts});
  }
}
