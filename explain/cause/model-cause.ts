// explain/cause/model-cause.ts: tries the failure of a binary on the model of its release. No bug of a binary can be
// switched off, but those of the model can. Guarantee: the answer is about the model, and proves nothing about the binary.
import {InputError} from '../../base/input-error.ts';
import {MODEL} from '../../history/engine.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runCaseAgain} from '../../library/file/run-file.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {type Plan, parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {Budget, costOf, MODEL_CAUSE_EVENTS, spend} from '../repeat/budget.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {diagnose} from './diagnose.ts';
import {type Diagnosis, findingLike, mainFinding} from './failure.ts';
import {repeatableOf} from './record-repeatable.ts';

const SEEDS_MAX = 40;
/** The rest of the budget is for the search for the cause. */
const SEEDS_SHARE = 0.2;

/** `diagnosis` absent: none of the runs fails in the same way. */
export interface OnModel {
  readonly runCount: number;
  readonly diagnosis?: Diagnosis;
}

/** `records`: failed runs of one failure, which take turns. The model has other timing, so each gets new seeds. */
export async function tryOnModel(records: readonly RunRecord[]): Promise<OnModel> {
  const budget = new Budget(MODEL_CAUSE_EVENTS);
  let runCount = 0;
  for (let seed = 1; seed <= SEEDS_MAX && !budget.until(SEEDS_SHARE).isSpent; seed++) {
    for (const record of records) {
      const [like, run] = [mainFinding(record), await onModel(record, seed)];
      if (like === undefined || run === undefined || run.verdict === 'error') continue;
      runCount++;
      const same = findingLike(like, run);
      if (same === undefined) continue;
      const repeatable = await repeatableOf({...run, findings: [same]}, 'a run of the model');
      return {runCount, diagnosis: (await diagnose(repeatable, budget)).diagnosis};
    }
  }
  return {runCount};
}

/** Undefined: the model cannot make this run. */
async function onModel(record: RunRecord, seed: number): Promise<RunRecord | undefined> {
  try {
    if (!isCasePlan(record.plan))
      return runExperiment({engine: MODEL, plan: withoutFunctions(parseRecordedPlan(record.plan, 'a plan')), seed})
        .record;
    const overrides = record.releases.slice(0, 1).map((value) => ({path: 'cluster.release', value}));
    const run = await runCaseAgain({...record, overrides}, {seed});
    spend(costOf(run));
    // A case can name a binary itself.
    return run.overrides?.length === overrides.length ? run : undefined;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** The model has no Go functions. A crash at one of them becomes a crash at the beginning of the fault. */
function withoutFunctions(plan: Plan): Plan {
  const faults = plan.faults.flatMap((fault): Plan['faults'][number][] => {
    if (fault.kind === 'stalls') return [];
    if (fault.kind !== 'function') return [fault];
    const {how, atUs, durationUs, target, when} = fault;
    return how === 'stall' ? [] : [{kind: how, atUs, durationUs, target, ...(target.who === 'same' && {when})}];
  });
  return {...plan, faults};
}
