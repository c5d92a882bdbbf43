// library/api/random.ts: random numbers of a case.

/** Random numbers that depend only on the seed of the run. */
export interface Random {
  /** A whole number from 0 to `count - 1`. */
  below(count: number): number;
  /** A whole number from `min` to `max`, both included. */
  between(min: number, max: number): number;
  /** True with a probability of `numerator` in `denominator`. */
  chance(odds: {readonly numerator: number; readonly denominator: number}): boolean;
  /** One of the items. */
  pick<T>(items: readonly T[]): T;
  /** The items in random order, as a new list. */
  shuffle<T>(items: readonly T[]): T[];
  /** Random numbers of their own for a part of the case. Equal names give equal numbers. */
  stream(name: string): Random;
}
