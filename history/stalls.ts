// history/stalls.ts: the stalls inside functions that a timeline has, one by one or joined into periods.
import {notesAbout} from './notes.ts';
import type {StalledPlace, TimelineEvent} from './timeline.ts';

export interface MemberStall {
  readonly member: string;
  readonly atUs: number;
  readonly delayUs: number;
  readonly place: StalledPlace;
}

export interface StalledPeriod {
  readonly member: string;
  readonly fromUs: number;
  readonly untilUs: number;
}

/** A goroutine that goes from one stall into the next one this soon has made little progress. */
const GAP_US_MAX = 10_000;

/** In the order of time. */
export const innerStallsIn = (timeline: readonly TimelineEvent[]): MemberStall[] =>
  notesAbout(timeline, 'stalls')
    .flatMap(({member, about: {places, stalls}}) =>
      stalls.flatMap(([atUs, delayUs, index]) => {
        const place = places[index];
        return place === undefined ? [] : [{member, atUs, delayUs, place}];
      }),
    )
    .sort((a, b) => a.atUs - b.atUs);

/** The times in which a member had a stalled goroutine nearly without a break. */
export function stalledPeriodsIn(timeline: readonly TimelineEvent[]): StalledPeriod[] {
  const periods: {member: string; fromUs: number; untilUs: number}[] = [];
  for (const {member, atUs, delayUs} of innerStallsIn(timeline)) {
    const last = periods.findLast((period) => period.member === member);
    if (last === undefined || atUs > last.untilUs + GAP_US_MAX)
      periods.push({member, fromUs: atUs, untilUs: atUs + delayUs});
    else last.untilUs = Math.max(last.untilUs, atUs + delayUs);
  }
  return periods;
}
