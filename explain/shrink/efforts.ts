// explain/shrink/efforts.ts: how many seeds the shrinker spends on a change, by what the change is worth and how often the plan fails.

/** How many seeds a change is worth before one of them fails. `firmer`: the change is only wanted if the plan fails more often, and may cost more for that. */
export type Effort = 'once' | 'usual' | 'much' | 'firmer';

/** How many seeds of a plan fail. A plan that fails rarely explains nothing, so it never replaces a firm one. `unknown`: runs cost too much to count. */
export type Frequency = 'unknown' | 'rare' | 'firm' | 'certain';

/** Seeds that may pass before the first one fails. */
export const PASSES_BEFORE: Readonly<Record<Frequency, Readonly<Record<Effort, number>>>> = {
  unknown: {once: 1, usual: 2, much: 8, firmer: 4},
  rare: {once: 1, usual: 2, much: 10, firmer: 4},
  firm: {once: 1, usual: 3, much: 6, firmer: 4},
  certain: {once: 1, usual: 1, much: 3, firmer: 4},
};
/** What those seeds may cost together: so many runs of the best plan, or so many events if that is more. */
export const COST_BEFORE: Readonly<Record<Effort, {readonly runs: number; readonly events: number}>> = {
  once: {runs: 0, events: 0},
  usual: {runs: 0.9, events: 6_000},
  much: {runs: 1.5, events: 16_000},
  firmer: {runs: 3, events: 16_000},
};
/**
 * Seeds that may pass while the witnesses of a plan are gathered. Expensive plans get fewer (PASSES_COST), because the
 * proof will later have to run as many passing seeds for each one that fails.
 */
export const PASSES_MAX: Readonly<Record<Effort, number>> = {once: 5, usual: 5, much: 7, firmer: 5};
export const PASSES_MIN = 3;
export const PASSES_COST = 14_000;
