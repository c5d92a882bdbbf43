// runs/baseline/runs/significance.ts: is a failure new? The same futures run on a build and on its baseline, and after each
// one a one-sided Fisher's exact test compares how many have failed.
// Guarantee: if both builds fail equally often, the quick and the thorough comparison of a failed run together call it
// new with a chance below LEVEL. The test of this file computes that chance exactly.
import type {BaselineComparison} from '../../../reports/campaign/campaign-report.ts';

export const LEVEL = 0.05;
/** Each look at the counts is another chance to be wrong, so a single one must be stricter than the level. */
const P_VALUE_MAX = 0.01;
export const SEEDS_MAX = 100;
/** With at most one failure in so many seeds, all of them would hardly be enough. */
const SEEDS_OF_HOPELESS = 30;
const WITHOUT_RESULT_MAX = 6;

export type Counts = Pick<BaselineComparison, 'seedCount' | 'failedCount' | 'baselineFailedCount'>;

/** How one seed ends on both builds. A string says why it shows nothing. */
export type Pair = {readonly fails: boolean; readonly baselineFails: boolean} | string;

function choose(count: number, chosen: number): number {
  let ways = chosen > count ? 0 : 1;
  for (let at = 1; at <= chosen && ways > 0; at++) ways = (ways * (count - chosen + at)) / at;
  return ways;
}

/** The chance that the build gets at least this many of all failures, if the builds do not differ. */
export function pValueOf({seedCount, failedCount, baselineFailedCount}: Counts): number {
  const total = failedCount + baselineFailedCount;
  let ways = 0;
  for (let own = failedCount; own <= total; own++) ways += choose(seedCount, own) * choose(seedCount, total - own);
  return Math.min(1, ways / choose(2 * seedCount, total));
}

/** One failure of the baseline is also what a rare bug gives that the change has made frequent. */
const isClearlyOld = ({failedCount, baselineFailedCount}: Counts): boolean =>
  baselineFailedCount >= 2 && 2 * baselineFailedCount > failedCount;

/** What follows from the counts. A regression can make a rare failure frequent, so significance comes first. */
export function nextStep(counts: Counts): 'new' | 'not-new' | 'more' {
  const {seedCount, failedCount, baselineFailedCount} = counts;
  if (pValueOf(counts) <= P_VALUE_MAX) return 'new';
  const isHopeless = seedCount >= SEEDS_OF_HOPELESS && failedCount <= 1 && baselineFailedCount === 0;
  return isClearlyOld(counts) || isHopeless || seedCount >= SEEDS_MAX ? 'not-new' : 'more';
}

export const verdictOfCounts = (counts: Counts): BaselineComparison['verdict'] =>
  nextStep(counts) === 'new' ? 'new' : isClearlyOld(counts) ? 'old' : 'undecided';

/** Runs pairs until the answer is clear, or `givesUp`. Giving up can only prevent a verdict, so any rule may do it. */
export async function compareSeeds(
  nextPair: () => Promise<Pair>,
  givesUp: (counts: Counts) => boolean,
): Promise<BaselineComparison> {
  const counts = {seedCount: 0, failedCount: 0, baselineFailedCount: 0};
  let withoutResultCount = 0;
  let why: string | undefined;
  while (nextStep(counts) === 'more' && withoutResultCount <= WITHOUT_RESULT_MAX + counts.seedCount) {
    const pair = await nextPair();
    if (typeof pair === 'string') {
      withoutResultCount++;
      why = pair;
    } else {
      counts.seedCount++;
      counts.failedCount += Number(pair.fails);
      counts.baselineFailedCount += Number(pair.baselineFails);
    }
    if (givesUp(counts)) break;
  }
  const verdict = verdictOfCounts(counts);
  if (verdict === 'new') return {verdict, ...counts, pValue: pValueOf(counts), level: LEVEL};
  return {verdict, ...counts, ...(verdict === 'undecided' && {why})};
}
