// explain/fix/rate.ts: with how many seeds a reproduction must pass before its failure is called fixed. Any other build moves the
// timing, so a rare failure passes many seeds although its bug is still there.

/** How often it has failed while the bug was there. The run that was chosen because it fails does not count. */
export interface Rate {
  readonly runCount: number;
  readonly failedCount: number;
}

/** Other seeds of a reproduction: up to the last time that its cause was seen, and those that have passed since then. */
export interface Trials {
  runCount: number;
  failedCount: number;
  passedCount: number;
}

const CHANCE_MAX = 0.01;
/** For a failure that has never repeated. So many passes show that fewer than 1 % of the seeds fail, with 95 % confidence. */
export const PASSES_MAX = 300;
/** It can be rarer still, so new seeds must not have found it in so many nights either. */
export const QUIET_NIGHTS_MIN = 10;

/** Fisher's exact test: if nothing has changed, how likely is it that all failures are among the earlier runs? */
export function passesNeeded({runCount, failedCount}: Rate): number {
  let chance = 1;
  let count = 0;
  while (chance > CHANCE_MAX && count < PASSES_MAX) {
    count++;
    chance *= (runCount + count - failedCount) / (runCount + count);
  }
  return count;
}

export const triedCountOf = ({runCount, passedCount}: Trials): number => runCount + passedCount;

/** Seeds that have passed while the bug was there only show how rare the failure is. */
export const withCauseSeen = (trials: Trials): Trials => ({...trials, runCount: triedCountOf(trials), passedCount: 0});
