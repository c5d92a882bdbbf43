// runs/causes/search-first.ts: how much time the work for causes gets while new seeds are left.
// The runs that name the cause of a failed run, and its first comparison with the baseline, are always made: they decide the verdict.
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
  /** The same for explanations. */
  readonly explanationSeconds?: number;
  /** New causes may still come, so time is kept for them, and no explanation of an earlier night is continued yet. */
  readonly expectsCauses?: boolean;
  /** The speed of this machine. */
  readonly secondsPerEvent?: number;
}

export interface Progress {
  readonly threadCount: number;
  /** Infinity without a time limit. */
  readonly limitSeconds: number;
  readonly secondsLeft: number;
  /** Of the runs that have ended. */
  readonly runSeconds: number;
  readonly runWork: number;
  /** With all the time that running tasks may take. */
  readonly promised: SecondsByPurpose;
  /** The threads that replay, explain or compare thoroughly. */
  readonly longCount: number;
}

/** Of all threads' time, for replays and explanations. The rest of their quarter is for the start, and for runs that pass a limit. */
const PART = 0.2;
/** A task cannot stop within a run, so it can pass its limit. At this part, its thread is ended. */
const PART_MAX = 0.23;
/** Of the first part. Open causes must not keep new ones from being explained. */
const PART_OF_REPLAYS = 0.5;
/** Comparisons get as much time as the runs, and this much more, so that the first one begins at once. */
const HEAD_START_SECONDS = 60;
/** Enough for most explanations. A campaign of hours must not keep its reader waiting for the first. */
const ADVANCE_SECONDS_MAX = 120;

export function searchFirst({
  threadCount,
  limitSeconds,
  secondsLeft,
  runSeconds,
  runWork,
  promised,
  longCount,
}: Progress): Turns {
  const used = promised.replays + promised.explanations;
  const hasThread = longCount < threadCount / 2;
  const isDue = hasThread && used < (runSeconds + used) / 4;
  // Without a time limit, explanations follow the last run. Then no timing decides which run each one takes.
  if (!Number.isFinite(limitSeconds)) return {explains: false, replaySeconds: isDue ? limitSeconds : 0};
  const total = PART * limitSeconds * threadCount;
  const left = isDue ? Math.max(0, total - used) : 0;
  const expectsCauses = secondsLeft > limitSeconds / 2;
  // Most bugs are found in the first minutes, so there an explanation begins only when the runs have earned its time.
  const isEarned = !expectsCauses || runSeconds / 3 - used >= Math.min(left / 2, ADVANCE_SECONDS_MAX);
  return {
    explains: left > 0 && isEarned,
    compares: hasThread && promised.comparisons < runSeconds + HEAD_START_SECONDS,
    replaySeconds: Math.max(0, Math.min(left, PART_OF_REPLAYS * total - promised.replays)),
    explanationSeconds: left,
    secondsPerEvent: runWork > 0 ? runSeconds / runWork : 0,
    expectsCauses,
  };
}

export const isOverdrawn = (
  {replays, explanations}: SecondsByPurpose,
  limitSeconds: number,
  threadCount: number,
): boolean => replays + explanations >= PART_MAX * limitSeconds * threadCount;

/** However little an explanation searches, it repeats its run about so often. */
const REPETITIONS_MIN = 8;
/** Of a cluster, in events. */
const WORK_OF_START = 8_000;
/** With less, most of the time would go to those repetitions, so fewer causes are explained. */
const SECONDS_WANTED = 40;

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
  return most < least ? 0 : Math.min(most, Math.max(own, least, SECONDS_WANTED));
}
