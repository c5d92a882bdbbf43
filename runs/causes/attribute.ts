// runs/causes/attribute.ts: the experiments that give one failed run its cause. They cost a few runs, and shrink nothing.
// An accept file can make the answer pass a job. Any fix moves the timing, so a run that passes with one is not enough:
// - A bug that has acted, and is known to have the symptom, is the cause if the symptom also stays away with other seeds.
// - Where no table has the symptoms, as for an assertion or the change of a later release, many seeds must prove the cause.
// - Any other bug that has acted counts only if the run with its fix is identical up to the failure.
// Guarantee: the known bug of a run depends only on that run and the accept file, not on the order of the answers.

import {InputError} from '../../base/input-error.ts';
import {findSuspect, suspectedDefect, suspicionOf} from '../../explain/cause/diagnose.ts';
import {type Cure, type Diagnosis, failedRunIn} from '../../explain/cause/failure.ts';
import {isBeyondLuck, isExactCure, isWholeWithout} from '../../explain/cause/proof.ts';
import type {RecordedRun} from '../../explain/cause/record-repeatable.ts';
import {repeatableOf} from '../../explain/cause/record-repeatable.ts';
import {type Repeatable, without} from '../../explain/cause/repeatable.ts';
import {candidatesIn} from '../../explain/cause/suspects.ts';
import {whoseBug} from '../../explain/cause/whose-bug.ts';
import {Budget, EXPLANATION_EVENTS} from '../../explain/repeat/budget.ts';
import {isRepeatable} from '../../history/engine.ts';
import type {CheckName} from '../../history/findings/checks.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {exactSymptomOf} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import {ACT_RULES} from '../../scenarios/known-bugs/acts.ts';
import {parseRecordedPlan} from '../../scenarios/plan/plan.ts';
import {isFixable} from '../../server-core/release/released.ts';
import {type ListedCause, listedBlame} from './listed-causes.ts';
import {fixesOf, nameOfCure} from './names.ts';

export interface Attribution {
  readonly diagnosis: Diagnosis;
  /** Neither the cause nor an accepted one explains one of the violations of the run. */
  readonly hasOther: boolean;
}

export interface KnownCauses {
  /** Changes of later releases that explain similar runs. Only an explanation searches for such a change. */
  readonly changes: readonly Cure[];
  /** Known bugs and changes that the user accepts. A violation that they cause is no other failure. */
  readonly accepted: readonly string[];
  /** Causes of this very build that have the finding of the run. */
  readonly listed?: readonly ListedCause[];
}

/** The failed run is not shrunk first, so a single experiment can be expensive. */
const SEARCH_EVENTS = 2 * EXPLANATION_EVENTS;
/** Other seeds with which the symptom must stay away once the known bugs are fixed. */
const OTHER_SEEDS = {cheap: 4, expensive: 2};

/** Each case, audit and list of steps has expectations of its own, so the table of symptoms cannot have them all. */
const OPEN_CHECKS: readonly CheckName[] = ['expectation', 'audit', 'cluster-life'];

const unknownCause = (plant: string | undefined): Diagnosis => ({plant, cure: undefined, certainty: 'unknown'});

/** `record`: a simulated run of this version, which has failed. */
export async function attribute(record: RunRecord, place: string, known: KnownCauses): Promise<Attribution> {
  const budget = new Budget(SEARCH_EVENTS);
  // The model has no client or proxy of etcd, so no known bug can be switched off in such a run.
  if (record.through !== undefined) return {diagnosis: blameIn(record, place, known, budget), hasOther: false};
  const run = await repeatableIn(record, place);
  if (run === undefined) return {diagnosis: unknownCause(record.plant), hasOther: false};
  const found = await attributionOf(run, known);
  if (found.diagnosis.cure !== undefined) return found;
  // A run that needs a bug is listed with it. But the bug may only open the way for a second one, which has the symptom.
  const failure = run.about(run.violations[0]);
  for (const cure of curesToProve(failure, {changes: [], accepted: []}))
    if (await isBeyondLuck(failure, without(cure), budget))
      return {diagnosis: suspicionOf(failure, cure), hasOther: true};
  return found;
}

