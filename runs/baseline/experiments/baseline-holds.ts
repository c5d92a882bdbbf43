// runs/baseline/experiments/baseline-holds.ts: where to hold the baseline, to see whether it can do what a hold of the build has shown.
// Lines move between builds, so these are all lines that the held move passes in the same functions.

import type {GoFrame} from '../../../base/go-process.ts';
import {SETTLE} from '../../../scenarios/search/space/moves.ts';
import {parseLine} from '../../../sim/linux/traps/stall-places.ts';
import {type Draft, inOrder, type Pair, type Place} from './draft.ts';
import type {Lab} from './lab.ts';
import {linesOfFunctions, type Places} from './places.ts';
import {distinctPlaces} from './sets.ts';
import {joinedLines, TRACE_SEED} from './trace.ts';

/** The frames of a held goroutine in whose functions the baseline is held. */
const FRAME_COUNT = 4;

/** `held`: the draft with the hold of the build. `stack`: of its goroutine. The nearest place comes first. */
export type BaselineHolds = (pair: Pair, held: Draft, stack: readonly GoFrame[]) => Place[];

type Located = Place & {readonly function: string | undefined};

export function baselineHoldsOf(build: Lab, baseline: Lab, places: Places): BaselineHolds {
  const changed = [...places.values()].filter(({distance}) => distance === 'changed').map((line) => line.function);
  const known = new Map<Pair, Map<string, Located[]>>();

  function traced(pair: Pair, {actions, hold}: Draft, frames: readonly GoFrame[]): Located[] {
    const lines = linesOfFunctions(
      baseline.side.build,
      new Set([...frames.map(({name}) => name), ...changed]),
      build.side.build,
    );
    const alone = inOrder({...pair, second: undefined}, 0);
    const draft: Draft = {...alone, actions, moves: [...alone.moves.slice(0, pair.at + 1), SETTLE], looks: 'none'};
    const {reached} = baseline.alone(draft, {seed: TRACE_SEED, lines: lines.map(({name}) => name)});
    const own = joinedLines(reached.slice(pair.at)).filter(({member}) => member === hold?.member);
    const byName = new Map(lines.map((line) => [line.name, line]));
    return distinctPlaces({lines: own}, byName).map((place) => ({
      ...place,
      function: byName.get(place.line)?.function,
    }));
  }

  return (pair, held, stack) => {
    const frames = stack.slice(0, FRAME_COUNT);
    const ofPair = known.get(pair) ?? new Map<string, Located[]>();
    const key = `${held.hold?.member} ${frames[0]?.name}`;
    const all = ofPair.get(key) ?? traced(pair, held, frames);
    known.set(pair, ofPair.set(key, all));
    const depthOf = (place: Located): number => {
      const depth = frames.findIndex(({name}) => name === place.function);
      return depth < 0 ? FRAME_COUNT : depth;
    };
    const gapOf = (place: Located): number =>
      Math.abs(parseLine(place.line).line - (frames[depthOf(place)]?.line ?? 0));
    const isOtherPass = (place: Located): number => Number(place.hit !== held.hold?.hit);
    return all.toSorted((a, b) => isOtherPass(a) - isOtherPass(b) || depthOf(a) - depthOf(b) || gapOf(a) - gapOf(b));
  };
}
