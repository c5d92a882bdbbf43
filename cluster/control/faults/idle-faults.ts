// cluster/control/faults/idle-faults.ts: faults of a plan that did nothing: a failpoint that was not reached, no target, a time after the phase with faults.
// They are no findings, but the run has tested less than its plan says. The timeline has a note for each, and the terminal prints them.
import {NEMESIS, noteOf, notesAbout} from '../../../history/notes.ts';
import type {TimelineEvent} from '../../../history/timeline.ts';
import type {ClusterPort} from '../../port.ts';

/** Notes in the timeline that a fault did nothing. `member`: the one it was for, if any. */
export function noteIdleFault(
  {recorder, nowUs}: Pick<ClusterPort, 'recorder' | 'nowUs'>,
  reason: string,
  member = NEMESIS,
): void {
  recorder.event(noteOf(nowUs(), member, {kind: 'idle-fault', reason}));
}

/** A line for each way in which faults did nothing, with their number if there are several. */
export function idleFaults(timeline: readonly TimelineEvent[]): string[] {
  const counts = new Map<string, number>();
  for (const event of notesAbout(timeline, 'idle-fault')) {
    const line = `${event.text}${event.member === NEMESIS ? '' : ` by ${event.member}`}`;
    counts.set(line, (counts.get(line) ?? 0) + 1);
  }
  return [...counts].map(([line, count]) => (count === 1 ? line : `${line} (${count} times)`));
}
