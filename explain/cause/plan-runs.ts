// explain/cause/plan-runs.ts: the experiments with the failed run of a plan, and that run as a Repeatable.

import {isWrongData} from '../../history/findings/same-failure.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {commonSituation, situationIn, storedSituation} from '../../history/situation.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {isBroken} from '../repeat/broken-runs.ts';
import {type Budget, costOf} from '../repeat/budget.ts';
import type {Experiment, Observed} from '../repeat/experiments.ts';
import {runExperiment} from '../repeat/experiments.ts';
import type {Diagnosis, FailedRun} from './failure.ts';
import {findingLike, isHidden, lastPhaseOfPass, switchableBugs} from './failure.ts';
import {movedPlan} from './other-release.ts';
import type {OwnCondition} from './own-condition.ts';
import {conditionOfAll} from './own-condition.ts';
import type {Likeness, Result} from './reach.ts';
import {endingIn, needsOf, resultOf} from './reach.ts';
import type {Difference, Repeatable} from './repeatable.ts';
import {without} from './repeatable.ts';

type PlanRun = Pick<FailedRun, 'engine' | 'plan' | 'seed' | 'plant'> | FailedRun;

/** A run that passes lasts longer than one that fails, because clients must show afterwards that the cluster works. */
const PATIENCE = 2;
/** See Repeatable.isCheap. */
export const CHEAP_COST_MAX = 4_000;

/** If the other release cannot run the plan, the plan stays as it is, so that the experiment shows no cure. */
function experimentOf(
  {engine, plan, seed, plant}: PlanRun,
  {move, fixes = [], isWithoutPlant}: Difference,
): Experiment {
  return {
    engine,
    plan: (move && movedPlan(plan, move)) ?? plan,
    seed,
    plant: isWithoutPlant ? undefined : plant,
    fixes,
  };
}

/** Search, proof and shrinker need many of the same runs. */
const RESULTS = new WeakMap<Plan, Map<string, Result>>();

const resultsOf = (plan: Plan): Map<string, Result> => RESULTS.getOrInsertComputed(plan, () => new Map());

const lastPhaseIn = (run: PlanRun): Experiment['lastPhase'] => ('finding' in run ? lastPhaseOfPass(run) : undefined);

const keyOf = (run: PlanRun, {move, fixes = [], isWithoutPlant}: Difference): string =>
  [run.seed, lastPhaseIn(run), isWithoutPlant ? undefined : run.plant, move?.from, move?.to, ...fixes].join();

/** For a trial of the shrinker, which findingsOf() then does not repeat. Its later phases could not undo its failure. */
export function rememberFailure(run: FailedRun): void {
  resultsOf(run.plan).set(keyOf(run, {}), resultOf(run.record));
}

/** What a run of the plan finds. Each run is made only once. */
export function findingsOf(run: PlanRun, difference: Difference = {}, untilEvent?: number): Result {
  const results = resultsOf(run.plan);
  const lastPhase = lastPhaseIn(run);
  const wholeKey = keyOf(run, difference);
  const cutKey = `${wholeKey} until ${untilEvent}`;
  const known = results.get(wholeKey) ?? results.get(cutKey);
  if (known !== undefined) return known;
  const {record} = runExperiment({...experimentOf(run, difference), untilEvent, lastPhase});
  const result = resultOf(record);
  results.set(record.statistics.eventCount === untilEvent ? cutKey : wholeKey, result);
  return result;
}

/** False: the failure was found in the history after the run. */
const stopsAtFailure = ({record, finding}: FailedRun): boolean => finding.atEvent === record.statistics.eventCount;

/** Like findingsOf(), but ends a run whose failure is long overdue. Wrong data can show as late as in the last check. */
export function findingsSoon(run: FailedRun, difference: Difference, seed = run.seed): Result {
  const canStop = stopsAtFailure(run) && !isWrongData(run.finding);
  return findingsOf({...run, seed}, difference, canStop ? PATIENCE * run.record.statistics.eventCount : undefined);
}

/** A record does not contain the acts of known bugs, so its run is repeated once to get them. */
const OBSERVED = new WeakMap<RunRecord, Observed>();

