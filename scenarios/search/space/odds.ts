// scenarios/search/space/odds.ts: how a run draws from the tables.
import type {Random} from '../../../base/random.ts';

/** Each doubling from min to max is equally likely. */
export function anyScale(random: Random, min: number, max: number): number {
  const low = min * 2 ** random.below(Math.max(1, 32 - Math.clz32(Math.floor((max - 1) / min))));
  return random.between(low, Math.min(max, 2 * low));
}

export const oneIn = (random: Random, count: number): boolean => random.below(count) === 0;

/** An entry of one of the tables. */
export interface Drawn {
  /** The percentage of runs that consider it. Omitting most entries in each run finds more than always using all. */
  readonly percent: number;
}

/** In place of the percentages of a table. `*` stands for the entries that are not named. */
export type Percents<Name extends string> = Readonly<Partial<Record<Name | '*', number>>>;

export const namesOf = <Name extends string>(table: Readonly<Record<Name, unknown>>): Name[] =>
  Object.keys(table).filter((name): name is Name => name in table);

/** The entries that one run considers, in a drawn order. There is at least one, unless none fits or has a percentage. */
export function subsetOf<Name extends string>(
  table: Readonly<Record<Name, Drawn>>,
  random: Random,
  percents: Readonly<Partial<Record<string, number>>> = {},
  fits: (name: Name) => boolean = () => true,
): Name[] {
  const possible = namesOf(table)
    .map((item) => ({item, weight: percents[item] ?? percents['*'] ?? table[item].percent}))
    .filter(({item, weight}) => weight > 0 && fits(item));
  const drawn = possible.filter(({weight}) => random.below(100) < weight).map(({item}) => item);
  return drawn.length > 0 || possible.length === 0 ? random.shuffle(drawn) : [random.pickWeighted(possible)];
}
