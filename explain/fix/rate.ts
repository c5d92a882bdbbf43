// explain/fix/rate.ts: the counts of a reproduction that is tried again and again, until it is fixed.

/** Other seeds of a reproduction: up to the last time that its cause was seen, and those that have passed since then. */
export interface Trials {
  runCount: number;
  failedCount: number;
  passedCount: number;
}

/** A failure that has never repeated can be too rare for any count of passes, so new seeds must not have found it in so many nights either. */
export const QUIET_NIGHTS_MIN = 10;

export const triedCountOf = ({runCount, passedCount}: Trials): number => runCount + passedCount;

/** Seeds that have passed while the bug was there only show how rare the failure is. */
export const withCauseSeen = (trials: Trials): Trials => ({...trials, runCount: triedCountOf(trials), passedCount: 0});
