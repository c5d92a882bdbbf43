// explain/baseline/compare-failure.ts: does the build before a change have the failure of a run too? A seed gives
// another schedule on another binary, so the plan or the case runs with equally many seeds on both builds.
// Guarantee: no seed counts that found or shrank the failure, and no run of the baseline that has no result.
import {InputError} from '../../base/input-error.ts';
import {functionsOf} from '../../cluster/binary/etcd-functions.ts';
import {onBuilds, overridesFor, type VirtualEngine, virtualEngineOf} from '../../history/engine.ts';
import type {Finding} from '../../history/findings/finding.ts';
import type {Build} from '../../history/overrides.ts';
import type {RunRecord} from '../../history/run-record.ts';
import {runCaseAgain} from '../../library/file/run-file.ts';
import {isCasePlan} from '../../library/journal/record.ts';
import type {BaselineComparison} from '../../reports/campaign-report.ts';
import {type Plan, parseRecordedPlan} from '../../scenarios/plan.ts';
import {validPlan} from '../../scenarios/valid-plan.ts';
import {type FailedRun, failedRunIn, findingLike, mainFinding, withFirstFinding} from '../cause/failure.ts';
import {movedPlan} from '../cause/other-release.ts';
import {endingIn, resultOf} from '../cause/reach.ts';
import {reducedRun} from '../explain.ts';
import {Budget, COMPARISON_EVENTS, costOf, REDUCTION_EVENTS, spend} from '../repeat/budget.ts';
import {runExperiment} from '../repeat/experiments.ts';
import {withPinnedFunctions} from '../shrink/pin-functions.ts';
import {REST_US, withoutTheRest} from '../shrink/plan-changes.ts';
import {type Counts, compareSeeds, type Pair} from './significance.ts';

export interface Baseline {
  readonly build: Build;
  /** Its release, and the release of the binary in whose place it runs. */
  readonly release: string;
  readonly replaces: string;
}

export interface Compared {
  readonly comparison: BaselineComparison;
  /** The smaller run that was compared, so that the explanation need not search for it again. */
  readonly reduced?: Pick<FailedRun, 'plan' | 'seed'> | undefined;
}

/** About seven failures are significant. */
const PROMISING_COUNT = 3;

export const notCompared = (why: string): BaselineComparison => ({
  verdict: 'undecided',
  seedCount: 0,
  failedCount: 0,
  baselineFailedCount: 0,
  why,
});

/** `record`: a failed run of binaries. With `isQuick`, the plan is not reduced, so only a frequent failure is decided. */
export async function compareFailure(
  record: RunRecord,
  path: string,
  {baseline, isQuick}: {readonly baseline: Baseline; readonly isQuick: boolean},
): Promise<Compared> {
  if (isCasePlan(record.plan)) return {comparison: await compareCase(record, baseline, limitOf(isQuick))};
  const failed = failedRunIn(record, parseRecordedPlan(record.plan, path));
  if (failed === undefined) throw new InputError(`${path}: this run did not fail`);
  const small = isQuick ? undefined : reducedRun(withFirstFinding(failed), new Budget(REDUCTION_EVENTS));
  const comparison = await comparePlan(small ?? {...failed, plan: shortened(failed)}, baseline, limitOf(isQuick));
  return {comparison, reduced: small && {plan: small.plan, seed: small.seed}};
}

type GivesUp = (counts: Counts) => boolean;

/** The work counts from now. A comparison that is likely to succeed soon may take twice as much. */
function limitOf(isQuick: boolean): GivesUp {
  const budget = new Budget(COMPARISON_EVENTS);
  return ({seedCount, failedCount}) => {
    const isRare = seedCount - failedCount > failedCount + 1;
    return (isQuick && isRare) || budget.until(failedCount >= PROMISING_COUNT ? 2 : 1).isSpent;
  };
}

/** The test is valid for any plan, so these changes need no trial. They make its runs shorter, and more of them fail. */
function shortened({plan, record, finding}: FailedRun): Plan {
  const pinned = withPinnedFunctions(record)(plan) ?? plan;
  return validPlan(withoutTheRest(pinned, (finding.atUs ?? plan.safetyUs) + REST_US) ?? pinned) ?? plan;
}

function engineWith(engine: VirtualEngine, {build, release, replaces}: Baseline): VirtualEngine {
  if (engine.program === 'model') throw new InputError('only runs of binaries have a baseline');
  const entries = Object.entries(engine.binaries).map((entry) => (entry[0] === replaces ? [release, build] : entry));
  return onBuilds(Object.fromEntries(entries), engine.difference);
}

