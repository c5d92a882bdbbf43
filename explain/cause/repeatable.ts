// explain/cause/repeatable.ts: all that the search for a cause knows about a failed run: how the run ends if it is
// repeated with one difference. Plans, cases, journals of served clusters and upgrades implement it.

import type {BugAct} from '../../history/acts.ts';
import type {Cure} from './failure.ts';
import type {Move} from './other-release.ts';

/** What differs from the run that failed. */
export interface Difference {
  /** Known bugs that no member has. */
  readonly fixes?: readonly string[] | undefined;
  /** The deliberate defect is switched off. */
  readonly isWithoutPlant?: boolean | undefined;
  readonly move?: Move | undefined;
}

/** The run without that cause. */
export function without(cure: Cure | undefined): Difference {
  if (cure === undefined) return {};
  if (cure.kind === 'no-defect') return {isWithoutPlant: true};
  if (cure.kind === 'fixes') return {fixes: cure.ids};
  return cure.change === undefined ? {move: {from: cure.from, to: cure.release}} : {fixes: [cure.change]};
}

export type Ending =
  /** The same failure occurs. */
  | 'fails'
  /** The run has no violation at all. */
  | 'passes'
  /** The run reaches its end without this failure, but its history has another violation. */
  | 'fails-otherwise'
  /** The run does not reach the service or the failpoint that the failure needs. */
  | 'misses'
  /** Another failure ends the run early. */
  | 'cut-short'
  /** There is no such run, for example because the other release lacks a flag. */
  | 'impossible'
  /** etcdsim itself failed, so the run shows nothing. */
  | 'broken';

/** Whether a run executed the buggy code of a known bug; own-condition.ts describes the three kinds. */
export interface Acted {
  readonly kind: 'occurred' | 'unlisted' | 'absent';
  readonly act?: BugAct | undefined;
}

export interface Repeatable {
  /** The deliberate defect of the run. */
  readonly plant?: string | undefined;
  /** The known bugs that can be switched off, those of the fewest releases first. Empty: the program cannot be changed. */
  readonly bugs: readonly string[];
  /** The members are seen only from outside, so no experiment can show that a bug or a change took part. */
  readonly isOpaque?: boolean;
  /** The releases that a later one can replace. Empty: no other release is tried. */
  readonly releases: readonly string[];
  /** A run costs so little that a proof may have a few more variations than it needs. */
  readonly isCheap: boolean;
  /**
   * Variation 0 is the run itself. The others are similar runs, usually with other seeds. With `mayStopEarly`, the
   * caller only asks whether the failure occurs, so the run may end when the failure is long overdue.
   */
  readonly endingOf: (difference: Difference, variation: number, mayStopEarly?: boolean) => Promise<Ending>;
  /** Did the failed run execute the buggy code of each of these bugs, for the subject of its finding? */
  readonly conditionOf: (ids: readonly string[]) => Acted;
  /** Is the run with this difference identical, event by event, up to the failure? Absent: that cannot be compared. */
  readonly isSameBefore?: ((difference: Difference) => Promise<boolean>) | undefined;
}
