// checkers/client/watches.ts: a watch of clientv3 lasts until the application cancels it, and no longer.

import type {DriverEvent, DriverEventOf} from '../../history/driver-events.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import type {ClientPromise, Moment} from './promise.ts';

function closed({error, requiresLeader}: DriverEventOf<'watch-closed'>, now: Moment): Finding | undefined {
  if (error === null) return finding('watch-closed-silently', now);
  const isRecoverable = error.code === 'Unavailable' && !(requiresLeader && error.kind === 'no-leader');
  return isRecoverable ? finding('watch-not-resumed', {...now, error: error.message}) : undefined;
}

/** The watches of one stream of a caller. */
interface Wanted {
  readonly count: number;
  readonly atUs: number;
  /** Of the watches that were cancelled while the client waited for the response to a creation. */
  readonly earlyCount: number;
}

export class Watches implements ClientPromise {
  /** By call. */
  private readonly wanted = new Map<number, Wanted>();
  /** By stream to a member. */
  private readonly served = new Map<number, {readonly call: number; count: number}>();

  take(event: DriverEvent, now: Moment): Finding | undefined {
    const {served} = this;
    if (event.event === 'wanted-watches') this.want(event, now);
    if (event.event === 'opened' && event.call !== undefined) served.set(event.stream, {call: event.call, count: 0});
    if (event.event === 'ended') served.delete(event.stream);
    if (event.event === 'served-watches') {
      const stream = served.get(event.stream);
      if (stream !== undefined) stream.count = event.count;
    }
    return event.event === 'watch-closed' ? closed(event, now) : undefined;
  }

  pending(now: Moment): readonly Finding[] {
    return [...this.served.values()].flatMap(({call, count: servedCount}) => {
      const wanted = this.wanted.get(call);
      if (wanted === undefined || servedCount <= wanted.count) return [];
      const {count: wantedCount, atUs, earlyCount} = wanted;
      const wasCreated = servedCount > wantedCount + earlyCount;
      return [
        finding('cancelled-watch-remains', {...now, servedCount, wantedCount, wasCreated, agoUs: now.atUs - atUs}),
      ];
    });
  }

  private want({call, count, wasCreated}: DriverEventOf<'wanted-watches'>, {atUs}: Moment): void {
    const {earlyCount = 0} = this.wanted.get(call) ?? {};
    const servedCount = [...this.served.values()].find((stream) => stream.call === call)?.count ?? 0;
    // A watch that resumes is created again.
    const isEarly = wasCreated === false || (wasCreated === true && servedCount <= count + earlyCount);
    this.wanted.set(call, {count, atUs, earlyCount: earlyCount + Number(isEarly)});
  }
}
