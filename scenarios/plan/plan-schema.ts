// scenarios/plan/plan-schema.ts: a run as data: what happens, when, and to which members. Drawn once from a seed, then executed; a saved plan
// outlives changes to the generators. The zod definition is the only one: type, checks, docs/plan.schema.json and the tables of
// docs/plans.md come from it. Times are whole microseconds of virtual time from the start of the run; odds are "one in N".
// cluster/setup/limits.ts limits single numbers; plan-size.ts limits products of numbers.

import {z} from 'zod';
import {DEFAULTS} from '../../base/defaults.ts';
import {LIMITS} from '../../base/limits.ts';
import {throughSchema} from '../../cluster/clients/intermediary/through-schema.ts';
import {requestGroupSchema} from '../../cluster/clients/requests/request-schema.ts';
import {tlsSchema} from '../../cluster/clients/tls/tls-schema.ts';
import {trafficSchema} from '../../cluster/clients/traffic/traffic-schema.ts';
import {faultSchema} from '../../cluster/control/faults/fault-schema.ts';
import {FILE_ROLES} from '../../cluster/control/faults/file-roles.ts';
import {experimentsSchema, stepsIn} from '../../cluster/probes/experiments/experiment-schema.ts';
import {examinationSchema} from '../../cluster/probes/processes/choices.ts';
import {withCloudConfig} from '../../cluster/setup/cloud-config.ts';
import {DRAWN_US_MAX, HOUR_US, MEMBERS_MAX, oneIn, TIME_US_MAX, whole} from '../../cluster/setup/limits.ts';
import {releaseSchema, stepSchema} from '../../cluster/setup/steps/steps.ts';
import {exemptionsSchema} from '../../history/exemptions.ts';
import {SYSTEM_NAMES} from '../../history/systems.ts';
import {compareReleases, releaseOf} from '../../server-core/release/release.ts';
import {normalizeHistory} from '../operations/histories.ts';

export const PLAN_VERSION = 1;

const ofCluster = DEFAULTS.cluster;
const cluster = z.strictObject({
  release: releaseSchema.describe(
    'etcd release of the initial members, with its patch, such as 3.6.4; steps may replace it',
  ),
  memberCount: z.int().min(1).max(MEMBERS_MAX).default(ofCluster.memberCount).describe('initial members'),
  tickMs: whole(1, 50_000).default(ofCluster.tickMs).describe('--heartbeat-interval'),
  electionTicks: whole(2, 1_000)
    .default(ofCluster.electionTicks)
    .describe('--election-timeout, in heartbeat intervals'),
  snapshotCount: whole(1, 10_000_000).default(ofCluster.snapshotCount).describe('--snapshot-count'),
  snapshotCatchUpEntries: whole(1, 10_000_000)
    .default(ofCluster.snapshotCatchUpEntries)
    .describe('--snapshot-catchup-entries'),
  walSegmentBytes: whole(1, 256_000_000).default(ofCluster.walSegmentBytes).describe('size of a WAL segment'),
  backendBatchLimit: whole(1, 10_000_000).default(ofCluster.backendBatchLimit).describe('--backend-batch-limit'),
  flags: z
    .record(z.string(), z.string())
    .overwrite(withCloudConfig)
    .default({})
    .describe(
      'more flags for every member, without dashes: {"max-learners": "2"}; `3.6:max-learners` is for members of 3.6 only, and `cloud-config` takes a document with a section coreos.etcd2',
    ),
  binaryFlags: z
    .record(z.string(), z.string())
    .optional()
    .describe(
      'flags and variables that only --binary takes, such as {"ETCD_VERIFY": "all"}; with --binary, they can also stand in `flags`',
    ),
  goVariables: z
    .record(z.string().min(1).max(1_000), whole(0, 1_000_000_000_000))
    .optional()
    .describe(
      'only for --binary with symbols: global integers of Go to set before the start, such as {"mvcc.chanBufLen": 4}',
    ),
  loweredLimits: z
    .record(z.string().min(1).max(1_000), whole(1, 2_000_000_000_000))
    .optional()
    .describe(
      'only for --binary: like `goVariables`, also for a constant by its package and value, such as {"rafthttp:52428800": 4096}; only wrong answers then fail the run',
    ),
  readsEverySync: z
    .boolean()
    .optional()
    .describe('only for --binary: the database is compared with the model after each of its syncs'),
  bootstrap: z
    .enum(['static', 'discovery', 'discovery-with-proxy'])
    .default('static')
    .describe(
      'how initial members find each other: --initial-cluster, or discovery (v2 discovery before 3.6); with a proxy, one more machine starts with the token of the full cluster, and v2Users use it',
    ),
});

const ofWorld = DEFAULTS.world;
const world = z.strictObject({
  schedulingDelayUsMax: whole(1, DRAWN_US_MAX)
    .default(ofWorld.schedulingDelayUsMax)
    .describe('delay until a goroutine that was woken runs'),
  starvedOneIn: oneIn.default(ofWorld.starvedOneIn).describe('one wake-up in N is starved (0: none)'),
  starvedUsMax: whole(1, DRAWN_US_MAX).default(ofWorld.starvedUsMax).describe('delay of a starved wake-up'),
  linkLatencyUsMin: whole(1, DRAWN_US_MAX).default(ofWorld.linkLatencyUsMin).describe('shortest one-way latency'),
  linkLatencyUsSpread: whole(0, DRAWN_US_MAX)
    .default(ofWorld.linkLatencyUsSpread)
    .describe('a frame takes up to this much longer'),
  linkLossOneIn: oneIn.default(ofWorld.linkLossOneIn).describe('one frame in N is lost and sent again (0: none)'),
  fsyncUsMin: whole(1, DRAWN_US_MAX).default(ofWorld.fsyncUsMin).describe('shortest fsync'),
  fsyncUsSpread: whole(0, DRAWN_US_MAX)
    .default(ofWorld.fsyncUsSpread)
    .describe('an fsync takes up to this much longer'),
  powerCutLoses: z
    .array(z.enum(FILE_ROLES))
    .optional()
    .describe(
      'a power cut loses all unsynced changes of these kinds of files, and keeps the others; by default, each one draws what it loses',
    ),
  system: z
    .enum(SYSTEM_NAMES)
    .optional()
    .describe('the machines do something that POSIX allows, and that Linux on a local disk seldom does'),
});

