// explain/fix/presence.ts: whether a build has a bug, by how often a reproduction fails on it and on a build that has the bug.
// It is the only statistical test for that: of regressions, fixes, pull requests and the steps of a bisection.
// Guarantee: without runs, the answer is `unknown`.

export type Presence = 'present' | 'absent' | 'unknown';

/** The run that was chosen because it fails does not count. */
export interface Rate {
  readonly runCount: number;
  readonly failedCount: number;
}

/** A comparison looks at its counts after each seed, so a single look must be stricter than its level of 5 %. */
const P_VALUE_MAX = 0.01;
/** For a failure that has never repeated. So many passes show that fewer than 1 % of the seeds fail, with 95 % confidence. */
export const PASSES_MAX = 300;

/** The logarithm, because the rate of many nights has millions of runs. */
function logChoose(count: number, chosen: number): number {
  if (chosen < 0 || chosen > count) return Number.NEGATIVE_INFINITY;
  let sum = 0;
  for (let at = 1; at <= Math.min(chosen, count - chosen); at++) sum += Math.log((count - at + 1) / at);
  return sum;
}

/** Fisher's exact test, one-sided: the chance that `build` gets so few of all failures, if the two do not differ. */
export function pValueOf(withBug: Rate, build: Rate): number {
  const runCount = withBug.runCount + build.runCount;
  const failedCount = withBug.failedCount + build.failedCount;
  const all = logChoose(runCount, build.runCount);
  let chance = 0;
  for (let own = 0; own <= build.failedCount; own++)
    chance += Math.exp(logChoose(failedCount, own) + logChoose(runCount - failedCount, build.runCount - own) - all);
  return Math.min(1, chance);
}

/** A change can make a rare failure frequent. So significance comes first, and one failure of `build` does not show the bug. */
export function presenceOf(withBug: Rate, build: Rate): Presence {
  if (pValueOf(withBug, build) <= P_VALUE_MAX) return 'absent';
  const isAsFrequent = 2 * build.failedCount * withBug.runCount > withBug.failedCount * build.runCount;
  return build.failedCount >= 2 && isAsFrequent ? 'present' : 'unknown';
}

/** Any other build moves the timing, so a rare failure passes many seeds although its bug is still there. */
export function passesNeeded(withBug: Rate): number {
  let runCount = 1;
  while (runCount < PASSES_MAX && presenceOf(withBug, {runCount, failedCount: 0}) !== 'absent') runCount++;
  return runCount;
}
