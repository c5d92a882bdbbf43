// runs/testing/trials.ts: answers to trials that make no run.
import type {BaselineComparison} from '../../reports/campaign/campaign-report.ts';
import type {CauseAnswer, TrialTask} from '../causes/tasks.ts';
import {idOf, trialOf} from '../trials/trial.ts';

export const NEW: BaselineComparison = {
  verdict: 'new',
  seedCount: 5,
  failedCount: 5,
  baselineFailedCount: 0,
  pValue: 1 / 252,
  level: 0.05,
};
export const OLD: BaselineComparison = {verdict: 'old', seedCount: 2, failedCount: 2, baselineFailedCount: 2};
export const RARE: BaselineComparison = {verdict: 'undecided', seedCount: 30, failedCount: 1, baselineFailedCount: 0};

/** Each build of the task has this result. */
export const answerOf = ({reproduction, builds}: TrialTask, comparison: BaselineComparison): CauseAnswer => ({
  kind: 'trial',
  trials: builds.map(({name}) => trialOf(reproduction, idOf(name), comparison)),
});
