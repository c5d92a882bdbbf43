// runs/trials/review.ts: what the trials of one cause say in a review, which is a history of two builds.
// Guarantee: a cause is new if one of its runs is, and old only if every run that is kept is. So an old bug hides no new
// one with the same finding.

import type {Presence} from '../../explain/fix/presence.ts';
import type {BaselineComparison} from '../../reports/campaign/campaign-report.ts';
import type {Group} from '../causes/found.ts';
import {keyOfRun} from '../causes/run-key.ts';
import type {CampaignSpec} from '../spec.ts';
import {comparisonIn, presenceAmong, presenceIn} from './presence.ts';
import {hasExactName, trialsOfGroup} from './table.ts';
import type {Trial} from './trial.ts';

type Spec = Pick<CampaignSpec, 'baseline'>;

const failedCountOf = ({pairs}: Trial): number => pairs?.failedCount ?? 0;

/** For each run, the row that has decided it, or else its best attempt. Those that have failed most often come first. */
export function bestTrials(group: Group, spec: Spec): Trial[] {
  const byRun = Map.groupBy(trialsOfGroup(group, spec), ({reproduction}) => reproduction);
  const bestOf = (rows: Trial[]): Trial[] => {
    const wanted = presenceAmong(rows);
    const own = rows.filter((one) => presenceIn(one) === wanted);
    return own.toSorted((a, b) => Number(a.isThorough === true) - Number(b.isThorough === true)).slice(-1);
  };
  return [...byRun.values()].flatMap(bestOf).sort((a, b) => failedCountOf(b) - failedCountOf(a));
}

/** The row on which the verdict rests. */
export function decisiveTrial(group: Group, spec: Spec): Trial | undefined {
  const trials = bestTrials(group, spec);
  const showing = (wanted: Presence): Trial[] => trials.filter((one) => presenceIn(one) === wanted);
  const unknown = showing('unknown');
  return [
    ...(hasExactName(group) ? showing('present') : []),
    ...showing('absent'),
    ...unknown.filter(({isThorough}) => isThorough !== true),
    ...unknown,
    ...showing('present'),
  ][0];
}

/** Undefined: no trial has ended, or all that have are old and a run still waits for its own. */
export function comparisonOf(group: Group, spec: Spec): BaselineComparison | undefined {
  const trial = decisiveTrial(group, spec);
  const comparison = trial && comparisonIn(trial);
  if (comparison === undefined || comparison.verdict === 'new') return comparison;
  if (comparison.verdict === 'old' && hasExactName(group)) return comparison;
  const tried = new Set(group.trials?.map(({reproduction}) => reproduction));
  const waits = group.runs.some((run) => run.twinVerdict === undefined && !tried.has(keyOfRun(run)));
  if (comparison.verdict === 'old') return waits ? undefined : comparison;
  return waits || trial?.isThorough !== true ? {...comparison, isUnfinished: true} : comparison;
}

export const isFinal = (comparison: BaselineComparison | undefined): boolean =>
  comparison !== undefined && comparison.isUnfinished !== true;
