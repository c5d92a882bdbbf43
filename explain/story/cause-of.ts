// explain/story/cause-of.ts: the diagnosis of a failure as a part of its document (reports/story/story.ts).

import {findPlant} from '../../cluster/plants.ts';
import type {Identity} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import type {Cause} from '../../reports/story/story.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import type {Diagnosis} from '../cause/failure.ts';
import {changeNamed} from '../cause/ledger-changes.ts';
import {publicBugOf} from '../cause/public-bug.ts';

export function causeOf(diagnosis: Diagnosis): Cause {
  const {plant = '', cure, certainty, isUndecided, doubt, alsoIn, hiddenBy, isOpaque} = diagnosis;
  if (cure === undefined)
    return isUndecided === true ? {kind: 'undecided', certainty} : {kind: 'new', certainty, alsoIn, hiddenBy, isOpaque};
  if (cure.kind === 'no-defect') return {kind: 'defect', certainty, name: plant, summary: findPlant(plant).summary};
  if (cure.kind === 'fixes') return bugCause(cure.ids, {certainty, doubt, isExact: cure.evidence === 'exact'});
  const {from, release, change} = cure;
  return {
    kind: 'later-release',
    certainty,
    release,
    change: change === undefined ? undefined : changeNamed(change, from),
  };
}

type BugCause = Extract<Cause, {kind: 'known-bug'}>;

export function bugCause(ids: readonly string[], verdict: Pick<BugCause, 'certainty' | 'isExact' | 'doubt'>): BugCause {
  const bugs = ids.flatMap((id) => KNOWN_BUGS.get(id) ?? []);
  const [first] = bugs;
  return {
    kind: 'known-bug',
    ids,
    title: bugs.map(({title}) => title).join('; '),
    affects: first?.affects ?? '',
    workaround: first?.workaround ?? '',
    ...verdict,
    ...(bugs.every(({isByDesign}) => isByDesign === true) ? {isByDesign: true} : {}),
  };
}

/** For the failure of a binary. Undefined: the plan of no known bug fails like it. */
export function publicCauseOf(finding: Identity, record: RunRecord): BugCause | undefined {
  const id = publicBugOf(finding, record, record);
  return id === undefined ? undefined : {...bugCause([id], {certainty: 'proven'}), isShownByPlan: true};
}
