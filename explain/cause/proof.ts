// explain/cause/proof.ts: the one rule that says how certain a cause is.
// - proven: at least six variations of the run fail, and none of the same ones without the cause; or the run without
//   the cause is identical up to the failure, and then passes. A known bug must also have executed its buggy code.
// - possible: the run passes without the cause, but a part of the proof is missing. A known bug must be known to
//   have this symptom.
// - unknown: no experiment has made the run pass.

import type {Budget} from '../repeat/budget.ts';
import type {Cure, Diagnosis} from './failure.ts';
import type {Difference, Ending, Repeatable} from './repeatable.ts';
import {without} from './repeatable.ts';

/** That this many failures all disappear by chance happens in fewer than 1 of 100 cases. */
export const FAILING_WANTED = 6;
/** Cheap runs are sampled in steps of this size, which gives round figures. */
const SAMPLE_STEP = 10;
const SAMPLE_MAX = 160;
/** If no other variation among so many fails, the largest sample will not be enough either. */
const SAMPLE_OF_HOPELESS = 60;

/** The first variations of the unchanged run. */
export interface Sample {
  readonly runs: number;
  /** The variations that fail; the first is 0, the run itself. */
  readonly failing: readonly number[];
}

/** The variations of a sample, repeated with one difference. */
export interface Comparison extends Sample {
  /** No run has any violation. */
  readonly isClean: boolean;
  /** etcdsim itself failed in some runs, which `runs` does not count. */
  readonly hasBroken: boolean;
}

/** A diagnosis with the runs that it rests on. */
export interface Verdict {
  readonly diagnosis: Diagnosis;
  readonly sample: Sample;
  /** The sample without the cause; absent if there is no cause. */
  readonly cured?: Comparison | undefined;
}

/** Runs variations until enough of them fail for a proof, or the budget is spent. */
export async function sampleOf(run: Repeatable, budget: Budget): Promise<Sample> {
  const failing = [0];
  let runs = 1;
  const wantsMore = (): boolean => {
    if (run.isCheap && runs % SAMPLE_STEP !== 0) return true;
    return failing.length < FAILING_WANTED && runs < (failing.length === 1 ? SAMPLE_OF_HOPELESS : SAMPLE_MAX);
  };
  for (; wantsMore() && !budget.isSpent; runs++) if ((await run.endingOf({}, runs)) === 'fails') failing.push(runs);
  return {runs, failing};
}

/** A change explains something if it prevents three of four failures; less can be chance. */
export const explains = (changed: Sample, sample: Sample): boolean =>
  changed.failing.length <= Math.floor(sample.failing.length / 4);

/** Repeats the sample with a difference. It stops early, with fewer runs, if too many fail or the budget is spent. */
export async function compare(
  run: Pick<Repeatable, 'endingOf'>,
  difference: Difference,
  sample: Sample,
  budget: Budget,
): Promise<Comparison> {
  const result = {runs: 0, failing: [] as number[], isClean: true, hasBroken: false};
  for (const variation of new Set([...sample.failing, ...Array(sample.runs).keys()])) {
    if (budget.isSpent || !explains(result, sample)) break;
    const ending = await run.endingOf(difference, variation);
    if (ending === 'broken') result.hasBroken = true;
    else result.runs++;
    if (ending === 'fails') result.failing.push(variation);
    result.isClean &&= ending === 'passes';
  }
  return result;
}

/**
 * Decides how certain a suspected cause is. A known bug is dropped if it did not act in this run, if the failure
 * also occurs with all known bugs fixed, or if neither an earlier run nor this one proves that it can have the symptom.
 */
