// commands/campaign/self-check.ts: before a campaign says that it found nothing, it shows that it can find something: a
// deliberate defect, through the same threads, clients and checks.
import {planFileOverride} from '../../history/overrides.ts';
import {PLAN_VERSION} from '../../scenarios/plan-schema.ts';
import type {Manifest} from './output/manifest.ts';
import type {Job} from './runs/job.ts';
import {type BlocksOptions, runJobs} from './runs/run-jobs.ts';

const PLANT = 'stale-read';
const RUNS_MAX = 20;

/** Followers with slow disks lag, so nearly every seed shows the defect at once. */
const PLAN = {
  planVersion: PLAN_VERSION,
  scenario: 'self-check',
  cluster: {memberCount: 3, release: '3.6.0'},
  world: {linkLatencyUsMin: 100, linkLatencyUsSpread: 100, fsyncUsSpread: 50_000},
  traffic: {clientCount: 6, keyCount: 1, operationsPerSecond: 200},
  safetyUs: 2_000_000,
};

/** Undefined: it was stopped before it had a result. */
export async function selfCheck(
  options: Pick<BlocksOptions, 'stop' | 'abandon' | 'program'>,
): Promise<Manifest['selfCheck']> {
  const base = {scenario: PLAN.scenario, plant: PLANT, overrides: [planFileOverride('self-check', PLAN)]};
  const jobs = Array.from(
    {length: RUNS_MAX},
    (_, at): Job => ({...base, seed: at + 1, twice: false, wantRecord: false, hasNoPage: true}),
  );
  let isFound = false;
  let runCount = 0;
  await runJobs({
    ...options,
    jobs,
    threadCount: 1,
    isEnough: () => isFound,
    onResult: ({verdict, findings}) => {
      runCount++;
      // Any other finding would only show that something is wrong.
      isFound = verdict === 'violation' && findings.some(({check}) => check === 'linearizability');
    },
  });
  return isFound || runCount === RUNS_MAX ? {plant: PLANT, isFound, runCount} : undefined;
}
