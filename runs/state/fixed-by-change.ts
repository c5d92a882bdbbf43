// runs/state/fixed-by-change.ts: which known bugs, and which open causes of the state, a change fixes.
// Guarantee: there is a row only if the reproduction executes the change, and fails on the base.

import {must} from '../../base/assert.ts';
import {publicPlanOf, showsPublicBug} from '../../explain/cause/public-bug.ts';
import type {Finding} from '../../history/findings/finding.ts';
import {symptomOf} from '../../history/findings/same-failure.ts';
import {buildsIn} from '../../history/overrides.ts';
import {KNOWN_BUGS} from '../../scenarios/known-bugs/catalogue.ts';
import {isOpen} from '../causes/entries.ts';
import type {SmallCase} from '../causes/found.ts';
import type {JobResult} from '../jobs/job-result.ts';
import {runJob} from '../jobs/run-job.ts';
import {baselineOf, type LocalFiles} from '../local-files.ts';
import {type CampaignSpec, hasOnlyCost, isReview, SEARCH} from '../spec.ts';
import type {Trial} from '../trials/trial.ts';
import {executesAny} from './executed-functions.ts';
import {trialsOfFix} from './regression-fixed.ts';
import {variantsOf} from './replay.ts';
import {nightsBefore, pastOf, type State} from './state.ts';

export interface FixTask {
  readonly kind: 'fix';
  /** The id of a known bug, or the name of a cause. */
  readonly name: string;
  /** Of a cause. */
  readonly small?: SmallCase;
  readonly spec: CampaignSpec;
  readonly local: LocalFiles;
}

interface Review {
  readonly spec: CampaignSpec;
  readonly state: State;
  readonly local?: LocalFiles | undefined;
}

/** Shards divide them. */
export function fixTasks({spec, state, local}: Review): FixTask[] {
  const changed = spec.baseline?.changed ?? [];
  const hasBuilds = buildsIn(spec.overrides) !== undefined && local?.baseline !== undefined;
  if (!isReview(spec) || hasOnlyCost(spec) || changed.length === 0 || !hasBuilds) return [];
  const nights = nightsBefore(state, spec.id);
  const bugs = [...KNOWN_BUGS].flatMap(([name, {onBinaries}]) => (onBinaries === undefined ? [] : {name}));
  const causes = state.causes.flatMap(({name, small, publicBug, executed}) => {
    const mayExecute = executed === undefined || executesAny(executed, changed);
    const isWanted = publicBug === undefined && mayExecute && isOpen(pastOf([name], nights));
    // A review must not say which change fixes a withheld cause.
    return isWanted && small?.isReal === true && small.encrypted === undefined ? {name, small} : [];
  });
  // These causes are known to execute the change.
  return [...causes, ...bugs]
    .filter((_, at) => at % spec.shard.count === spec.shard.index - 1)
    .map((one) => ({kind: 'fix', ...one, spec, local}));
}

interface Reproduction {
  readonly small: SmallCase;
  readonly seeds: readonly number[];
  readonly isSame: (finding: Finding) => boolean;
}

function reproductionOf({name, small}: FixTask): Reproduction {
  if (small !== undefined) return {small, seeds: [small.seed], isSame: (one) => symptomOf(one) === small.symptom};
  const {seedCount = 1} = must(KNOWN_BUGS.get(name)?.onBinaries, 'the bug has a plan');
  const plan = publicPlanOf(name);
  const own = {scenario: SEARCH, seed: 1, plan, symptom: '', isReal: true, isSmall: true, places: []};
  return {
    small: {...own, releases: [plan.cluster.release]},
    seeds: Array.from({length: seedCount}, (_, at) => at + 1),
    isSame: (one) => showsPublicBug(name, one),
  };
}

/** Throws InputError if this campaign cannot run the reproduction. */
export async function trialsOfChange(task: FixTask): Promise<Trial[]> {
  const {small, seeds, isSame} = reproductionOf(task);
  const {local} = task;
  const base = must(baselineOf(task.spec, local), 'a review has a baseline');
  const counted = task.spec.baseline?.changed ?? [];
  const runsIn = async (spec: CampaignSpec): Promise<JobResult[]> => {
    const variant = variantsOf({small, spec, local, folder: ''}).find(({release}) => release === base.release);
    if (variant === undefined || variant.doubt !== undefined) return [];
    for (const seed of seeds) {
      const run = await runJob({...variant.job, seed, baseline: undefined, measuresCoverage: true, counted});
      if (Object.keys(run.calls ?? {}).length === 0) return [];
      if (run.findings.some(isSame)) return [run];
    }
    return [];
  };
  return trialsOfFix({runsIn, isSame}, task.spec, [base]);
}