export async function prove(run: Repeatable, suspected: Diagnosis, sample: Sample, budget: Budget): Promise<Verdict> {
  const {plant, cure} = suspected;
  if (cure === undefined) return {diagnosis: suspected, sample};
  const dropped: Verdict = {diagnosis: {plant, cure: undefined, certainty: 'unknown'}, sample};
  const condition = cure.kind === 'fixes' ? run.conditionOf(cure.ids) : undefined;
  if (condition?.kind === 'absent') return dropped;
  const cured = await compare(run, without(cure), sample, budget);
  let isExact = cure.kind === 'fixes' && cure.evidence === 'exact';
  if (condition !== undefined && !isExact && !explains(cured, sample))
    for (const variation of cured.failing)
      if ((await run.endingOf({fixes: run.bugs}, variation)) === 'fails') return dropped;
  const byChance = doubtAboutChance(sample, cured);
  // Comparing a run event by event costs two more runs, so it is only done if the variations are too few.
  if (byChance !== undefined && !isExact && cured.runs > 0 && cured.failing.length === 0 && !cured.hasBroken)
    isExact = (await run.isSameBefore?.(without(cure))) === true;
  const doubt = (isExact ? undefined : byChance) ?? doubtAboutCode(cure);
  if (doubt !== undefined && condition?.kind === 'unlisted')
    return {diagnosis: {...dropped.diagnosis, isUndecided: true}, sample};
  const diagnosis: Diagnosis = {
    plant,
    cure: cure.kind === 'fixes' && isExact ? {...cure, evidence: 'exact'} : cure,
    certainty: doubt === undefined ? 'proven' : 'possible',
    act: condition?.act ?? suspected.act,
    doubt,
  };
  return {diagnosis, sample, cured};
}

function doubtAboutChance(sample: Sample, cured: Comparison): string | undefined {
  if (cured.failing.length > 0) return 'some runs fail in this way with its fix too';
  if (cured.hasBroken) return 'etcdsim itself failed in some runs with the fix';
  if (cured.runs < sample.runs) return 'the search reached its limit of work before all seeds had run with the fix';
  if (sample.failing.length >= FAILING_WANTED) return undefined;
  return `it passes with the fix, but only ${sample.failing.length} of ${sample.runs} seeds fail without it`;
}

const doubtAboutCode = (cure: Cure): string | undefined =>
  cure.kind === 'later-release' && cure.change === undefined
    ? 'no single change of that release was found to be enough'
    : undefined;

/** A campaign asks for each failed run, so it needs better odds than one explanation does. */
const LUCK_MAX = 1 / 500;
/** Variations that are tried for each one that has failed. A rarer failure is too expensive to prove without shrinking. */
const PATIENCE = {cheap: 15, expensive: 6};

/** Has the run reached its end without the failure? One that another failure ends early shows nothing. */
export const isWholeWithout = (ending: Ending): boolean => ['passes', 'fails-otherwise', 'misses'].includes(ending);

/** Is the run with the difference identical up to the failure, which then does not occur? */
export const isExactCure = async (run: Repeatable, difference: Difference): Promise<boolean> =>
  isWholeWithout(await run.endingOf(difference, 0)) && (await run.isSameBefore?.(difference)) === true;

/** A proof for a run that is not shrunk: does the difference prevent the failure by more than a change of the timing? */
export async function isBeyondLuck(run: Repeatable, difference: Difference, budget: Budget): Promise<boolean> {
  if (await isExactCure(run, difference)) return true;
  const stillFails = async (variation: number): Promise<boolean> =>
    (await run.endingOf(difference, variation)) === 'fails';
  if (await stillFails(0)) return false;
  const patience = run.isCheap ? PATIENCE.cheap : PATIENCE.expensive;
  // The run itself does not count, because it was chosen for its failure.
  let [runs, failed] = [0, 0];
  while (failed < FAILING_WANTED - 1) {
    if (runs >= patience * (failed + 1) || budget.isSpent) return false;
    if ((await run.endingOf({}, ++runs)) !== 'fails') continue;
    if (await stillFails(runs)) return false;
    failed++;
  }
  // Fisher's exact test: the chance that all failures are among the unchanged runs, if the difference has no effect.
  for (let variation = 1, passed = 0, luck = 1; luck > LUCK_MAX; variation++) {
    if (budget.isSpent || variation > patience * (passed + 1)) return false;
    const ending = await run.endingOf(difference, variation);
    if (ending === 'fails') return false;
    if (isWholeWithout(ending)) luck *= 1 - failed / (runs + ++passed);
  }
  return true;
}
