// runs/baseline/experiments/sets.ts: the experiments with holds that follow from the trace of an action. A set has all that share their
// comparison with the baseline. Its distance says how far it is from what most likely shows a mistake in the change.
import type {Action} from './actions/action.ts';
import {type Catalog, distanceBetween} from './actions/catalog.ts';
import {costOf, type Draft, held, inOrder, isEvent, type Pair, type Place, positionsOf} from './draft.ts';
import {DISTANCES, type Line, type Places} from './places.ts';
import type {Trace} from './trace.ts';

export interface HeldPlace extends Place {
  /** The lines at which a hold would be alike, with its own. */
  readonly alike: readonly string[];
}

export interface ExperimentSet {
  readonly distance: number;
  /** Experiments without a hold. Each is made on both builds. */
  readonly sequences: readonly Draft[];
  /** The lines that they trace. */
  readonly lines: readonly string[];
  readonly pair?: Pair | undefined;
  readonly places: readonly HeldPlace[];
}

export interface DistantPlace extends HeldPlace {
  readonly distance: number;
}

/** Farther experiments are not made. */
export const DISTANCE_MAX = 3;
/** Each further set of one pair is one step farther, so that every pair gets some holds before any gets all. */
const HOLDS_PER_SET = {request: 10, event: 4} as const;

export const holdsOf = ({pair, places}: ExperimentSet): Draft[] =>
  pair === undefined ? [] : places.map((place) => held(pair, place));

/** Those that the baseline makes at once. The two orders explain most holds, so the moments inside an event can wait. */
export const firstSequencesOf = (set: ExperimentSet): readonly Draft[] =>
  pairHasEvent(set) ? set.sequences.slice(0, 2) : set.sequences;

export const costOfSet = (set: ExperimentSet): number =>
  [...firstSequencesOf(set), ...(pairHasEvent(set) ? [] : set.sequences), ...holdsOf(set)].reduce(
    (sum, draft) => sum + costOf(draft),
    0,
  );

/**
 * One place for each run of lines between which nothing noticeable happens. A hold just after a changed line is as
 * good as one before it. A later pass of a line is one step farther.
 */
export function distinctPlaces({lines}: Pick<Trace, 'lines'>, places: Places): DistantPlace[] {
  return [...Map.groupBy(lines, ({member}) => member)].flatMap(([member, reached]) => {
    const runs: {readonly lines: Line[]; hitCount: number; readonly isAfterChange: boolean}[] = [];
    let before: Line | undefined;
    for (const {line: name, hitCount} of reached) {
      const line = places.get(name);
      if (line === undefined) continue;
      const isAlike = before !== undefined && !before.isNoticeable && before.function === line.function;
      if (!isAlike) runs.push({lines: [], hitCount, isAfterChange: before?.distance === 'changed'});
      const run = runs.at(-1) as (typeof runs)[number];
      run.lines.push(line);
      run.hitCount = Math.max(run.hitCount, hitCount);
      before = line;
    }
    return runs.flatMap(({lines: own, hitCount, isAfterChange}) => {
      const nearest = Math.min(...own.map(({distance}) => DISTANCES.indexOf(distance)));
      const hitsOf = ({name}: Line): number => reached.find(({line}) => line === name)?.hitCount ?? 0;
      const alike = own.map(({name}) => name);
      return Array.from({length: hitCount}, (_, earlier): DistantPlace => {
        const fitting = own.filter((line) => hitsOf(line) > earlier);
        const {name} = fitting.findLast(({distance}) => distance === 'changed') ?? (fitting.at(-1) as Line);
        return {line: name, member, hit: earlier + 1, alike, distance: (isAfterChange ? 0 : nearest) + earlier};
      });
    });
  });
}

export const linesOfTrace = ({lines}: Trace): string[] => [...new Set(lines.map(({line}) => line))];

/** The two orders; with an event, also the moments inside it. */
const sequencesOf = (pair: Pair): Draft[] =>
  positionsOf(pair)
    .filter((position) => pair.second?.moves[position - 1]?.do !== 'wait' || position === pair.second.moves.length)
    .map((position) => inOrder(pair, position));

/** The middle first, and then the middles of the rest. A race has a window of several lines, which neighbours would all miss. */
function spread<T>(items: readonly T[]): T[] {
  const order: T[] = [];
  const parts = [items];
  for (const part of parts) {
    if (part.length === 0) continue;
    const middle = part.length >> 1;
    order.push(part[middle] as T);
    parts.push(part.slice(middle + 1), part.slice(0, middle));
  }
  return order;
}

const hasEvent = ({first, second}: Pick<Pair, 'first' | 'second'>): boolean =>
  isEvent(first) || (second !== undefined && isEvent(second));

/** Its sequences are costly, and other sets have their like. So they only serve to judge its holds. */
export const pairHasEvent = ({pair}: ExperimentSet): boolean => pair !== undefined && hasEvent(pair);

/** `concurrent`: the actions that can happen during a hold on that member, each with its distance. */
export function setsOfPairs(
  trace: Trace,
  places: readonly DistantPlace[],
  concurrent: (member: string) => readonly (readonly [Action | undefined, number])[],
): ExperimentSet[] {
  const {site, action: first, at} = trace;
  const lines = linesOfTrace(trace);
  const planned = [...Map.groupBy(places, ({member}) => member)].flatMap(([member, own]) => {
    const sorted = [...Map.groupBy(own, ({distance}) => distance)]
      .sort(([a], [b]) => a - b)
      .flatMap(([, same]) => spread(same));
    return concurrent(member).flatMap(([second, distance]) => {
      const perSet = HOLDS_PER_SET[hasEvent({first, second}) ? 'event' : 'request'];
      return sorted.map((place, index) => ({
        second,
        place,
        distance: Math.max(
          0,
          distance + Math.max(place.distance, (sorted[0]?.distance ?? 0) + Math.floor(index / perSet)),
        ),
      }));
    });
  });
  const wanted = planned.filter(({distance}) => distance <= DISTANCE_MAX);
  return [...Map.groupBy(wanted, ({second, distance}) => `${second?.name} ${distance}`).values()].map((same) => {
    const {second, distance} = same[0] as (typeof same)[number];
    const pair = {site, first, at, second};
    return {distance, pair, lines, sequences: sequencesOf(pair), places: same.map(({place}) => place)};
  });
}

/** The traced move is held at each of its places, while each action of its cluster happens, or none. `distance`: of its trigger. */
export function setsOfHolds(
  trace: Trace,
  distance: number,
  {places, catalog, isAimed}: {readonly places: Places; readonly catalog: Catalog; readonly isAimed: boolean},
): ExperimentSet[] {
  const own = distinctPlaces(trace, places).map((place) => ({
    ...place,
    distance: distance + (isAimed ? place.distance : place.hit - 1),
  }));
  return setsOfPairs(trace, own, (member) => [
    [undefined, 0],
    ...catalog.at(trace.site).map((second) => [second, distanceBetween(trace.action, second, member)] as const),
  ]);
}