/** A case has asked for its intermediary, so its failure keeps that name. */
function blameIn(record: RunRecord, place: string, {listed = []}: KnownCauses, budget: Budget): Diagnosis {
  const run = isCasePlan(record.plan) ? undefined : failedRunIn(record, parseRecordedPlan(record.plan, place));
  const blame = run && (listedBlame(run.plan, listed) ?? whoseBug(run, budget));
  return {...unknownCause(record.plant), isOpaque: true, ...blame};
}

/** For a campaign that must know at once whether a run is accepted. The search is made only if accepted bugs have acted. */
export async function causeToAccept(record: RunRecord, accepted: readonly string[] = []): Promise<{cause?: string}> {
  const {verdict, plant, overrides = [], scenario} = record;
  if (accepted.length === 0 || verdict !== 'violation' || plant !== undefined || !isRepeatable({overrides})) return {};
  const run = await repeatableIn(record, scenario);
  if (run === undefined) return {};
  const known = {changes: [], accepted};
  const mayBeAccepted = (violation: Finding): boolean =>
    curesToProve(run.about(violation), known).some((cure) => fixesOf({cure}).some((id) => accepted.includes(id)));
  if (!run.violations.every(mayBeAccepted)) return {};
  const {diagnosis, hasOther} = await attributionOf(run, known);
  const cause = nameOfCure(diagnosis);
  return cause === undefined || hasOther ? {} : {cause};
}

/** The known bugs of all violations of a run. Undefined: one of the violations has no known cause. */
export async function bugsOfAllViolations(run: RecordedRun): Promise<string[] | undefined> {
  const budget = new Budget(SEARCH_EVENTS);
  const bugs = new Set<string>();
  for (const violation of distinctViolations(run)) {
    const ids = fixesOf(await causeOf(run, violation, {changes: [], accepted: []}, budget));
    if (ids.length === 0) return undefined;
    for (const id of ids) bugs.add(id);
  }
  return [...bugs];
}

