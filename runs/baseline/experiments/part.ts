// runs/baseline/experiments/part.ts: one part of the experiments, which is one run of a campaign of a few seconds.
// Guarantee: it is a function of its task and its seed.
import {must} from '../../../base/assert.ts';
import type {Finding} from '../../../history/findings/finding.ts';
import {labsOf} from './lab.ts';
import {PartSearch} from './part-search.ts';
import {type PartSummary, summaryOf} from './part-summary.ts';
import {plannerOf} from './planner.ts';
import type {ExperimentsTask} from './task.ts';

export interface PartResult {
  readonly summary: PartSummary;
  readonly search: PartSearch;
}

/** `isAccepted`: such a finding does not end the part. One beyond the last makes no experiment. Throws InputError. */
export function makePart(task: ExperimentsTask, seed: number, isAccepted: (finding: Finding) => boolean): PartResult {
  const {index} = task;
  const planner = plannerOf(task);
  const {places} = planner;
  const part = planner.part(index);
  const {plan} = part ?? must(planner.part(planner.partCount - 1), 'there is a part');
  const labs = labsOf(task);
  const search = new PartSearch({...labs, seed, isAccepted, places});
  const traced = new Set(plan.traces.flatMap(({lines}) => lines.map(({line}) => line)));
  // A hold can lead to a line that no action executes by itself.
  const untraced = [...places.values()].filter(({name, distance}) => distance === 'changed' && !traced.has(name));
  search.make(
    part?.sets ?? [],
    untraced.map(({name}) => name),
  );
  const isLast = plan.isComplete && planner.part(index + 1) === undefined;
  const earlier = index === 0 ? undefined : planner.part(index - 1)?.plan;
  const summary = summaryOf({
    search,
    places,
    plan,
    isPlanNew: earlier !== plan,
    index,
    number: part && index,
    partCount: isLast ? planner.partCount : undefined,
  });
  return {summary, search};
}
