// runs/baseline/runs/compare-failure.ts: does the build before a change have the failure of a run too? The baseline first
// makes the same run. If the builds part before the failure, both keep the past that they share, and get new futures.
// Guarantee: the future in which the failure was found does not count, and neither does a run without a result.

import {InputError} from '../../../base/input-error.ts';
import {
  type FailedRun,
  failedRunIn,
  findingLike,
  mainFinding,
  withFirstFinding,
} from '../../../explain/cause/failure.ts';
import {endingIn, resultOf} from '../../../explain/cause/reach.ts';
import {reducedRun} from '../../../explain/explain.ts';
import {Budget, COMPARISON_EVENTS, REDUCTION_EVENTS} from '../../../explain/repeat/budget.ts';
import {REST_US, withoutTheRest} from '../../../explain/shrink/plan-changes.ts';
import {passesOtherwise} from '../../../history/counted-findings.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {isUnexamined} from '../../../history/left-out.ts';
import type {RunRecord} from '../../../history/run-record.ts';
import {isCasePlan} from '../../../library/journal/record.ts';
import type {BaselineComparison} from '../../../reports/campaign/campaign-report.ts';
import {type Plan, parseRecordedPlan} from '../../../scenarios/plan/plan.ts';
import {validPlan} from '../../../scenarios/plan/valid-plan.ts';
import {stallWithoutCounterpart} from './corresponding-stalls.ts';
import {differenceOf, differenceText, partingOf} from './first-difference.ts';
import {type Pair as RunPair, timeOf, verdictOfPair, viewsOf, wholeRun} from './judge-pair.ts';
import {type Baseline, PairedRuns} from './paired-runs.ts';
import {type Counts, compareSeeds, type Pair} from './significance.ts';

export interface Compared {
  readonly comparison: BaselineComparison;
  /** The smaller run that was compared, so that the explanation need not search for it again. */
  readonly reduced?: Pick<FailedRun, 'plan' | 'seed'> | undefined;
}

export interface CompareOptions {
  readonly baseline: Baseline;
  /** The plan is not reduced, so only a frequent failure is decided. */
  readonly isQuick: boolean;
  /** When the builds part, if the same seed has run on both already without a verdict. */
  readonly partedUs?: number | undefined;
}

/** With so many failures, a few more would be significant. */
const PROMISING_COUNT = 3;
/**
 * The futures begin this long before the builds part. The past was chosen because it fails on one build, and at the last
 * moment a harmless microsecond could still decide an old race in every future.
 */
const LEAD_US = 10_000;

export const notCompared = (why: string): BaselineComparison => ({
  verdict: 'undecided',
  seedCount: 0,
  failedCount: 0,
  baselineFailedCount: 0,
  why,
});

/** What one run with the same seed has shown. */
export const bySameSeed = (verdict: 'old' | 'new', difference?: string): BaselineComparison => ({
  verdict,
  isSameSeed: true,
  seedCount: 1,
  failedCount: 1,
  baselineFailedCount: Number(verdict === 'old'),
  ...(verdict === 'new' && difference !== undefined && {difference}),
});

/** `record`: a failed run of binaries. */
export async function compareFailure(record: RunRecord, path: string, options: CompareOptions): Promise<Compared> {
  const finding = mainFinding(record);
  if (finding === undefined) throw new InputError(`${path}: this run did not fail`);
  if (options.isQuick || isCasePlan(record.plan)) return {comparison: await compare(record, finding, options)};
  const failed = failedRunIn(record, parseRecordedPlan(record.plan, path));
  const small = failed && reducedRun(withFirstFinding(failed), new Budget(REDUCTION_EVENTS));
  if (small === undefined) throw new InputError(`${path}: this run did not fail`);
  const comparison = await compare(small.record, small.finding, {...options, partedUs: undefined});
  return {comparison, reduced: {plan: small.plan, seed: small.seed}};
}

async function compare(record: RunRecord, finding: Finding, options: CompareOptions): Promise<BaselineComparison> {
  const {baseline, isQuick} = options;
  const foundUs = timeOf(finding, record);
  let {partedUs} = options;
  try {
    if (partedUs === undefined) {
      const runs = new PairedRuns(record, baseline);
      const pair: RunPair = [wholeRun(await runs.onBuild()), wholeRun(await runs.onBaseline())];
      const verdict = verdictOfPair(finding, pair);
      const difference = differenceOf(viewsOf(pair));
      if (verdict !== undefined) return bySameSeed(verdict, difference && differenceText(difference));
      partedUs = partingOf(viewsOf(pair))?.atUs ?? foundUs;
    }
  } catch (error) {
    if (error instanceof InputError) return notCompared(error.message);
    throw error;
  }
  // What comes after the failure only costs time, and without it the run stays the same until then.
  const cut = (plan: Plan): Plan => validPlan(withoutTheRest(plan, foundUs + REST_US) ?? plan) ?? plan;
  const fromUs = Math.max(0, Math.min(partedUs, foundUs) - LEAD_US);
  const pairs = futuresOf(finding, new PairedRuns(record, baseline, cut), fromUs);
  return {...(await compareSeeds(pairs, limitOf(isQuick))), fromUs};
}

/** The work counts from now. A comparison that is likely to succeed soon may take twice as much. */
function limitOf(isQuick: boolean): (counts: Counts) => boolean {
  const budget = new Budget(COMPARISON_EVENTS);
  return ({seedCount, failedCount, baselineFailedCount}) => {
    // A failure that the baseline has shown too is probably old, and a smaller plan would not prove that sooner.
    const isRare = seedCount - failedCount > failedCount + 1 && baselineFailedCount === 0;
    return (isQuick && isRare) || budget.until(failedCount >= PROMISING_COUNT ? 2 : 1).isSpent;
  };
}

function futuresOf(like: Finding, runs: PairedRuns, fromUs: number): () => Promise<Pair> {
  let count = 0;
  return async () => {
    const future = {fromUs, salt: `future ${++count}`};
    try {
      const {record: before} = wholeRun(await runs.onBaseline({future}));
      const ending = endingIn(like, resultOf(before), []);
      const hasResult = ending === 'passes' ? passesOtherwise(before) : ending.startsWith('fails');
      if (ending !== 'fails' && isUnexamined(like.check, before.leftOut))
        return 'the processes of the baseline could not be examined';
      if (!hasResult) return `runs of the baseline have no result: ${before.findings[0]?.message}`;
      const {record} = wholeRun(await runs.onBuild({future}));
      const lacked = stallWithoutCounterpart(record.timeline, before.timeline);
      if (lacked !== undefined && ending !== 'fails')
        return `the stall at ${lacked} has no counterpart on the baseline`;
      return {fails: findingLike(like, record) !== undefined, baselineFails: ending === 'fails'};
    } catch (error) {
      if (error instanceof InputError) return error.message;
      throw error;
    }
  };
}
