// cluster/clients/requests/unsent-requests.ts: requests of a plan that were never sent. Like a fault that did nothing, they are no
// finding, but the run has tested less than its plan says. The timeline has notes for them, and the terminal prints those.
import {NEMESIS, noteOf, notesAbout} from '../../../history/notes.ts';
import type {TimelineEvent} from '../../../history/timeline.ts';
import type {ClusterPort} from '../../port.ts';
import {isApiCall, type PlannedCall, type RequestGroup} from './request-schema.ts';

export const TOO_LATE = 'the phase with faults ended first';
export const PAUSED = 'the operator had paused the traffic';

export function noTarget({target}: RequestGroup): string {
  if (target.who === 'named') return `${target.names.join(' or ')} was no member`;
  return target.who === 'leader' ? 'there was no leader' : 'no member fitted the target';
}

/** For a group that has not begun when the faults end. */
export function whyPending({atUs, when, target}: RequestGroup, nowUs: number): string {
  const leader = target.who === 'next-leader' ? 'a new leader' : undefined;
  const awaited = [when?.label ?? when?.step, when?.state, leader].filter((one) => one !== undefined);
  return awaited.length > 0 && atUs <= nowUs ? `the group waited in vain for ${awaited.join(', then ')}` : TOO_LATE;
}

function countOf(call: PlannedCall): number {
  if (isApiCall(call)) return call.times ?? 1;
  return call.op === 'connect' || call.op === 'http' ? 1 : 0;
}

/** Pauses, and what a client does with its streams, are no requests. */
export function noteUnsent(
  {recorder, nowUs}: Pick<ClusterPort, 'recorder' | 'nowUs'>,
  calls: readonly PlannedCall[],
  reason: string,
): void {
  const count = calls.reduce((sum, call) => sum + countOf(call), 0);
  if (count > 0) recorder.event(noteOf(nowUs(), NEMESIS, {kind: 'unsent-requests', count, reason}));
}

/** A line for each reason. */
export function unsentRequests(timeline: readonly TimelineEvent[]): string[] {
  const byReason = Map.groupBy(notesAbout(timeline, 'unsent-requests'), ({about}) => about.reason);
  return [...byReason].map(([reason, notes]) => {
    const count = notes.reduce((sum, {about}) => sum + about.count, 0);
    return noteOf(0, NEMESIS, {kind: 'unsent-requests', count, reason}).text;
  });
}
