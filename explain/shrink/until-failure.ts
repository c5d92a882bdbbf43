// explain/shrink/until-failure.ts: removes the requests that come after a failure. The shrinker keeps them, because a
// longer run fails with more seeds.

import type {Diagnosis, FailedRun} from '../cause/failure.ts';
import {planRepeatable} from '../cause/plan-runs.ts';
import {FAILING_WANTED, sampleOf} from '../cause/proof.ts';
import type {Budget} from '../repeat/budget.ts';
import {FailureTrials} from './failure-trials.ts';
import {withMovesBefore} from './plan-moves.ts';
import {MANY_OPERATIONS} from './shrink-plan.ts';

/** Time that is left after the failure. */
const REST_US = 50_000;
/** Shares of the time after the failure that are kept, the smallest first. */
const RESTS = [0, 0.25];

/** Returns the run itself if too few seeds of the short one fail for a proof. */
export async function untilFailure(run: FailedRun, failure: Diagnosis, budget: Budget): Promise<FailedRun> {
  const endUs = (run.finding.atUs ?? run.plan.safetyUs) + REST_US;
  const restUs = run.plan.safetyUs - endUs;
  if (run.record.statistics.operationCount <= MANY_OPERATIONS || restUs <= 0) return run;
  // Other seeds fail in a later repetition.
  if (run.plan.repeat !== undefined) return run;
  for (const share of RESTS) {
    const short = budget.isSpent ? undefined : endingAt(endUs + Math.round(restUs * share), run, failure);
    if (short === undefined) continue;
    const {failing} = await sampleOf(planRepeatable(short), budget);
    if (failing.length >= FAILING_WANTED) return short;
  }
  return run;
}

/** Undefined: the shorter run passes, or saves less than half of the requests. */
function endingAt(safetyUs: number, run: FailedRun, failure: Diagnosis): FailedRun | undefined {
  const plan = {...withMovesBefore(run.plan, safetyUs), safetyUs};
  const {operations} = run.record;
  if (operations.filter(({callUs}) => callUs < safetyUs).length * 2 > operations.length) return undefined;
  const trials = new FailureTrials(run, failure);
  const record = trials.repeat(plan, run.seed);
  const short = record && trials.failedRun(plan, record);
  return short !== undefined && short.record.operations.length * 2 <= operations.length ? short : undefined;
}
