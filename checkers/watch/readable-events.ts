// checkers/watch/readable-events.ts: a member that has sent an event has its revision, so a client that reacts to the event with a
// read at the same member finds it. Only one process of the member counts, because the next one may apply the entry again.

import {type Finding, finding} from '../../history/findings/finding.ts';
import type {Operation} from '../../history/operation.ts';
import type {TimelineEvent} from '../../history/timeline.ts';
import type {WatchLog} from '../../history/watch-log.ts';

interface Sent {
  readonly watch: number;
  readonly member: string;
  readonly revision: number;
  /** When its stream was opened, and when the event came. */
  readonly sinceUs: number;
  readonly atUs: number;
}

function eventsOf({id, endpoint, openedUs, entries}: WatchLog): Sent[] {
  let [member, sinceUs] = [endpoint, openedUs];
  return entries.flatMap((entry) => {
    if (entry.kind === 'resumed') [member, sinceUs] = [entry.endpoint, entry.atUs];
    const revision = entry.kind === 'events' ? entry.events.at(-1)?.modRevision : undefined;
    return member === undefined || revision === undefined
      ? []
      : {watch: id, member, revision, sinceUs, atUs: entry.atUs};
  });
}

function firstTooOld(events: readonly Sent[], reads: readonly Operation[], startsUs: readonly number[]): Finding[] {
  let [newest, next]: [Sent | undefined, number] = [undefined, 0];
  for (const {id, callUs, returnUs = callUs, outcome} of reads) {
    const isOfProcess = ({sinceUs}: Sent): boolean => !startsUs.some((us) => sinceUs <= us && us <= returnUs);
    if (newest !== undefined && !isOfProcess(newest)) newest = undefined;
    for (let one = events[next]; one !== undefined && one.atUs < callUs; one = events[++next])
      if (one.revision > (newest?.revision ?? 0) && isOfProcess(one)) newest = one;
    if (newest === undefined || outcome.kind !== 'ok' || outcome.response.revision >= newest.revision) continue;
    const {watch, member, revision} = newest;
    const facts = {watch, member, revision, read: outcome.response.revision, operation: id};
    return [finding('event-before-revision', {...facts, atUs: returnUs, operations: [id]})];
  }
  return [];
}

export function checkReadableEvents(
  watches: readonly WatchLog[],
  operations: readonly Operation[],
  timeline: readonly TimelineEvent[],
): Finding[] {
  const events = watches.flatMap(eventsOf).sort((a, b) => a.atUs - b.atUs);
  return [...Map.groupBy(events, ({member}) => member)].flatMap(([member, own]) => {
    const reads = operations.filter(({outcome}) => outcome.kind === 'ok' && outcome.response.member === member);
    const starts = timeline.filter((event) => event.kind === 'start' && event.member === member);
    const startsUs = starts.map(({atUs}) => atUs);
    return firstTooOld(
      own,
      reads.sort((a, b) => a.callUs - b.callUs),
      startsUs,
    );
  });
}
