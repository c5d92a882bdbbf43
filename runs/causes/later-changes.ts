// runs/causes/later-changes.ts: the changes of later releases that are worth an experiment with a failed run.
import type {Cure} from '../../explain/cause/failure.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import {isFixable} from '../../server-core/release/released.ts';
import type {State} from '../state/state.ts';
import type {Group, KeptRun} from './found.ts';
import {symptomsOf} from './groups.ts';
import {fixesOf} from './names.ts';

/** Those that have fixed the symptom of this run, in this campaign or an earlier one. */
export function laterChangesFor(run: KeptRun, groups: Iterable<Group>, state: State): Cure[] {
  const own = [...groups].map((one) => ({cure: one.diagnosis?.cure, symptoms: symptomsOf(one)}));
  const changes = new Map<string, Cure>();
  // The state can be from a version that knew other changes.
  const earlier = state.causes.filter((one) => fixesOf({cure: one.cure}).every(isFixable));
  for (const {cure, symptoms} of [...own, ...earlier]) {
    if (cure?.kind !== 'later-release' || cure.change === undefined) continue;
    if (symptoms.includes(symptomOf(run.finding))) changes.set(cure.change, cure);
  }
  return [...changes.values()];
}
