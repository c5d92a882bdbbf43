// runs/baseline/runs/significance.ts: how many seeds a comparison needs. The same futures run on a build and on its
// baseline, until their counts show whether the baseline has the bug.
// Guarantee: if both builds fail equally often, the quick and the thorough comparison of a failed run together call it
// new with a chance below LEVEL. The test of this file computes that chance exactly.
import {type Presence, presenceOf, pValueOf, type Rate} from '../../../explain/fix/presence.ts';
import type {BaselineComparison} from '../../../reports/campaign/campaign-report.ts';

export const LEVEL = 0.05;
export const SEEDS_MAX = 100;
/** With at most one failure in so many seeds, all of them would hardly be enough. */
const SEEDS_OF_HOPELESS = 30;
const WITHOUT_RESULT_MAX = 6;

export type Counts = Pick<BaselineComparison, 'seedCount' | 'failedCount' | 'baselineFailedCount'>;

/** How one seed ends on both builds. A string says why it shows nothing. */
export type Pair = {readonly fails: boolean; readonly baselineFails: boolean} | string;

export const VERDICT_OF_PRESENCE = {present: 'old', absent: 'new', unknown: 'undecided'} as const;

const ratesOf = ({seedCount: runCount, failedCount, baselineFailedCount}: Counts): [Rate, Rate] => [
  {runCount, failedCount},
  {runCount, failedCount: baselineFailedCount},
];

export const presenceInBaseline = (counts: Counts): Presence => presenceOf(...ratesOf(counts));

export function nextStep(counts: Counts): 'new' | 'not-new' | 'more' {
  const {seedCount, failedCount, baselineFailedCount} = counts;
  const presence = presenceInBaseline(counts);
  if (presence === 'absent') return 'new';
  const isHopeless = seedCount >= SEEDS_OF_HOPELESS && failedCount <= 1 && baselineFailedCount === 0;
  return presence === 'present' || isHopeless || seedCount >= SEEDS_MAX ? 'not-new' : 'more';
}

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
  const verdict = VERDICT_OF_PRESENCE[presenceInBaseline(counts)];
  if (verdict === 'new') return {verdict, ...counts, pValue: pValueOf(...ratesOf(counts)), level: LEVEL};
  return {verdict, ...counts, ...(verdict === 'undecided' && {why})};
}
