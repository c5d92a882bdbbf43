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

/**
 * The entries that one run considers. Each is drawn by itself, so a new one leaves the others as they were.
 * At least one of them is `enough`, unless the percentages allow none.
 */
export function subsetOf<Name extends string>(
  table: Readonly<Record<Name, Drawn>>,
  random: Random,
  percents: Readonly<Partial<Record<string, number>>> = {},
  isEnough: (name: Name) => boolean = () => true,
): Name[] {
  const percentOf = (name: Name): number => percents[name] ?? percents['*'] ?? table[name].percent;
  const possible = namesOf(table).filter((name) => percentOf(name) > 0);
  if (!possible.some(isEnough)) return [];
  for (let attempt = 0; ; attempt++) {
    const own = random.stream(String(attempt));
    const names = possible.filter((name) => own.stream(name).below(100) < percentOf(name));
    if (names.some(isEnough)) return names;
  }
}

/** At most `count` of those that fit. */
export function fewOf<Name extends string>(
  count: number,
  ...[table, random, percents, fits = () => true]: Parameters<typeof subsetOf<Name>>
): Name[] {
  return random.shuffle(subsetOf(table, random, percents, fits).filter(fits)).slice(0, count);
}
