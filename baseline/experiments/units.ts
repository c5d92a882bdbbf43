// baseline/experiments/units.ts: the experiments that follow from a move that reaches the change. A unit has all that share their
// comparison with the baseline, and a rank that says how soon it is worth making.
import {groupBy} from '../../base/group-by.ts';
import {parseLine} from '../../sim/linux/stall-places.ts';
import {type Action, renamed, SETTLE, type Subject} from './actions/action.ts';
import {type Catalog, changesOf, rankOfMeeting, takesDown} from './actions/catalog.ts';
import {costOf, type Draft, held, inOrder, isEvent, type Pair, type Place, positionsOf, type Site} from './draft.ts';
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
const PLACES_PER_RANK = {request: 10, event: 3} as const;
const PLACES_BEFORE_ERROR = 3;
const FORMS_MAX = 5;
const CHANGED_SUBJECTS: readonly Subject[] = ['keys', 'history', 'leases', 'users', 'members'];

export const holdsOf = ({pair, places}: Unit): Draft[] =>
  pair === undefined ? [] : places.map((place) => held(pair, place));

export const costOfUnit = (unit: Unit): number =>
  [...unit.sequences, ...unit.sequences, ...holdsOf(unit)].reduce((sum, draft) => sum + costOf(draft), 0);

/** Removes the first units, until they cost so much together. */
export function takeUnits(units: Unit[], cost: number): Unit[] {
  let count = 0;
  for (let sum = 0; sum < cost && count < units.length; count++) sum += costOfUnit(units[count] as Unit);
  return units.splice(0, count);
}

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

const namesOf = ({lines}: Reach): string[] => [...new Set(lines.map(({line}) => line))];

/** The two orders; with an event, also the moments inside it. */
const sequencesOf = (pair: Pair): Draft[] =>
  positionsOf(pair)
    .filter((position) => pair.second?.moves[position - 1]?.do !== 'wait' || position === pair.second.moves.length)
    .map((position) => inOrder(pair, position));

/** `seconds`: each with its rank. `rank`: that of the move. */
export function unitsOfPairs(
  reach: Reach,
  places: readonly RankedPlace[],
  seconds: (member: string) => readonly (readonly [Action | undefined, number])[],
): Unit[] {
  const {site, action: first, at} = reach;
  const lines = namesOf(reach);
  const planned = [...groupBy(places, ({member}) => member)].flatMap(([member, own]) => {
    const sorted = own.toSorted((a, b) => a.rank - b.rank);
    return seconds(member).flatMap(([second, rank]) => {
      const perRank =
        PLACES_PER_RANK[isEvent(first) || (second !== undefined && isEvent(second)) ? 'event' : 'request'];
      return sorted.map((place, index) => ({
        second,
        place,
        rank: rank + Math.max(place.rank, (sorted[0]?.rank ?? 0) + Math.floor(index / perRank)),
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

/** Every action of its site, by how closely it concerns the first. */
export function usualSeconds({site, action}: Reach, catalog: Catalog): Parameters<typeof unitsOfPairs>[2] {
  return (member) => [
    [undefined, 0],
    ...catalog.at(site).map((second) => [second, rankOfMeeting(action, second, member)] as const),
  ];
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

const sequenceUnit = (reach: Reach, rank: number, sequences: readonly Draft[]): Unit => ({
  rank,
  sequences,
  lines: namesOf(reach),
  places: [],
});

/** `inner` before the event, and at each moment of it that has a fault. */
function around(site: Site, event: Action, inner: Action): Draft[] {
  const {moves} = event;
  const own = renamed(inner.moves, (name) => (moves.some((move) => move.name === name) ? `${name}, again` : name));
  // A member that is down or frozen takes no request.
  const isOpen = (position: number): boolean => {
    const last = moves[position - 1];
    return last?.do === 'fault' && last.fault.target.who === 'named' && !last.fault.target.names.includes(site.member);
  };
  return [...moves.keys()]
    .filter((position) => position === 0 || isOpen(position))
    .map((position) => ({site, actions: [event, inner], moves: [...moves.toSpliced(position, 0, ...own), SETTLE]}));
}

/** All moves of these actions, one after the other. */
function chain(site: Site, actions: readonly Action[], looks?: Draft['looks']): Draft {
  const moves = actions.flatMap((one, at) => [
    ...renamed(one.moves, (name) => (at === 0 ? name : `${name} (action ${at + 1})`)),
    SETTLE,
  ]);
  return {site, actions, moves, looks};
}

/** Code that remembers its last call meets each other form of its request before and after the usual one. */
function unitsOfRepeats(reach: Reach, rank: number, catalog: Catalog): Unit[] {
  const {site, action} = reach;
  const forms = catalog
    .at(site)
    .filter(
      (one) =>
        one.kind === action.kind &&
        one.isRead !== true &&
        one.usesUpCluster !== true &&
        !one.subjects.includes('users') === !action.subjects.includes('users'),
    );
  const others = forms.filter((one) => one !== action).slice(0, FORMS_MAX);
  return [
    sequenceUnit(reach, rank + 1, [chain(site, [action, ...others], 'restart')]),
    ...others.map((other) => sequenceUnit(reach, rank + 1, [chain(site, [other, action], 'restart')])),
  ];
}

/** Without a hold: what the move leaves must survive each recovery, and a recovery must keep what each change has left. */
export function unitsOfRecovery(reach: Reach, rank: number, catalog: Catalog): Unit[] {
  const {site, action} = reach;
  if (isEvent(action)) {
    const alone = sequenceUnit(reach, rank, [
      {site, actions: [action], moves: [...action.moves, SETTLE], isAlone: true, looks: 'restart'},
    ]);
    const singles = catalog
      .at(site)
      .filter((one) => one.rank === 0 && one.isRead !== true && !isEvent(one) && one.usesUpCluster !== true);
    const time = catalog.at(site).filter((one) => one.kind === 'time' && one.rank === 0 && one !== action);
    return [
      alone,
      // What a recovery has rebuilt must go on working: its timers, and each change.
      ...[...time, ...CHANGED_SUBJECTS.map(changesOf)].map((later, at) =>
        sequenceUnit(reach, rank + Number(at >= time.length), [chain(site, [action, later])]),
      ),
      ...CHANGED_SUBJECTS.map((subject) => sequenceUnit(reach, rank, around(site, action, changesOf(subject)))),
      ...singles.map((inner) => sequenceUnit(reach, rank + RANK_MAX - 1, around(site, action, inner))),
    ];
  }
  const recoveries = [site, {...site, memberCount: 3, member: 'm2'} as const].flatMap((one) =>
    catalog
      .at(one)
      .filter(
        (event) =>
          isEvent(event) && ['snapshot', 'snapshot-restore', 'restart', 'time'].includes(event.kind) && event.rank < 2,
      )
      .map((event) => sequenceUnit(reach, rank + 1 + event.rank + Number(one !== site), around(one, event, action))),
  );
  const restarted = sequenceUnit(reach, rank, [{site, actions: [action], moves: action.moves, looks: 'restart'}]);
  return action.isRead === true ? [] : [restarted, ...unitsOfRepeats(reach, rank, catalog), ...recoveries];
}
