// explain/bug-report/stalls.ts: where goroutines of a binary stood still at a failure, so that a reader can force the same race.

import type {Finding} from '../../history/findings/finding.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Note, StackFrame} from '../../history/timeline.ts';

/** A goroutine that has just gone on can be the one that fails. */
const AFTER_US = 50_000;
const SHOWN_MAX = 3;

export interface Stall {
  readonly atUs: number;
  readonly delayUs: number;
  readonly stack: readonly StackFrame[];
}

function stallsIn({atUs, about, stack = []}: Note): Stall[] {
  if (about?.kind === 'function-hit' && about.how === 'stall') return [{atUs, delayUs: about.delayUs, stack}];
  if (about?.kind !== 'stalls') return [];
  return about.stalls.map(([beginUs, delayUs, place]) => ({
    atUs: beginUs,
    delayUs,
    stack: about.places[place]?.stack ?? [],
  }));
}

/** The longest first. */
export const stallsAt = ({timeline}: RunRecord, {atUs: foundUs = 0}: Finding): Stall[] =>
  timeline
    .flatMap((event) => (event.kind === 'note' ? stallsIn(event) : []))
    .filter(({atUs, delayUs}) => atUs <= foundUs && foundUs <= atUs + delayUs + AFTER_US)
    .toSorted((a, b) => b.delayUs - a.delayUs);

/** One line for each place. */
export function stallLines(stalls: readonly Stall[]): string[] {
  const lines = stalls.flatMap(({delayUs, stack}) => {
    const frame = stack.find(({name}) => !/^(?:runtime|sync|internal)\b/.test(name));
    if (frame === undefined) return [];
    const file = frame.file.split('/').slice(-2).join('/');
    return [{place: `${file}:${frame.line}, in ${frame.name}`, ms: Math.ceil(delayUs / 1_000)}];
  });
  const longest = [...Map.groupBy(lines, ({place}) => place).values()].flatMap((same) => same.slice(0, 1));
  return longest.slice(0, SHOWN_MAX).map(({place, ms}) => `${ms} ms at ${place}`);
}
