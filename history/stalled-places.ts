// history/stalled-places.ts: the lines and locks at which goroutines of a run were held or stalled.
import {notesAbout} from './notes.ts';
import type {StackFrame, TimelineEvent} from './timeline.ts';

export interface StalledPlace {
  readonly at: 'lines' | 'locks';
  /** `kvstore.go:210` for a line, or `mvcc.(*store).Compact#2` for a lock. */
  readonly name: string;
  /** The place itself. Functions that were inlined there come before it on the stack. */
  readonly frame: StackFrame;
  readonly member: string;
  readonly atUs: number;
}

export const stalledPlacesIn = (timeline: readonly TimelineEvent[]): StalledPlace[] =>
  notesAbout(timeline, 'stalls').flatMap(({about: {at, places}, member, atUs}) =>
    places.flatMap(({name, stack = []}) => {
      const frame = stack.find((one) =>
        at === 'lines' ? name.endsWith(`:${one.line}`) : name.startsWith(`${one.name}#`),
      );
      return frame === undefined ? [] : [{at, name, frame, member, atUs}];
    }),
  );
