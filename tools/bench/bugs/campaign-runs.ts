// tools/bench/bugs/campaign-runs.ts: the runs of `campaign all --no-exemptions` on one thread, as a checkout of etcdsim chooses
// and makes them. That can be an earlier version, from 0.6.0 on.
import {existsSync} from 'node:fs';
import {join} from 'node:path';
import {pathToFileURL} from 'node:url';
import {must} from '../../../base/assert.ts';
import {WORK} from '../../../base/work.ts';
import type {Observed} from '../../../explain/repeat/experiments.ts';
import {NO_EXEMPTIONS_OVERRIDE} from '../../../history/overrides.ts';
import type {CampaignSpec} from '../../../runs/spec.ts';
import {newestOf} from '../../../server-core/release/released.ts';
import {FIRST_MINOR} from './subjects.ts';

export interface CampaignRun {
  readonly scenario: string;
  /** The arguments with which `etcdsim run` draws its plan. */
  readonly name: string;
  /** Variation 0 has the seed of the run. Undefined: the model has thrown, as bugs that no release had together can make it do. */
  readonly make: (fixes: readonly string[], variation?: number) => Observed | undefined;
  /** Tells the scheduler what the run has cost, and returns that work. */
  readonly charge: (made: Observed | undefined) => number;
}

/** A campaign ends a run that never stops by its real time, which would not be repeatable here. */
const EVENTS_MAX = 3_000_000;
const SCHEDULER = 'runs/schedule/scheduler.ts';

const load = (checkout: string, path: string) => import(pathToFileURL(join(checkout, path)).href);

/** The default releases are the maintained ones. The scenarios that run on them get the oldest minor of the benchmark too. */
async function specOf(checkout: string, id: string, names: readonly string[]): Promise<CampaignSpec> {
  const {targetsOf}: typeof import('../../../cli/campaign/campaign-targets.ts') = await load(
    checkout,
    'cli/campaign/campaign-targets.ts',
  );
  const {firstSeedOf}: typeof import('../../../runs/spec.ts') = await load(checkout, 'runs/spec.ts');
  const overrides = [NO_EXEMPTIONS_OVERRIDE];
  const {targets: usual} = await targetsOf(names, {releases: [], overrides});
  const {targets: oldest} = await targetsOf(names, {releases: [newestOf(FIRST_MINOR)], overrides});
  const hasReleases = (name: string): boolean =>
    usual.some(({scenario, release}) => scenario === name && release !== undefined);
  return {
    id,
    code: '',
    targets: [...usual, ...oldest.filter(({scenario}) => hasReleases(scenario))],
    cases: [],
    binaries: [],
    overrides,
    seeds: {first: firstSeedOf(id)},
    shard: {index: 1, count: 1},
    limits: {stopAfter: 0},
  };
}

/** Returns what gives the next run. `id` chooses the seeds, as `--id` does. */
export async function campaignRuns(checkout: string, id: string, names: readonly string[]): Promise<() => CampaignRun> {
  const {RunOrder}: typeof import('../../../runs/spec.ts') = await load(checkout, 'runs/spec.ts');
  const {runJobOf}: typeof import('../../../runs/local-files.ts') = await load(checkout, 'runs/local-files.ts');
  const {planOf}: typeof import('../../../scenarios/run-scenario.ts') = await load(
    checkout,
    'scenarios/run-scenario.ts',
  );
  const {runPlan}: typeof import('../../../scenarios/plan/run-plan.ts') = await load(
    checkout,
    'scenarios/plan/run-plan.ts',
  );
  // 0.6.0 makes the runs of the model in the order of their numbers.
  const scheduling: typeof import('../../../runs/schedule/scheduler.ts') | undefined = existsSync(
    join(checkout, SCHEDULER),
  )
    ? await load(checkout, SCHEDULER)
    : undefined;
  const spec = await specOf(checkout, id, names);
  const order = new RunOrder(spec);
  const scheduler = scheduling && new scheduling.Scheduler(spec, {isDone: () => false});
  let count = 0;
  return () => {
    const key = order.at(scheduler === undefined ? count++ : must(scheduler.take(), 'the seeds have no end'));
    const {scenario, seed, overrides} = runJobOf(spec, key, {});
    const plan = planOf(scenario, {seed, overrides});
    const name = `${scenario} --seed ${seed} ${overrides.map(({path, value}) => `--set ${path}=${value}`).join(' ')}`;
    return {
      scenario,
      name,
      make: (fixes, variation = 0) => {
        try {
          return runPlan(plan, {seed: seed + variation, fixes, untilEvent: EVENTS_MAX});
        } catch (error) {
          console.error(`${name}: ${error}`);
          return undefined;
        }
      },
      charge: (made) => {
        const work = WORK.world + (made?.record.statistics.eventCount ?? 0);
        scheduler?.learn({run: `${scenario}/${seed}`, release: key.release, verdict: 'ok', seconds: 0, work});
        return work;
      },
    };
  };
}
