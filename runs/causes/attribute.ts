// runs/causes/attribute.ts: the experiments that give one failed run its cause. They cost a few runs, and
// shrink and prove nothing; that is done once for each cause, by its explanation.
// Guarantee: the known bug of a run depends only on that run and the accept file, not on the order of the answers.

import {InputError} from '../../base/input-error.ts';
import {findSuspect, suspicionOf} from '../../explain/cause/diagnose.ts';
import type {Cure, Diagnosis} from '../../explain/cause/failure.ts';
import {findingLike} from '../../explain/cause/failure.ts';
import type {RecordedRun} from '../../explain/cause/record-repeatable.ts';
import {repeatableOf} from '../../explain/cause/record-repeatable.ts';
import {without} from '../../explain/cause/repeatable.ts';
import {isPreventedBy} from '../../explain/cause/suspects.ts';
import {Budget, EXPLANATION_EVENTS} from '../../explain/repeat/budget.ts';
import {isRepeatable} from '../../history/engine.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {isFixable} from '../../server-core/release/released.ts';
import {fixesOf, nameOfCure} from './names.ts';

export interface Attribution {
  readonly diagnosis: Diagnosis;
  /** One of the violations of the run remains without the cause. */
  readonly hasOther: boolean;
}

export interface KnownCauses {
  /** Changes of later releases that explain similar runs. Only an explanation searches for such a change. */
  readonly changes: readonly Cure[];
  /** Known bugs and changes that the user accepts. A violation that they cause is no other failure. */
  readonly accepted: readonly string[];
}

/** The failed run is not shrunk first, so a single experiment can be expensive. */
const SEARCH_EVENTS = 2 * EXPLANATION_EVENTS;

/** `record`: a simulated run of this version, which has failed. */
export async function attribute(record: RunRecord, place: string, known: KnownCauses): Promise<Attribution> {
  const run = await repeatableIn(record, place);
  if (run === undefined)
    return {diagnosis: {plant: record.plant, cure: undefined, certainty: 'unknown'}, hasOther: false};
  return attributionOf(run, record, known);
}

/** For a campaign that must know at once whether a run is accepted. The search is made only if the accepted fixes help. */
export async function causeToAccept(record: RunRecord, accepted: readonly string[] = []): Promise<{cause?: string}> {
  const {verdict, plant, overrides = [], scenario} = record;
  if (accepted.length === 0 || verdict !== 'violation' || plant !== undefined || !isRepeatable({overrides})) return {};
  const run = await repeatableIn(record, scenario);
  if (run === undefined || (await failsDespite(accepted.filter(isFixable), run, record))) return {};
  const cause = nameOfCure((await attributionOf(run, record, {changes: [], accepted})).diagnosis);
  return cause === undefined ? {} : {cause};
}

/** Undefined: it does not fail again, as a case that depends on something outside of the simulation. */
async function repeatableIn(record: RunRecord, place: string): Promise<RecordedRun | undefined> {
  try {
    return await repeatableOf(record, place);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

async function attributionOf(run: RecordedRun, record: RunRecord, known: KnownCauses): Promise<Attribution> {
  const accepted = known.accepted.filter((id) => run.bugs.includes(id));
  const suspect = await findSuspect(run, new Budget(SEARCH_EVENTS));
  const found = suspect.cure === undefined ? ((await changeBehind(run, known)) ?? suspect) : suspect;
  const diagnosis = withOneBug(run, found, accepted);
  const own = fixesOf(diagnosis);
  if (own.length === 0) return {diagnosis, hasOther: false};
  // The experiments were about one symptom, which a second bug can cause too.
  const mayHaveOther =
    new Set(violationsOf(record).map(symptomOf)).size > 1 || !(await isPreventedBy(run, {fixes: own}));
  const fixes = [...new Set([...own, ...accepted])];
  return {diagnosis, hasOther: mayHaveOther && (await failsDespite(fixes, run, record))};
}

/**
 * If only the fixes of several bugs together help, each of them is enough for the failure. Such a run is one more
 * failure of one of these bugs, not a cause of its own. The accepted bugs come last, so that they hide no other.
 */
function withOneBug(run: RecordedRun, found: Diagnosis, accepted: readonly string[]): Diagnosis {
  const {cure} = found;
  if (cure?.kind !== 'fixes' || cure.ids.length === 1 || cure.ids.every((id) => accepted.includes(id))) return found;
  const bug = cure.ids.find((id) => !accepted.includes(id) && run.conditionOf([id]).kind === 'occurred');
  return bug === undefined ? found : suspicionOf(run, {...cure, ids: [bug]});
}

/** The first of the known changes with which the run passes. */
async function changeBehind(run: RecordedRun, {changes, accepted}: KnownCauses): Promise<Diagnosis | undefined> {
  const [from = ''] = run.releases;
  const listed = accepted
    .filter((id) => !KNOWN_BUGS.has(id))
    .map((change): Cure => ({kind: 'later-release', from, release: from, change}));
  for (const cure of [...changes, ...listed])
    if (await isPreventedBy(run, without(cure))) return suspicionOf(run, cure);
  return undefined;
}

const violationsOf = ({findings}: RunRecord) => findings.filter(({kind}) => kind === 'violation');

/** Does one of the violations of the run remain with these fixes? */
async function failsDespite(fixes: readonly string[], run: RecordedRun, record: RunRecord): Promise<boolean> {
  try {
    const fixed = await run.findingsWith({fixes});
    return fixed === undefined || violationsOf(record).some((one) => findingLike(one, fixed) !== undefined);
  } catch (error) {
    if (error instanceof InputError) return true;
    throw error;
  }
}
