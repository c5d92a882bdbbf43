// runs/causes/turns.ts: what the work for causes may begin now, and how its time is divided among the explanations.
// runs/schedule/policy.ts decides the first.
import {EXPLAIN_SECONDS_MIN} from '../../explain/save-explanation.ts';

/** What the threads do beside new runs. */
export type Purpose = 'causes' | 'comparisons' | 'replays' | 'explanations';
export type SecondsByPurpose = Readonly<Record<Purpose, number>>;

/** What may begin now. */
export interface Turns {
  /** Explanations. */
  readonly explains?: boolean;
  /** Thorough comparisons with the baseline, and their pages. Default: as `explains`. */
  readonly compares?: boolean;
  /** For all replays that are left; 0: none may begin. Default: no limit. */
  readonly replaySeconds?: number;
  /** The known failures that a change may fix, which come first, but share the time of the replays. Default: true. */
  readonly triesFixes?: boolean;
  /** For all explanations that are left. */
  readonly explanationSeconds?: number;
  /** New causes may still come, so time is kept for them, and no explanation of an earlier night is continued yet. */
  readonly expectsCauses?: boolean;
  /** The speed of this machine. */
  readonly secondsPerEvent?: number;
}

/** However little an explanation searches, it repeats its run about so often. */
const REPETITIONS_MIN = 8;
/** Of a cluster, in events. */
const WORK_OF_START = 8_000;

interface Wanted {
  readonly secondsLeft: number;
  /** Of the failed run. */
  readonly eventCount: number;
  /** The causes that wait for an explanation, with this one. */
  readonly rivalCount: number;
}

/** The time for the next explanation. 0: it does not fit. Undefined: no time limits it. */
export function secondsToExplain(
  {explanationSeconds, expectsCauses, secondsPerEvent = 0}: Turns,
  {secondsLeft, eventCount, rivalCount}: Wanted,
): number | undefined {
  if (explanationSeconds === undefined) return Number.isFinite(secondsLeft) ? secondsLeft : undefined;
  const least = Math.max(EXPLAIN_SECONDS_MIN, REPETITIONS_MIN * (eventCount + WORK_OF_START) * secondsPerEvent);
  const most = Math.min(explanationSeconds, secondsLeft);
  const own = explanationSeconds / (rivalCount + Number(expectsCauses === true));
  return most < least ? 0 : Math.min(most, Math.max(own, least));
}
