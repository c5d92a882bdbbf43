// cluster/intermediary/promises/watches.ts: a watch of clientv3 lasts until the application cancels it, and no longer.
import {type Finding, finding} from '../../../history/findings/finding.ts';
import {ERR_NO_LEADER} from '../../../server-core/rpctypes/errors.ts';
import type {DriverEvent, DriverEventOf} from '../driver-events.ts';
import type {ClientPromise, Moment} from './promise.ts';

function closed({error, requiresLeader}: DriverEventOf<'watch-closed'>, now: Moment): Finding | undefined {
  if (error === null) return finding('watch-closed-silently', now);
  const isRecoverable = error.code === 'Unavailable' && !(requiresLeader && error.message === ERR_NO_LEADER.message);
  return isRecoverable ? finding('watch-not-resumed', {...now, error: error.message}) : undefined;
}

export class Watches implements ClientPromise {
  /** By call. */
  private readonly wanted = new Map<number, {readonly count: number; readonly atUs: number}>();
  /** By stream. */
  private readonly served = new Map<number, {readonly call: number; count: number}>();

  take(event: DriverEvent, now: Moment): Finding | undefined {
    const {wanted, served} = this;
    if (event.event === 'wanted-watches') wanted.set(event.call, {count: event.count, atUs: now.atUs});
    if (event.event === 'opened' && event.call !== undefined) served.set(event.stream, {call: event.call, count: 0});
    if (event.event === 'ended') served.delete(event.stream);
    const stream = event.event === 'served-watches' ? served.get(event.stream) : undefined;
    if (stream !== undefined && event.event === 'served-watches') stream.count = event.count;
    return event.event === 'watch-closed' ? closed(event, now) : undefined;
  }

  pending(now: Moment): readonly Finding[] {
    return [...this.served.values()].flatMap(({call, count}) => {
      const wanted = this.wanted.get(call);
      if (wanted === undefined || count <= wanted.count) return [];
      const counts = {servedCount: count, wantedCount: wanted.count};
      return [finding('cancelled-watch-remains', {...now, ...counts, agoUs: now.atUs - wanted.atUs})];
    });
  }
}
