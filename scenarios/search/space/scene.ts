// scenarios/search/space/scene.ts: what the entries of the search draw from, and what they produce.
import type {Random} from '../../../base/random.ts';
import type {Fault, Target} from '../../../cluster/faults/fault-schema.ts';
import type {PlannedCall, RequestGroup} from '../../../cluster/requests/request-schema.ts';
import type {Engine} from '../../../history/engine.ts';
import type {Plan} from '../../plan/plan-schema.ts';

/** A fault, or a group of requests. In an episode, its time counts from the beginning of that episode. */
export type Move = Fault | RequestGroup;

export const isFault = (move: Move): move is Fault => 'kind' in move;

/** What the settings of one fault are drawn from. */
export interface FaultSetting {
  readonly random: Random;
  readonly electionUs: number;
}

/** The faults of one run while they are drawn. */
export interface FaultScene extends FaultSetting {
  /** For faults that are aimed at no member in particular. */
  readonly targets: readonly Target[];
  /** A fault of a kind that this run uses, or else of one of `kinds`. Undefined: there is none. */
  fault(target: Fault['target'], kinds?: readonly Fault['kind'][], durationUs?: number): Fault | undefined;
}

/** One run while it is drawn. */
export interface Scene extends FaultScene {
  /** Its configuration, clients and steps. */
  readonly plan: Plan;
  readonly engine: Engine;
  /** The initial members. */
  readonly names: readonly string[];
  /** So many requests of the kinds that this run uses. Some belong together, so there can be more. */
  calls(count: number): PlannedCall[];
}

export const LEADER: Target = {who: 'leader'};
export const ALL: Target = {who: 'all'};
/** The member of the state that a move has waited for. */
export const SAME: Target = {who: 'same'};
export const named = (...names: string[]): Target => ({who: 'named', names});

export const ANY_TARGETS: readonly Target[] = [
  LEADER,
  LEADER,
  LEADER,
  {who: 'followers', count: 1},
  {who: 'followers', count: 2},
  {who: 'members', count: 1},
  {who: 'members', count: 1},
  {who: 'members', count: 2},
  ALL,
];

/** Each doubling from min to max is equally likely. */
export function anyScale(random: Random, min: number, max: number): number {
  const low = min * 2 ** random.below(Math.max(1, 32 - Math.clz32(Math.floor((max - 1) / min))));
  return random.between(low, Math.min(max, 2 * low));
}

export const oneIn = (random: Random, count: number): boolean => random.below(count) === 0;

export const anyMember = ({random, names}: Scene): Target =>
  names.length > 1 && oneIn(random, 3) ? LEADER : named(random.pick(names));

export const sent = (atUs: number, target: Target, calls: PlannedCall[]): RequestGroup => ({atUs, target, calls});

export const later = (byUs: number, moves: readonly Move[]): Move[] =>
  moves.map((move) => ({...move, atUs: move.atUs + byUs}));

/** An entry of one of the tables. */
export interface Drawn {
  /** The percentage of runs that can use it. Omitting most entries in each run finds more than always using all. */
  readonly percent: number;
}

/** In place of the percentages of a table. `*` stands for the entries that are not named. */
export type Percents<Name extends string> = Readonly<Partial<Record<Name | '*', number>>>;

/** The names of the entries that one run uses. `percents` replaces those of the table. */
export function subsetOf<Name extends string>(
  table: Readonly<Record<Name, Drawn>>,
  random: Random,
  percents: Readonly<Partial<Record<string, number>>> = {},
): Name[] {
  const names = Object.keys(table) as Name[];
  return names.filter(
    (name) => random.stream(name).below(100) < (percents[name] ?? percents['*'] ?? table[name].percent),
  );
}