/** The run of a record on the baseline, with the same seed. Undefined: the baseline cannot make it. */
export async function runOnBaseline(record: RunRecord, baseline: Baseline): Promise<RunRecord | undefined> {
  const {release, replaces} = baseline;
  try {
    if (isCasePlan(record.plan)) return await caseOnBaseline(record, baseline, record.seed);
    const own = parseRecordedPlan(record.plan, 'a plan');
    const plan = release === replaces ? own : movedPlan(own, {from: replaces, to: release});
    const engine = engineWith(virtualEngineOf(record), baseline);
    return plan && runExperiment({engine, plan, seed: record.seed}).record;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

function caseOnBaseline(record: RunRecord, baseline: Baseline, seed: number): Promise<RunRecord> {
  const {plant: _, ...unplanted} = record;
  const before = {...unplanted, overrides: overridesFor(engineWith(virtualEngineOf(record), baseline))};
  const named = record.overrides?.find(({path}) => path === 'cluster.release')?.value;
  const release = typeof named !== 'string' ? undefined : named === baseline.replaces ? baseline.release : named;
  return runCaseAgain(before, {seed, release});
}

async function comparePlan(
  {engine, plan, seed, plant, finding}: FailedRun,
  baseline: Baseline,
  givesUp: GivesUp,
): Promise<BaselineComparison> {
  const {release, replaces} = baseline;
  const moved = release === replaces ? plan : movedPlan(plan, {from: replaces, to: release});
  if (moved === undefined) return notCompared(`etcd ${release} cannot run its plan`);
  const lacked = lackedFunction(plan, engine, baseline);
  if (lacked !== undefined) return notCompared(`it needs a fault at ${lacked}, and the baseline has no such function`);
  const before = engineWith(engine, baseline);
  const pairs = pairsOf(finding, seed, {
    onBuild: async (one) => runExperiment({engine, plan, seed: one, plant}).record,
    // A deliberate defect stands for the change, so the baseline does not have it.
    onBaseline: async (one) => runExperiment({engine: before, plan: moved, seed: one}).record,
  });
  return compareSeeds(pairs, givesUp);
}

/** A fault at a function that was renamed would spare the baseline, and so make an old failure look new. */
function lackedFunction({faults}: Plan, engine: VirtualEngine, {build, replaces}: Baseline): string | undefined {
  const named = faults.flatMap((fault) => (fault.kind === 'function' ? [fault.name] : []));
  const tested = engine.program === 'binary' ? engine.binaries[replaces] : undefined;
  if (named.length === 0 || tested === undefined) return undefined;
  const [after, before] = [functionsOf(tested).names, functionsOf(build).names];
  return named.find((name) => after.includes(name) && !before.includes(name));
}

async function compareCase(record: RunRecord, baseline: Baseline, givesUp: GivesUp): Promise<BaselineComparison> {
  const finding = mainFinding(record);
  if (finding === undefined) throw new InputError(`${record.scenario}: this run did not fail`);
  const charged = (again: RunRecord): RunRecord => {
    spend(costOf(again));
    return again;
  };
  const pairs = pairsOf(finding, record.seed, {
    onBuild: async (seed) => charged(await runCaseAgain(record, {seed})),
    onBaseline: async (seed) => charged(await caseOnBaseline(record, baseline, seed)),
  });
  return compareSeeds(pairs, givesUp);
}

type RunWith = (seed: number) => Promise<RunRecord>;

/** Seeds count from 1, without `found`. Those of the shrinker begin at 1,000. */
function pairsOf(like: Finding, found: number, runs: {onBuild: RunWith; onBaseline: RunWith}): () => Promise<Pair> {
  let seed = 0;
  return async () => {
    seed += seed + 1 === found ? 2 : 1;
    try {
      const before = await runs.onBaseline(seed);
      const ending = endingIn(like, resultOf(before), []);
      const hasResult = ending === 'passes' ? before.verdict === 'ok' : ending.startsWith('fails');
      if (!hasResult) return `runs of the baseline have no result: ${before.findings[0]?.message}`;
      return {fails: findingLike(like, await runs.onBuild(seed)) !== undefined, baselineFails: ending === 'fails'};
    } catch (error) {
      if (error instanceof InputError) return error.message;
      throw error;
    }
  };
}