/** Attribution.hasOther for the cause that an explanation has found. It has examined a smaller run, which can have another cause. */
export async function hasOtherThan(diagnosis: Diagnosis, record: RunRecord, place: string): Promise<boolean> {
  const accepted = fixesOf(diagnosis);
  if (accepted.length === 0) return false;
  const run = await repeatableIn(record, place);
  const budget = new Budget(SEARCH_EVENTS);
  return run === undefined || !(await areAccepted(run, distinctViolations(run), accepted, budget));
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

/** Names only a cause under which the first violation may be accepted. */
export async function attributionOf(run: RecordedRun, known: KnownCauses): Promise<Attribution> {
  const budget = new Budget(SEARCH_EVENTS);
  const diagnosis = (await suspectedDefect(run)) ?? (await causeOf(run, run.violations[0], known, budget));
  const own = fixesOf(diagnosis);
  if (own.length === 0) return {diagnosis, hasOther: false};
  const accepted = [...new Set([...own, ...known.accepted])];
  const one = withOneBug(run, diagnosis, known.accepted);
  const hasSecondBug = own.some((id) => !fixesOf(one).includes(id) && !known.accepted.includes(id));
  return {
    diagnosis: one,
    hasOther: hasSecondBug || !(await areAccepted(run, distinctViolations(run).slice(1), accepted, budget)),
  };
}

/** The violations, in their order. Those with the same symptom and the same candidates would have the same experiments. */
function distinctViolations(run: RecordedRun): Finding[] {
  const keyOf = (one: Finding): string => [exactSymptomOf(one), ...candidatesIn(run.about(one))].join();
  return [...new Map(run.violations.map((one) => [keyOf(one), one])).values()];
}

async function areAccepted(
  run: RecordedRun,
  violations: readonly Finding[],
  accepted: readonly string[],
  budget: Budget,
): Promise<boolean> {
  for (const violation of violations) {
    const ids = fixesOf(await causeOf(run, violation, {changes: [], accepted}, budget));
    if (ids.length === 0 || !ids.every((id) => accepted.includes(id))) return false;
  }
  return true;
}

async function causeOf(run: RecordedRun, violation: Finding, known: KnownCauses, budget: Budget): Promise<Diagnosis> {
  const failure = run.about(violation);
  const listed = await listedBugBehind(failure, known.accepted, budget);
  if (listed.cure !== undefined) return listed;
  for (const cure of curesToProve(failure, known)) {
    const isUnlisted =
      failure.conditionOf(fixesOf({cure})).kind === 'unlisted' && !OPEN_CHECKS.includes(violation.check);
    const isProven = isUnlisted ? isExactCure(failure, without(cure)) : isBeyondLuck(failure, without(cure), budget);
    if (await isProven) return suspicionOf(failure, cure);
  }
  return listed;
}

/** The search among the bugs that have acted and are known to have the symptom. */
async function listedBugBehind(failure: Repeatable, accepted: readonly string[], budget: Budget): Promise<Diagnosis> {
  const isListed = (ids: readonly string[]): boolean => failure.conditionOf(ids).kind === 'occurred';
  const acted = candidatesIn(failure);
  if (!acted.some((id) => isListed([id]))) return unknownCause(failure.plant);
  // Another bug that has acted stays, unless it is accepted: the table may lack its symptom, and it must not hide either.
  const bugs = failure.bugs.filter((id) => !acted.includes(id) || isListed([id]));
  const fixes = [...new Set([...bugs, ...accepted.filter(isFixable)])].sort();
  if (await recursDespite(fixes, failure)) return unknownCause(failure.plant);
  const conditionOf: Repeatable['conditionOf'] = (ids) => (isListed(ids) ? failure.conditionOf(ids) : {kind: 'absent'});
  return findSuspect({...failure, conditionOf}, budget);
}

/**
 * If only the fixes of several bugs together help, each of them is enough for the failure. Such a run is one more
 * failure of one of these bugs, not a cause of its own. The accepted bugs come last, so that they hide no other.
 */
function withOneBug(run: Repeatable, found: Diagnosis, accepted: readonly string[]): Diagnosis {
  const {cure} = found;
  if (cure?.kind !== 'fixes' || cure.ids.length === 1 || cure.ids.every((id) => accepted.includes(id))) return found;
  const bug = cure.ids.find((id) => !accepted.includes(id));
  return bug === undefined ? found : suspicionOf(run, {...cure, ids: [bug]});
}

async function recursDespite(fixes: readonly string[], failure: Repeatable): Promise<boolean> {
  const wanted = 1 + (failure.isCheap ? OTHER_SEEDS.cheap : OTHER_SEEDS.expensive);
  for (let variation = 0, passed = 0; passed < wanted && variation < 2 * wanted; variation++) {
    const ending = await failure.endingOf({fixes}, variation);
    if (ending === 'fails' || ending === 'broken') return true;
    if (isWholeWithout(ending)) passed++;
  }
  return false;
}

/** Each bug that has acted, and the known changes. A change reports acts only if it fixes a known bug. */
function curesToProve(failure: Repeatable, {changes, accepted}: KnownCauses): Cure[] {
  const [from = ''] = failure.releases;
  const bugs = candidatesIn(failure).map((id): Cure => ({kind: 'fixes', ids: [id], needs: [], evidence: 'likely'}));
  const listed = accepted
    .filter((id) => isFixable(id) && !failure.bugs.includes(id))
    .map((change): Cure => ({kind: 'later-release', from, release: from, change}));
  const mayBe = (id: string): boolean => !(id in ACT_RULES) || failure.conditionOf([id]).kind !== 'absent';
  return failure.isOpaque === true
    ? []
    : [...bugs, ...changes, ...listed].filter((cure) => fixesOf({cure}).every(mayBe));
}