function conditionIn(run: FailedRun, ids: readonly string[]): OwnCondition {
  const {record, finding, kept} = run;
  const observed = OBSERVED.getOrInsertComputed(record, () => runExperiment(experimentOf(run, {})));
  const own = conditionOfAll(ids, finding, observed);
  // A run usually stops at a broken rule between members, so the table seldom has the harm that would follow.
  const isHarm = own.kind === 'unlisted' && kept !== undefined && isHidden(kept);
  return isHarm && conditionOfAll(ids, kept, observed).kind === 'occurred' ? {...own, kind: 'occurred'} : own;
}

/** The other variations count from seed 1, and skip the seed of the run. */
export const seedOfVariation = (seed: number, variation: number): number =>
  variation === 0 ? seed : variation + Number(variation >= seed);

/** The least number of other seeds in the rate of a reproduction. */
export const RATE_SEED_COUNT = 10;

/** Of so many other seeds, as far as the budget allows. Those of a proof have run already, and cost nothing. */
export function rateOf(run: FailedRun, seedCount: number, budget: Budget): NonNullable<RunRecord['rate']> {
  const {record, finding} = run;
  const results: Result[] = [];
  while (results.length < seedCount && !budget.isSpent)
    results.push(findingsOf({...run, seed: seedOfVariation(run.seed, results.length + 1)}));
  const failed = results.filter((result) => findingLike(finding, result) !== undefined);
  const own = situationIn(record, finding);
  return {
    runCount: results.length,
    failedCount: failed.length,
    ...storedSituation(commonSituation([own, ...failed.map(({situation}) => situation)])),
  };
}

export function planRepeatable(run: FailedRun, isLike?: Likeness): Repeatable {
  const {plan, plant, finding, record} = run;
  const releases = releasesOf(plan);
  const needs = needsOf(finding, record);
  const digestBefore = (difference: Difference): string =>
    runExperiment({...experimentOf(run, difference), untilEvent: record.statistics.eventCount - 1}).record.digest;
  let ownDigest: string | undefined;
  return {
    plant,
    releases: run.engine.program === 'model' ? releases : [],
    bugs: switchableBugs(run.engine, releases),
    isOpaque: run.engine.view === 'outside',
    isCheap: costOf(record) <= CHEAP_COST_MAX,
    conditionOf: (ids) => conditionIn(run, ids),
    endingOf: async (difference, variation, mayStopEarly = false) => {
      if (difference.move !== undefined && movedPlan(plan, difference.move) === undefined) return 'impossible';
      const seed = seedOfVariation(run.seed, variation);
      const found = mayStopEarly ? findingsSoon(run, difference, seed) : findingsOf({...run, seed}, difference);
      return endingIn(finding, found, needs, isLike);
    },
    isSameBefore: async (difference) => {
      if (!stopsAtFailure(run)) return false;
      ownDigest ??= digestBefore({});
      return digestBefore(difference) === ownDigest;
    },
  };
}

const failsWith = (run: FailedRun, difference: Difference): boolean =>
  findingLike(run.finding, findingsSoon(run, difference)) !== undefined;

/** Does the run fail with all known bugs fixed, except for these? */
const failsWithOnly = (run: FailedRun, bugs: readonly string[]): boolean =>
  failsWith(run, {fixes: switchableBugs(run.engine, releasesOf(run.plan)).filter((id) => !bugs.includes(id))});

/** True: no known bug is the cause. */
export const isNew = (run: FailedRun): boolean => failsWithOnly(run, []);

/** Does the failure of the run disappear without that cause? */
export const isExplainedBy = (run: FailedRun, {cure}: Pick<Diagnosis, 'cure'>): boolean =>
  cure !== undefined && !failsWith(run, without(cure)) && !isBroken(findingsSoon(run, without(cure)));

/** Has that known bug acted, and does the run fail if it is the only one? */
const isCausedAloneBy = (run: FailedRun, {cure}: Diagnosis): boolean =>
  cure?.kind === 'fixes' &&
  failsWithOnly(run, [...cure.ids, ...cure.needs]) &&
  conditionIn(run, cure.ids).kind !== 'absent';

/** Does the cause of another run of the same failure, such as a smaller one, hold for this run too? */
export const hasSameCause = (run: FailedRun, failure: Diagnosis): boolean =>
  isExplainedBy(run, failure) && (failure.cure?.kind === 'no-defect' || isCausedAloneBy(run, failure));

/** A known bug can be enough for the failure although its fix does not help: a second bug has the same effect later. */
export const isEnoughFor = (run: FailedRun, failure: Diagnosis): boolean =>
  isCausedAloneBy(run, failure) && !isNew(run);
