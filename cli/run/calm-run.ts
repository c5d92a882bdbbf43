// cli/run/calm-run.ts: the user's program runs once without faults before it meets any. If it fails there, no other seed
// would say anything about faults. Otherwise that run shows where faults can have an effect.
import {SECOND_US} from '../../base/time-units.ts';
import {choiceOf, type PlanOverride, planFileIn, programIn, programOverride} from '../../history/overrides.ts';
import {profileOf} from '../../history/program-profile.ts';
import {decodeRunRecord} from '../../history/record-text.ts';
import type {RunJob} from '../../runs/jobs/job.ts';
import type {JobResult} from '../../runs/jobs/job-result.ts';
import {runJobs} from '../../runs/jobs/run-jobs.ts';
import type {Stopper} from '../../runs/stopper.ts';

/** A server does at its start what it does later. */
const SERVICE_US = 12 * SECOND_US;

const LOST_WITH_TLS =
  "TLS hides your program's requests: they get no warnings, the history is not checked, and no fault is aimed at a " +
  'request, lease or watch. Its exit code still counts.';

export type CalmRun =
  /** With the profile of the program. */
  | {readonly overrides: readonly PlanOverride[]}
  | {readonly failed: Pick<RunJob, 'scenario' | 'seed' | 'overrides' | 'twice'>; readonly result: JobResult};

/** Does nothing without a program, or if the user has chosen the faults. Rejects with an InputError if the program cannot run. */
export async function calmRun(overrides: readonly PlanOverride[], stopper?: Stopper): Promise<CalmRun> {
  const program = programIn(overrides);
  if (program?.tls !== undefined) console.error(LOST_WITH_TLS);
  if (program === undefined || planFileIn(overrides) !== undefined || overrides.some(({path}) => path === 'faults'))
    return {overrides};
  const isService = program.replicas !== undefined;
  const own = overrides.filter(
    ({path}) => !/^(path|history|faults\b.*|steps\b.*)$/.test(path) && !(isService && path === 'safetyUs'),
  );
  const calm = [{path: 'faults', value: []}, ...(isService ? [{path: 'safetyUs', value: SERVICE_US}] : [])];
  // Always the same seed, so that each other seed has the same plan in every command.
  const job = {scenario: 'clients', seed: 1, overrides: [...own, ...calm], twice: false};
  let result: JobResult | undefined;
  await runJobs({
    jobs: [{...job, wantRecord: true, hasNoPage: true}],
    threadCount: 1,
    stop: () => stopper?.reason !== undefined,
    abandon: stopper?.abandon,
    onResult: (made) => {
      result = made;
    },
  });
  if (result !== undefined && result.verdict !== 'ok') return {failed: job, result};
  if (result?.record === undefined) return {overrides};
  const profile = profileOf(decodeRunRecord(result.record, 'the run without faults'), isService);
  const withProfile = programOverride({...program, profile});
  return {overrides: overrides.map((one) => (choiceOf(one).kind === 'program' ? withProfile : one))};
}