export const planSchema = z.strictObject({
  planVersion: z.literal(PLAN_VERSION).describe('always 1'),
  scenario: z
    .string()
    .regex(/^\w[\w.-]{0,63}$/)
    .default('own-plan')
    .meta({description: 'name of the run in reports and folders', examples: ['my-plan', 'upgrade-3.6']}),
  cluster,
  world: world.prefault({}),
  traffic: trafficSchema.prefault({}),
  faults: z.array(faultSchema).max(LIMITS.planFaults.value).default([]).describe('faults, each with its time'),
  requests: z
    .array(requestGroupSchema)
    .max(LIMITS.planRequests.value)
    .optional()
    .describe('groups of single requests, each with its time and its target'),
  through: throughSchema.optional(),
  repeat: z
    .strictObject({
      fromUs: whole(0, TIME_US_MAX).describe(
        'only with `repeat`: the faults and requests from this time on are made again and again until safetyUs, so that a race gets many chances',
      ),
      everyUs: whole(1, TIME_US_MAX).describe(
        'the time between two repetitions; in each repetition, the gaps between its faults and requests vary by up to 5 ms',
      ),
    })
    .optional(),
  experiments: experimentsSchema
    .optional()
    .describe(
      'short experiments, one after the other, each on an emptied cluster; the clients wait until they are done',
    ),
  tls: tlsSchema
    .optional()
    .describe('only for --binary: the members also listen with TLS, and callers check whom they serve'),
  checksProcesses: z
    .boolean()
    .optional()
    .describe(
      'only for --binary: the processes are also checked for leaks, hangs, recovered panics and their limits, most of that after the end of the history',
    ),
  examination: examinationSchema
    .optional()
    .describe('with checksProcesses: which tests follow the history; without it, the seed decides'),
  repeatedActions: z
    .array(z.int().min(0))
    .optional()
    .describe(
      'with checksProcesses: the hashes of the groups and faults whose repetition has shown a leak; they are repeated first',
    ),
  subset: z
    .array(z.string())
    .optional()
    .describe('the kinds of requests, faults and situations that the generator has chosen for the plan'),
  history: z
    .string()
    .overwrite(normalizeHistory)
    .default('fresh')
    .describe('what the cluster has been through before the steps of its scenario; a name for reports'),
  steps: z.array(stepSchema).max(LIMITS.planSteps.value).default([]).describe('what an operator does, in order'),
  accept: z
    .array(z.strictObject({check: z.string(), why: z.string()}))
    .optional()
    .describe(
      'findings of these checks do not count: {"check": "revision-reuse", "why": "the cluster was restored without --bump-revision"}',
    ),
  exemptions: exemptionsSchema
    .optional()
    .describe(
      'false: clients also send what shows known bugs, and checks and audits let none pass (--no-exemptions); {"paused-leader": false} switches off one exemption',
    ),
  continues: z
    .boolean()
    .optional()
    .describe('true: the run does not end at the first finding, so that its effect on clients shows'),
  eventsMax: whole(1_000, 1_000_000_000)
    .optional()
    .describe(
      'a run in the simulation that has had so many events ends its phase with faults early, and ends at a finding',
    ),
  programStartUs: whole(0, HOUR_US)
    .optional()
    .describe('your program starts no earlier than this, and when the cluster has a leader'),
  safetyUs: whole(1, TIME_US_MAX)
    .default(DEFAULTS.safetyUs)
    .describe('length of the phase with faults and traffic; it lasts until all steps are done'),
  livenessUs: whole(1, HOUR_US)
    .default(DEFAULTS.livenessUs)
    .describe(
      'after that all faults end, and the cluster must have a leader and serve every client within this time; the initial corruption check adds 5 s and two election timeouts for each further machine of the plan',
    ),
});

export type Plan = z.infer<typeof planSchema>;

/** Names of the initial members. */
export const initialNames = ({cluster: {memberCount}}: Pick<Plan, 'cluster'>): string[] =>
  Array.from({length: memberCount}, (_, i) => `m${i + 1}`);

/** Releases that members run in the course of the plan, each once, in order. */
export function releasesOf(plan: Pick<Plan, 'cluster' | 'steps' | 'experiments'>): string[] {
  const later = [...plan.steps, ...stepsIn(plan.experiments)].flatMap((step) =>
    'release' in step ? [step.release] : [],
  );
  return [...new Set([plan.cluster.release, ...later])];
}

/** The oldest of them. */
export function oldestReleaseOf(plan: Pick<Plan, 'cluster' | 'steps'>): string {
  return releasesOf(plan).reduce((a, b) => (compareReleases(releaseOf(a), releaseOf(b)) <= 0 ? a : b));
}

/** The newest of them, which is the build under test if there are several. */
export function newestReleaseOf(plan: Pick<Plan, 'cluster' | 'steps'>): string {
  return releasesOf(plan).reduce((a, b) => (compareReleases(releaseOf(a), releaseOf(b)) >= 0 ? a : b));
}
