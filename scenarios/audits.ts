// scenarios/audits.ts: what the step `audit` needs of its plan: a healthy cluster without other clients, and the settings that decide what is right.
import {SECOND_US} from '../base/time-units.ts';
import type {Problem} from '../cluster/setup/problems.ts';
import {type AuditSettings, firstAuditedOf} from '../cluster/setup/steps/audit-settings.ts';
import {KEY_FILES} from '../cluster/setup/token-key.ts';
import type {Engine} from '../history/engine.ts';
import {parseGoDuration} from '../server-core/auth/go-duration.ts';
import {isSince, minorOf} from '../server-core/release/release.ts';
import {listenersOf} from '../server-core/server/listeners.ts';
import {qualifyFlags} from '../server-core/server/qualify-flags.ts';
import {foreignTokenFor} from './audit/foreign-tokens.ts';
import {checkpointsOf} from './plan/lease-checkpoints.ts';
import type {Plan} from './plan/plan-schema.ts';
import {releasesOf} from './plan/plan-schema.ts';

/** A simulated disk has a slow fsync now and then. */
const SLOW_SYNCS_US = 150_000;
/** Messages and fsyncs from a request to its last effect, with a margin. */
const HOPS = 20;
const REAL_DELAY_US = 2 * SECOND_US;
const TOKEN_TTL_US_MIN = 10 * SECOND_US;

export const hasAudit = ({steps}: Pick<Plan, 'steps'>): boolean => steps.some(({kind}) => kind === 'audit');

function flagsOf({cluster}: Plan, release: string) {
  const outcome = qualifyFlags(release, cluster.flags);
  return outcome.kind === 'ok' ? outcome.settings : {};
}

/** The settings of members of this release. Defaults: etcd documentation, "Configuration options". */
export function auditSettingsOf(plan: Plan, release: string, clock: Engine['clock']): AuditSettings {
  const isReal = clock === 'real';
  const {cluster, world} = plan;
  const flags = flagsOf(plan, release);
  const {authToken = 'simple'} = flags;
  const signsTokens = authToken.startsWith('jwt');
  const ofJwt = parseGoDuration(/,ttl=([^,]*)/.exec(authToken)?.[1] ?? '');
  const hopUs = world.linkLatencyUsMin + world.linkLatencyUsSpread + world.fsyncUsMin + world.fsyncUsSpread;
  const wakeUpUs = world.schedulingDelayUsMax + (world.starvedOneIn === 0 ? 0 : world.starvedUsMax);
  return {
    electionUs: cluster.tickMs * cluster.electionTicks * 1_000,
    maxTxnOps: flags.maxTxnOps ?? 128,
    maxRequestBytes: flags.maxRequestBytes ?? 1.5 * 2 ** 20,
    maxLearners: flags.maxLearners ?? 1,
    quotaBytes: flags.quotaBackendBytes || 2 ** 31,
    hasMetricsPort: listenersOf(release, cluster.flags).some(({name}) => name === 'metrics'),
    servesV2: flags.enableV2 === true,
    checksHashesAtStart: flags.initialCorruptCheck === true,
    progressIntervalUs: Math.max(100_000, flags.watchProgressNotifyUs || 600 * SECOND_US),
    signsTokens,
    foreignToken: foreignTokenFor(authToken),
    signingKey: KEY_FILES.get(/priv-key=([^,]*)/.exec(authToken)?.[1] ?? ''),
    tokenTtlUs: (signsTokens ? ofJwt : (flags.authTokenTtl ?? 0) * SECOND_US) || 300 * SECOND_US,
    hasCheckpoints: checkpointsOf(plan) !== undefined,
    delayUsMax: isReal ? REAL_DELAY_US : SLOW_SYNCS_US + HOPS * (hopUs + wakeUpUs),
    usualUsMax: isReal ? REAL_DELAY_US : HOPS * (hopUs + wakeUpUs),
    waitUsMax: isReal ? 60 * SECOND_US : Number.POSITIVE_INFINITY,
  };
}

/** Settings with which a request of an audit has more than one right result. */
export function auditProblems(plan: Plan): Problem[] {
  if (!hasAudit(plan)) return [];
  const {faults, traffic, world} = plan;
  const releases = releasesOf(plan);
  const flags = releases.map((release) => flagsOf(plan, release));
  const settings = releases.map((release) => auditSettingsOf(plan, release, 'virtual'));
  const parts = plan.steps.flatMap((step) => (step.kind === 'audit' ? [step.part] : []));
  const first = parts.map(firstAuditedOf).sort().at(-1) ?? '';
  const fillsDatabase = parts.every((part) => part === 'maintenance');
  const others = [traffic.watcherCount, traffic.leaseHolderCount, ...Object.values(traffic.workloads)];
  const needs: readonly (readonly [isMet: boolean, at: string, what: string])[] = [
    [releases.every((release) => isSince(release, first)), 'steps', `etcd ${minorOf(first)} or newer`],
    [faults.length === 0, 'faults', 'a cluster without faults; remove them'],
    [world.linkLossOneIn === 0, 'world.linkLossOneIn', 'links without loss; set it to 0'],
    [
      settings.every((one) => one.delayUsMax < one.electionUs),
      'world',
      `an election timeout above ${Math.ceil((settings[0]?.delayUsMax ?? 0) / 1_000)} ms, or faster links, disks and scheduling`,
    ],
    [others.every((count) => count === 0), 'traffic', 'watcherCount and leaseHolderCount 0, and no workloads'],
    [flags.every((one) => one.autoCompaction === undefined), 'cluster.flags', 'members without automatic compaction'],
    [
      fillsDatabase || flags.every((one) => one.quotaBackendBytes === undefined),
      'cluster.flags',
      'the default of --quota-backend-bytes',
    ],
    [settings.every((one) => one.quotaBytes >= 1_000_000), 'cluster.flags', '--quota-backend-bytes of 1000000 or more'],
    [
      !parts.includes('http') || flags.every((one) => one.enableGrpcGateway !== false),
      'cluster.flags',
      '--enable-grpc-gateway=true',
    ],
    [flags.every((one) => !one.compactionBatchLimit), 'cluster.flags', 'the default of --compaction-batch-limit'],
    [flags.every((one) => one.strictReconfigCheck !== false), 'cluster.flags', '--strict-reconfig-check=true'],
    [settings.every((one) => one.maxTxnOps >= 4), 'cluster.flags', '--max-txn-ops of 4 or more'],
    [settings.every((one) => one.maxRequestBytes >= 50_000), 'cluster.flags', '--max-request-bytes of 50000 or more'],
    [settings.every((one) => one.tokenTtlUs >= TOKEN_TTL_US_MIN), 'cluster.flags', 'tokens that last 10 s or more'],
  ];
  return needs.flatMap(([isMet, at, what]) => (isMet ? [] : [{at, message: `an audit needs ${what}`}]));
}
