// explain/cause/diagnose.ts: the one search for the cause of a failure, for every command and every kind of run. It
// finds a suspect, tests it with variations of the run, and tries later releases if no suspect is left.
// Guarantee: a cause is named only if an experiment without it has made the failure disappear.

import type {Budget} from '../repeat/budget.ts';
import type {Cure, Diagnosis} from './failure.ts';
import {searchLaterReleases} from './later-release.ts';
import type {Verdict} from './proof.ts';
import {prove, sampleOf} from './proof.ts';
import type {Repeatable} from './repeatable.ts';
import {isPreventedBy, suspectedBugs} from './suspects.ts';

/** Shares of the remaining budget. Both phases must leave something for the runs without the cause. */
const SAMPLE_SHARE = 0.6;
const LATER_RELEASES_SHARE = 0.9;

/** The diagnosis of a run that passes with this cure, before any proof. */
export function suspicionOf(run: Repeatable, cure: Cure): Diagnosis {
  const act = cure.kind === 'fixes' ? run.conditionOf(cure.ids).act : undefined;
  return {plant: run.plant, cure, certainty: 'possible', act};
}

/** Undefined: the run has no deliberate defect, or fails without it too. */
export async function suspectedDefect(run: Repeatable): Promise<Diagnosis | undefined> {
  const isCause = run.plant !== undefined && (await isPreventedBy(run, {isWithoutPlant: true}));
  return isCause ? suspicionOf(run, {kind: 'no-defect'}) : undefined;
}

/**
 * The first step of diagnose(), which usually takes two runs: the deliberate defect or the known bug without which the
 * run passes. It is enough to sort the failed runs of a campaign, and to guide a shrinker.
 */
export async function findSuspect(run: Repeatable, budget: Budget): Promise<Diagnosis> {
  const defect = await suspectedDefect(run);
  if (defect !== undefined) return defect;
  const found = await suspectedBugs(run, budget);
  const unknown: Diagnosis = {plant: run.plant, cure: undefined, certainty: 'unknown'};
  if (found === undefined) return unknown;
  return found === 'undecided' ? {...unknown, isUndecided: true} : suspicionOf(run, {kind: 'fixes', ...found});
}

/** `suspected`: what findSuspect() has said about this run, or about the run from which this one was shrunk. */
export async function diagnose(run: Repeatable, budget: Budget, suspected?: Diagnosis): Promise<Verdict> {
  const verdict = await search(run, budget, suspected);
  return run.isOpaque === true ? {...verdict, diagnosis: {...verdict.diagnosis, isOpaque: true}} : verdict;
}

async function search(run: Repeatable, budget: Budget, suspected?: Diagnosis): Promise<Verdict> {
  const suspect = suspected ?? (await findSuspect(run, budget));
  const triesReleases = run.releases.length > 0;
  // How often a binary fails decides how many seeds the test of a fix needs.
  if (suspect.cure === undefined && !triesReleases && run.isOpaque !== true)
    return {diagnosis: suspect, sample: {runs: 1, failing: [0]}};
  const sample = await sampleOf(run, budget.shareOfRest(SAMPLE_SHARE));
  const first = await prove(run, suspect, sample, budget);
  const {cure, certainty, isUndecided} = first.diagnosis;
  // The fix of a known bug can help in most runs, although it is not the one that the failure needs.
  const helpsInPart = cure?.kind === 'fixes' && certainty !== 'proven' && (first.cured?.failing.length ?? 0) > 0;
  if (!triesReleases || (cure !== undefined && !helpsInPart)) return first;
  const later = await searchLaterReleases(run, sample, budget.shareOfRest(LATER_RELEASES_SHARE));
  const second = await prove(run, {...later, plant: run.plant}, sample, budget);
  if (helpsInPart) return second.diagnosis.certainty === 'proven' ? second : first;
  // The search among the known bugs has not ended, so the failure is new only if it survives all their fixes.
  const staysOpen =
    second.diagnosis.cure === undefined && isUndecided === true && (await isPreventedBy(run, {fixes: run.bugs}));
  return staysOpen ? first : second;
}
