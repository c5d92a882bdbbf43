// explain/cause/variants.ts: the small run with other seeds: the proof of its cause, and "what makes it pass", each with one change.

import {DEFAULTS} from '../../base/defaults.ts';
import {THE_CAUSE} from '../../reports/cause-text.ts';
import {bugLabel, listed} from '../../reports/format.ts';
import type {Variant} from '../../reports/story.ts';
import {fixableBugsIn, KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import type {Plan} from '../../scenarios/plan.ts';
import {releasesOf} from '../../scenarios/plan.ts';
import {isBroken} from '../repeat/broken-runs.ts';
import {costOf} from '../repeat/experiments.ts';
import {FailureTrials} from '../shrink/failure-trials.ts';
import {withKills} from '../shrink/plan-changes.ts';
import {MANY_OPERATIONS} from '../shrink/shrink-plan.ts';
import {validPlan} from '../shrink/valid-plan.ts';
import {faultWords} from '../story/words.ts';
import type {Changes, Cure, Diagnosis, FailedRun} from './failure.ts';
import {conditionIn, expectRuns, findingLike, findingsOf, mainFinding, without} from './failure.ts';
import type {Difference, Ending, Repeatable, Sample} from './later-release.ts';
import {endingIn} from './later-release.ts';
import {movedPlan} from './other-release.ts';
import {FAILING_WANTED} from './prove-cause.ts';
import {needsOf} from './reach.ts';
import {BROKEN, bugVerdict, NO_TIME} from './verdict.ts';

/** Seeds are added in such steps until enough of them fail: for a rare failure, 0 of 10 would prove little. */
const SEEDS = 10;
const SEEDS_OF_RARE = 160;
/** A run that costs more gets no seed that the proof does not need. */
const LONG_COST = 4_000;
/** If no other seed of this number fails, more of them will not be enough either. */
const SEEDS_OF_HOPELESS = 60;
/** A row of the table other than the proof is not worth more events. */
const ROW_COST_MAX = 160_000;
/** Faults that are removed one at a time. */
const FAULTS_MAX = 3;

/** The seed of the small run first, then others. */
const seedOf = ({seed}: FailedRun, variation: number): number =>
  variation === 0 ? seed : variation + (variation < seed ? 0 : 1);

const SAMPLES = new WeakMap<FailedRun['finding'], Sample>();

/** The unchanged run with as many seeds as a proof needs, or as there is time for. Verdict and table get the same ones. */
export function sampleOf(run: FailedRun, hasTime: () => boolean): Sample {
  const sample = SAMPLES.get(run.finding) ?? newSample(run, hasTime);
  SAMPLES.set(run.finding, sample);
  return sample;
}

function newSample(run: FailedRun, hasTime: () => boolean): Sample {
  const {plan, plant, finding} = run;
  const isLong = costOf(run.record) > LONG_COST;
  const failing = [0];
  let runs = 1;
  const isOpen = () =>
    failing.length < FAILING_WANTED && runs < (failing.length === 1 ? SEEDS_OF_HOPELESS : SEEDS_OF_RARE);
  while (isOpen() && hasTime()) {
    const next = Array.from({length: SEEDS - (runs % SEEDS)}, (_, at) => ({seed: seedOf(run, runs + at), plant}));
    expectRuns(plan, next);
    for (const options of next) {
      if (!hasTime() || (isLong && failing.length >= FAILING_WANTED)) break;
      if (findingLike(finding, findingsOf(plan, options)) !== undefined) failing.push(runs);
      runs++;
    }
  }
  return {runs, failing};
}

/** A change explains something if it prevents three of four failures; less can be chance. */
const failedMaxOf = ({failing}: Sample): number => Math.floor(failing.length / 4);

/** The seeds of the sample with a change. It ends early if too many fail, or without time; then it has fewer runs. It counts this failure, not those of other bugs. */
function countOf(run: FailedRun, plan: Plan, changes: Changes, sample: Sample, hasTime: () => boolean) {
  const variations = new Set([...sample.failing, ...Array(sample.runs).keys()]);
  const all = [...variations].map((variation) => ({...changes, seed: seedOf(run, variation)}));
  const seeds: number[] = [];
  let [runs, isClean, hasBroken] = [0, true, false];
  expectRuns(plan, all);
  for (const options of all) {
    if (!hasTime() || seeds.length > failedMaxOf(sample)) break;
    const found = findingsOf(plan, options);
    hasBroken ||= isBroken(found);
    if (isBroken(found)) continue;
    if (findingLike(run.finding, found) !== undefined) seeds.push(options.seed);
    isClean &&= mainFinding(found) === undefined;
    runs++;
  }
  return {failed: seeds.length, runs, isClean, seeds, hasBroken};
}

/** The diagnosis with its verdict. A known bug is dropped if it did not act in the small run, or if that also fails without all known bugs. */
export function proved(run: FailedRun, failure: Diagnosis, sample: Sample, hasTime: () => boolean): Diagnosis {
  const {plant, cure} = failure;
  if (cure === undefined) return failure;
  const unknown: Diagnosis = {plant, cure: undefined, certainty: 'unknown'};
  const condition = cure.kind === 'fixes' ? conditionIn(run, cure.ids) : undefined;
  if (condition?.kind === 'absent') return unknown;
  const cured = countOf(run, run.plan, without(failure), sample, hasTime);
  if (cure.kind !== 'fixes' || condition === undefined)
    return cured.failed === 0 && !cured.hasBroken ? failure : {...failure, certainty: 'possible'};
  const isExact = cure.evidence === 'exact';
  const fixes = fixableBugsIn(releasesOf(run.plan));
  const remains = (seed: number) => findingLike(run.finding, findingsOf(run.plan, {seed, plant, fixes})) !== undefined;
  const isClear = condition.kind === 'occurred' && cured.failed <= failedMaxOf(sample);
  if (!isExact && !isClear && cured.seeds.some(remains)) return unknown;
  const verdict = bugVerdict(condition, {
    runs: sample.runs,
    failed: sample.failing.length,
    failedWithFix: cured.failed,
    isExact,
  });
  const isCut = !isExact && cured.failed === 0 && cured.runs < sample.runs;
  return {
    ...failure,
    ...verdict,
    ...(isCut ? {certainty: 'possible', doubt: cured.hasBroken ? BROKEN : NO_TIME} : {}),
  };
}

/** The rows that explain something, after the unchanged run; none if there is no such row, or if too few seeds fail for a comparison. */
export function variantsOf(run: FailedRun, failure: Diagnosis, sample: Sample, hasTime: () => boolean): Variant[] {
  if (sample.failing.length < FAILING_WANTED) return [];
  const {plant, cure, certainty} = failure;
  const rows: Variant[] = [];
  if (cure !== undefined) {
    // The proof has made these runs, if there was time.
    const {failed, runs, isClean} = countOf(
      run,
      run.plan,
      without(failure),
      sample,
      () => hasTime() || certainty === 'proven',
    );
    rows.push({
      change: cureText(cure),
      note: certainty === 'proven' && failed === 0 ? THE_CAUSE : '',
      failed,
      runs,
      isClean,
    });
  }
  for (const {change, plan} of sample.runs * costOf(run.record) > ROW_COST_MAX ? [] : otherPlans(run.plan)) {
    const {failed, runs} = countOf(run, plan, {plant}, sample, hasTime);
    rows.push({change, note: '', failed, runs});
  }
  const useful = rows.filter(({failed, runs}) => runs === sample.runs && failed <= failedMaxOf(sample));
  const unchanged = {change: 'unchanged', note: '', failed: sample.failing.length, runs: sample.runs};
  return useful.length === 0 ? [] : [unchanged, ...useful];
}

/** For the search in later releases. */
export function repeatableOf(run: FailedRun): Repeatable {
  const {plan, plant, finding} = run;
  const releases = releasesOf(plan);
  const needs = needsOf(finding, run.record);
  const optionsOf = ({move, fixes = []}: Difference, variation: number) => ({
    seed: seedOf(run, variation),
    plant,
    move,
    fixes,
  });
  const isPossible = ({move}: Difference): boolean => move === undefined || movedPlan(plan, move) !== undefined;
  return {
    releases,
    bugs: fixableBugsIn(releases),
    conditionOf: (ids) => conditionIn(run, ids),
    expect: (runs) =>
      expectRuns(
        plan,
        runs.filter(([difference]) => isPossible(difference)).map((one) => optionsOf(...one)),
      ),
    endingOf: async (difference, variation): Promise<Ending> =>
      isPossible(difference)
        ? endingIn(finding, findingsOf(plan, optionsOf(difference, variation)), needs)
        : 'impossible',
  };
}

/** Time that is left after the failure. */
const REST_US = 50_000;
/** Shares of the time after the failure that are kept, the smallest first. */
const RESTS = [0, 0.25];

/**
 * The run without the requests after its failure. The shrinker keeps them, because a longer run fails with more seeds. Returns the run itself if too few
 * seeds of the short one fail for a proof.
 */
export function untilFailure(run: FailedRun, failure: Diagnosis, hasTime: () => boolean): FailedRun {
  const endUs = (run.finding.atUs ?? run.plan.safetyUs) + REST_US;
  const restUs = run.plan.safetyUs - endUs;
  if (run.record.statistics.operationCount <= MANY_OPERATIONS || restUs <= 0) return run;
  for (const share of RESTS) {
    const short = endingAt(endUs + Math.round(restUs * share), run, failure, hasTime);
    if (short !== undefined) return short;
  }
  return run;
}

/** Undefined: the shorter run saves little, or it fails too rarely. */
function endingAt(safetyUs: number, run: FailedRun, failure: Diagnosis, hasTime: () => boolean): FailedRun | undefined {
  const plan = {...run.plan, safetyUs, faults: run.plan.faults.filter(({atUs}) => atUs < safetyUs)};
  const {operations} = run.record;
  if (operations.filter(({callUs}) => callUs < safetyUs).length * 2 > operations.length) return undefined;
  const trials = new FailureTrials(run, failure);
  const record = hasTime() ? trials.repeat(plan, run.seed) : undefined;
  const short = record && trials.failedRun(plan, record);
  if (short === undefined || short.record.operations.length * 2 > run.record.operations.length) return undefined;
  return sampleOf(short, hasTime).failing.length < FAILING_WANTED ? undefined : short;
}

function cureText(cure: Cure): string {
  if (cure.kind === 'no-defect') return 'without the deliberate defect';
  if (cure.kind === 'fixes') return `with ${fixText(cure.ids)} fixed`;
  return cure.change === undefined ? `on ${cure.release}` : `with that change of ${cure.release}`;
}

const fixText = (ids: readonly string[]): string =>
  listed(ids.map((id) => bugLabel(id) ?? `"${KNOWN_BUGS.get(id)?.title}"`));

/** The row that shows whether an upgrade fails only if members joined as learners. */
export const WITHOUT_LEARNERS = 'with voters in place of learners';

/** Members join as voters; undefined: no learner was promoted. */
function withoutLearners({steps, ...rest}: Plan): Plan | undefined {
  const changed = steps.flatMap((step): Plan['steps'][number][] => {
    if (step.kind === 'promote') return [];
    return step.kind === 'add' ? [{...step, learner: false}] : [step];
  });
  return changed.length === steps.length ? undefined : {...rest, steps: changed};
}

function otherPlans(plan: Plan): {readonly change: string; readonly plan: Plan}[] {
  const {faults} = plan;
  const voters = withoutLearners(plan);
  const fewer = faults.slice(0, FAULTS_MAX).map((fault, index) => ({
    change: `without the ${faultWords(fault.kind)}${faults.some((one) => one !== fault && one.kind === fault.kind) ? ` (fault ${index + 1})` : ''}`,
    plan: {...plan, faults: faults.filter((_, at) => at !== index)},
  }));
  const killed = withKills(plan);
  const kill = killed === undefined ? [] : [{change: 'with kill -9 instead of the power cut', plan: killed}];
  const learners = voters === undefined ? [] : [{change: WITHOUT_LEARNERS, plan: voters}];
  return [...learners, ...kill, ...fewer, ...withoutSnapshots(plan)].filter((row) => validPlan(row.plan) !== undefined);
}

/** With etcd's default, a small run has no snapshot. */
function withoutSnapshots(plan: Plan): {readonly change: string; readonly plan: Plan}[] {
  const {snapshotCount, snapshotCatchUpEntries} = DEFAULTS.cluster;
  if (plan.cluster.snapshotCount >= snapshotCount) return [];
  const cluster = {...plan.cluster, snapshotCount, snapshotCatchUpEntries};
  return [{change: `without a snapshot every ${plan.cluster.snapshotCount} entries`, plan: {...plan, cluster}}];
}
