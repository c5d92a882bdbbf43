// explain/repeat/experiments.ts: runs a plan or a journal for an explanation, and charges the run to the budget.

import {MODEL, type VirtualEngine} from '../../history/engine.ts';
import type {JudgedJournal} from '../../library/journal/judge-journal.ts';
import {judgeJournal} from '../../library/journal/judge-journal.ts';
import {fixableBugsIn} from '../../scenarios/known-bugs/catalogue.ts';
import {type Plan, releasesOf} from '../../scenarios/plan/plan.ts';
import type {RunOptions, RunOutcome} from '../../scenarios/plan/run-plan.ts';
import {runPlan} from '../../scenarios/plan/run-plan.ts';
import {brokenRecord, noteError} from './broken-runs.ts';
import {costOf, costOfRun, spend} from './budget.ts';

export interface Experiment extends Pick<RunOptions, 'seed' | 'plant' | 'fixes' | 'untilEvent' | 'lastPhase'> {
  readonly plan: Plan;
  readonly engine: VirtualEngine;
}

export type Observed = Pick<RunOutcome, 'record' | 'acts'>;

function observe({plan, ...options}: Experiment): Observed {
  try {
    const {record, acts} = runPlan(plan, options);
    return {record, acts};
  } catch (error) {
    return {record: brokenRecord(plan, options.seed, error), acts: []};
  }
}

export function runExperiment(experiment: Experiment): Observed {
  const observed = observe(experiment);
  spend(costOf(observed.record));
  noteError(observed.record);
  return observed;
}

/** Does the plan pass on the model, with all known bugs fixed? An error of etcdsim is no pass, and no reason for a warning. */
export function passesOnModel(plan: Plan, seed: number): boolean {
  const {record} = observe({engine: MODEL, plan, seed, fixes: fixableBugsIn(releasesOf(plan))});
  spend(costOf(record));
  return record.verdict === 'ok';
}

/** The bytes of the inputs count too: they can contain large values, or a whole snapshot. */
export async function runJournal(...given: Parameters<typeof judgeJournal>): Promise<JudgedJournal> {
  const [, {entries}] = given;
  const judged = await judgeJournal(...given);
  spend(costOfRun(judged.port.fingerprint.eventCount, JSON.stringify(entries).length));
  return judged;
}
