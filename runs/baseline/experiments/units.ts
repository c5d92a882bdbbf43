// runs/baseline/experiments/units.ts: the experiments that follow from a move that reaches the change. A unit has all that share their
// comparison with the baseline, and a rank that says how soon it is worth making.
import {groupBy} from '../../../base/group-by.ts';
import {parseLine} from '../../../sim/linux/stall-places.ts';
import {type Action, SETTLE} from './actions/action.ts';
import {type Catalog, rankOfMeeting, takesDown, UNRELATED} from './actions/catalog.ts';
import {costOf, type Draft, held, inOrder, isEvent, type Pair, type Place, positionsOf} from './draft.ts';
import type {Lead} from './leads.ts';
import {DISTANCES, type Line, type Places} from './places.ts';
import type {Reach} from './survey.ts';

export interface HeldPlace extends Place {
  /** The lines at which a hold would be alike, with its own. */
  readonly alike: readonly string[];
}

export interface Unit {
  readonly rank: number;
  /** Experiments without a hold. Each is made on both builds. */
  readonly sequences: readonly Draft[];
  /** The lines that they reach. */
  readonly lines: readonly string[];
  readonly pair?: Pair | undefined;
  readonly places: readonly HeldPlace[];
}

export interface RankedPlace extends HeldPlace {
  readonly rank: number;
}

/** The systematic part ends with this rank. */
export const RANK_MAX = 3;
/** So many holds of one pair have the same rank. */
const PLACES_PER_RANK = {request: 10, event: 4} as const;
const PLACES_BEFORE_ERROR = 3;

export const holdsOf = ({pair, places}: Unit): Draft[] =>
  pair === undefined ? [] : places.map((place) => held(pair, place));

/** Those that the baseline makes at once. The two orders explain most holds, so the moments inside an event can wait. */
export const firstSequencesOf = (unit: Unit): readonly Draft[] =>
  isOnlyOfHolds(unit) ? unit.sequences.slice(0, 2) : unit.sequences;

export const costOfUnit = (unit: Unit): number =>
  [...firstSequencesOf(unit), ...(isOnlyOfHolds(unit) ? [] : unit.sequences), ...holdsOf(unit)].reduce(
    (sum, draft) => sum + costOf(draft),
    0,
  );

/**
 * One place for each run of lines between which nothing noticeable happens. A hold just after a changed line is as
 * good as one before it. Later hits of a line rank lower.
 */
export function distinctPlaces({lines}: Pick<Reach, 'lines'>, places: Places): RankedPlace[] {
  return [...groupBy(lines, ({member}) => member)].flatMap(([member, reached]) => {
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
      return Array.from({length: hitCount}, (_, earlier): RankedPlace => {
        const fitting = own.filter((line) => hitsOf(line) > earlier);
        const {name} = fitting.findLast(({distance}) => distance === 'changed') ?? (fitting.at(-1) as Line);
        return {line: name, member, hit: earlier + 1, alike, rank: (isAfterChange ? 0 : nearest) + earlier};
      });
    });
  });
}

export const namesOf = ({lines}: Reach): string[] => [...new Set(lines.map(({line}) => line))];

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

/** Its sequences are costly, and other units have their like. So they only serve to judge its holds. */
export const isOnlyOfHolds = ({pair}: Unit): boolean => pair !== undefined && hasEvent(pair);

/** `seconds`: each with its rank. `rank`: that of the move. */
export function unitsOfPairs(
  reach: Reach,
  places: readonly RankedPlace[],
  seconds: (member: string) => readonly (readonly [Action | undefined, number])[],
): Unit[] {
  const {site, action: first, at} = reach;
  const lines = namesOf(reach);
  const planned = [...groupBy(places, ({member}) => member)].flatMap(([member, own]) => {
    const sorted = [...groupBy(own, ({rank}) => rank)].sort(([a], [b]) => a - b).flatMap(([, same]) => spread(same));
    return seconds(member).flatMap(([second, rank]) => {
      const perRank = PLACES_PER_RANK[hasEvent({first, second}) ? 'event' : 'request'];
      return sorted.map((place, index) => ({
        second,
        place,
        rank: Math.max(0, rank + Math.max(place.rank, (sorted[0]?.rank ?? 0) + Math.floor(index / perRank))),
      }));
    });
  });
  const wanted = planned.filter(({rank}) => rank <= RANK_MAX);
  return [...groupBy(wanted, ({second, rank}) => `${second?.name} ${rank}`).values()].map((same) => {
    const {second, rank} = same[0] as (typeof same)[number];
    const pair = {site, first, at, second};
    return {rank, pair, lines, sequences: sequencesOf(pair), places: same.map(({place}) => place)};
  });
}

const needsPeers = ({kind, usesUpCluster}: Action): boolean =>
  kind === 'partition' || (kind === 'snapshot' && usesUpCluster === true);

/** Every action of its site, by how closely it concerns the first. `near`: the names of those that the code relates to it. */
export function usualSeconds(
  {reach: {site, action}, rank}: Pick<Lead, 'reach' | 'rank'>,
  catalog: Catalog,
  near: ReadonlySet<string>,
): Parameters<typeof unitsOfPairs>[2] {
  // It ranks lower because it is held on one member too, but there it cannot meet these.
  const isRepeated = rank === 1 && !isEvent(action) && site.setting.length === 0;
  const rankOf = (second: Action, member: string): number =>
    Math.min(rankOfMeeting(action, second, member), near.has(second.name) ? 1 : UNRELATED) -
    Number(isRepeated && needsPeers(second));
  return (member) => [[undefined, 0], ...catalog.at(site).map((second) => [second, rankOf(second, member)] as const)];
}

/** The places just before a changed line that nothing has reached, each with the faults that can make a call fail there. */
export function unitsOfErrors(
  reach: Reach,
  all: readonly RankedPlace[],
  unreached: readonly Line[],
  context: {readonly places: Places; readonly catalog: Catalog},
): Unit[] {
  const {places, catalog} = context;
  const before = [...groupBy(unreached, (line) => line.function)].flatMap(([name, lines]) => {
    const first = Math.min(...lines.map((line) => parseLine(line.name).line));
    const earlier = all.filter(
      ({line, hit}) => hit === 1 && places.get(line)?.function === name && parseLine(line).line < first,
    );
    return earlier.sort((a, b) => parseLine(a.line).line - parseLine(b.line).line).slice(-PLACES_BEFORE_ERROR);
  });
  const causesError = ({kind, moves}: Action): boolean =>
    ['kill', 'partition', 'reset-connections'].includes(kind) &&
    moves[0]?.do === 'fault' &&
    moves.every((move) => move.do !== 'wait' || move === SETTLE);
  const seconds = (member: string): (readonly [Action, number])[] =>
    catalog
      .at(reach.site)
      .flatMap((one) =>
        causesError(one) && one.rank < 2 && !takesDown(one, member)
          ? [[one, Number(one.kind !== 'kill')] as const]
          : [],
      );
  return unitsOfPairs(
    reach,
    before.map((place) => ({...place, rank: 0})),
    seconds,
  );
}
