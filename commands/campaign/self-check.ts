// commands/campaign/self-check.ts: before a campaign says that it found nothing, it shows that it can find something: a
// deliberate defect, through the same threads, clients and checks.

import type {Finding} from '../../history/findings/finding.ts';
import {isIndependent} from '../../history/findings/independent.ts';
import {isWrongData} from '../../history/findings/same-failure.ts';
import {buildOverridesIn, buildsIn, type PlanOverride, planFileOverride} from '../../history/overrides.ts';
import type {RunJob} from '../../runs/jobs/job.ts';
import {decidingFinding} from '../../runs/jobs/job-result.ts';
import {type BlocksOptions, runJobs} from '../../runs/jobs/run-jobs.ts';
import type {Manifest} from '../../runs/output/manifest.ts';
import {PLAN_VERSION} from '../../scenarios/plan/plan-schema.ts';
import {newestOf} from '../../server-core/release/released.ts';

const PLANT = 'stale-read';
const RUNS_MAX = 20;
/** A binary that fails in another way so often will not show the defect. */
const FAILURES_MAX = 3;

/** Followers with slow disks lag, so nearly every seed shows the defect at once. */
const PLAN = {
  planVersion: PLAN_VERSION,
  scenario: 'self-check',
  cluster: {memberCount: 3, release: newestOf()},
  world: {linkLatencyUsMin: 100, linkLatencyUsSpread: 100, fsyncUsSpread: 50_000},
  traffic: {clientCount: 6, keyCount: 1, operationsPerSecond: 200},
  safetyUs: 2_000_000,
};

/** A binary has no defects to switch on, but the supervisor can make its syncs do nothing. Then a power cut loses writes. */
const PLANT_OF_BINARY = 'ack-before-fsync';

const POWER_OFF_US = 1_500_000;
/** The seed decides what a power cut leaves. With earlier ones, the member mostly cannot start, or loses nothing. */
const FIRST_SEED_OF_BINARY = 6;

const planOfBinary = (release: string): object => ({
  planVersion: PLAN_VERSION,
  scenario: PLAN.scenario,
  cluster: {memberCount: 1, release},
  traffic: {clientCount: 3, keyCount: 2, operationsPerSecond: 4},
  faults: [{kind: 'power-off', atUs: POWER_OFF_US, durationUs: 200_000, target: {who: 'all'}}],
  safetyUs: POWER_OFF_US + 300_000,
});

/** `overrides`: of the campaign. Undefined: it was stopped before it had a result. */
export async function selfCheck(
  options: Pick<BlocksOptions, 'stop' | 'abandon' | 'program' | 'pool'>,
  overrides: readonly PlanOverride[] = [],
): Promise<Manifest['selfCheck']> {
  const release = Object.keys(buildsIn(overrides) ?? {}).at(-1);
  const [plant, plan] = release === undefined ? [PLANT, PLAN] : [PLANT_OF_BINARY, planOfBinary(release)];
  const base = {
    scenario: PLAN.scenario,
    plant,
    overrides: [planFileOverride('self-check', plan), ...buildOverridesIn(overrides)],
  };
  // Any other finding would only show that something is wrong.
  const showsDefect = ({check}: Finding): boolean =>
    release === undefined ? check === 'linearizability' : isWrongData({check});
  const firstSeed = release === undefined ? 1 : FIRST_SEED_OF_BINARY;
  const jobs = Array.from(
    {length: RUNS_MAX},
    (_, at): RunJob => ({...base, seed: firstSeed + at, twice: false, wantRecord: false, hasNoPage: true}),
  );
  let isFound = false;
  let runCount = 0;
  const failures: {readonly message: string; readonly atUs?: number | undefined}[] = [];
  // After the power cut, the deliberate defect itself can keep a correct build from starting.
  const isBroken = (): boolean => failures.filter(({atUs = 0}) => atUs < POWER_OFF_US).length >= FAILURES_MAX;
  await runJobs({
    ...options,
    jobs,
    threadCount: 1,
    isEnough: () => isFound || isBroken(),
    onResult: (result) => {
      runCount++;
      isFound ||= result.verdict === 'violation' && result.findings.some(showsDefect);
      // An independent finding does not keep a build from showing the defect.
      if (
        release !== undefined &&
        ['violation', 'unknown'].includes(result.verdict) &&
        !result.findings.every(isIndependent)
      )
        failures.push({...decidingFinding(result), atUs: result.findings[0]?.atUs});
    },
  });
  if (isFound) return {plant, isFound, runCount};
  if (isBroken() || (runCount === RUNS_MAX && failures.length >= FAILURES_MAX))
    return {plant, isFound, runCount, failure: failures[0]?.message};
  return runCount === RUNS_MAX ? {plant, isFound, runCount} : undefined;
}

/** A binary that has failed in the self-check is tested all the same, so that its failure gets a cause and a record. */
export const mayRunAfter = (result: Manifest['selfCheck']): boolean =>
  result?.isFound === true || result?.failure !== undefined;
