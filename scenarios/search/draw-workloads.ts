// scenarios/search/draw-workloads.ts: which parts of the API a run uses in addition to keys and watches. Drawn apart from the rest of the plan, and each
// workload on its own, so that a new one leaves what the seeds of all others draw as it was.

import {Random} from '../../base/random.ts';
import type {WorkloadName} from '../../cluster/clients/traffic/traffic-schema.ts';
import {WORKLOAD_NAMES} from '../../cluster/clients/traffic/traffic-schema.ts';
import {canHaveUsers} from '../../cluster/clients/traffic/users.ts';
import {JWT_FLAG, JWT_FLAGS} from '../../cluster/setup/token-key.ts';
import type {TrafficName} from '../../history/left-out.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {MAINTENANCE_CHANGES} from '../../server-core/release/ledger/maintenance.ts';
import {TOKEN_CHANGES} from '../../server-core/release/ledger/tokens.ts';
import {VERSION_CHANGES} from '../../server-core/release/ledger/version.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import type {Plan} from '../plan/plan.ts';
import {releasesOf} from '../plan/plan.ts';

/** A third of the runs has none. */
const PLAIN_ONE_IN = 3;
/** Of the others, one in this number has a given workload. */
const USED_ONE_IN = 3;
const CLIENTS_MAX = 3;
const V2_CLIENTS = 2;
/** Of workloads that cost more than others, one run in this number has them, with one client. */
const RARE_ONE_IN: Partial<Record<WorkloadName, number>> = {leaseCrowds: 30, busyStreams: 2, carelessClients: 4};
/** The longest latency of links with which a client can open hundreds of watches in a few seconds. */
const BUSY_STREAM_LATENCY_US = 1_300;
/** Clients of workloads that are about competition. */
const CLIENTS_MIN: Partial<Record<WorkloadName, number>> = {lockers: 2, memberUpdaters: 2};

/**
 * Workloads that not all plans can have. With users, some steps of an operator fail: a learner can be promoted only at the leader (#20792), and
 * after a restore or an upgrade, clients get no valid token from members up to 3.4.27 (#12165).
 */
const CONDITIONS: Partial<Record<WorkloadName, (plan: Plan, releases: readonly string[]) => boolean>> = {
  users: (plan, releases) => obstacleToUsers(plan, releases) === undefined,
  // The scenario v2-clients has them, with releases and flags that serve the v2 API.
  v2Users: () => false,
  // The scenario rare-faults has them, with releases that have fixed #20221.
  futureWatchers: () => false,
  // The scenario chain-races has them, with faults that keep their requests in the leader.
  leaseReaders: () => false,
  // Only for stored plans. The generator lists its requests in the plan instead.
  randomCallers: () => false,
  // An operator's change fails while another one is in progress, and members of other releases may come later.
  memberUpdaters: ({steps, cluster}) => steps.length === 0 && cluster.memberCount > 1,
  // A leader that is elected then spreads the ends of the leases.
  leaseCrowds: ({faults}) => faults.length > 0,
  // A client opens its watches one after the other, also after a lost connection.
  busyStreams: ({steps, world}) =>
    steps.length === 0 &&
    world.linkLatencyUsMin + world.linkLatencyUsSpread <= BUSY_STREAM_LATENCY_US &&
    world.linkLossOneIn === 0,
};

function obstacleToUsers({steps}: Plan, releases: readonly string[]): TrafficName | undefined {
  if (steps.length > 0) return 'users-with-steps';
  return canHaveUsers(releases) ? undefined : 'users';
}

/** Workloads that no seed draws for a plan like this one, because of known bugs. */
export function undrawnWorkloads(plan: Plan): TrafficName[] {
  const releases = releasesOf(plan);
  const {users, quotaFillers} = plan.traffic.workloads;
  const obstacle = obstacleToUsers(plan, releases);
  if (users === undefined) return obstacle === undefined ? [] : [obstacle];
  return quotaFillers === undefined && alarmEndsPermissions(releases) ? ['users-without-space'] : [];
}

const alarmEndsPermissions = (releases: readonly string[]): boolean =>
  releases.some((release) => switchesOf(MAINTENANCE_CHANGES, release).bypassesAuthDuringAlarm);

/** Small enough for a run of seconds. */
export const QUOTA = {'quota-backend-bytes': '1000000'};

/**
 * An operator's steps wait until all members are healthy, which they are not without space. And up to 3.5, a NOSPACE alarm ends the check of
 * permissions.
 */
const canFill = ({steps}: Plan, releases: readonly string[], hasUsers: boolean): boolean =>
  steps.length === 0 && !(hasUsers && alarmEndsPermissions(releases));

/** Adds the workloads that this seed draws. */
export function withWorkloads(plan: Plan, seed: number): Plan {
  const releases = releasesOf(plan);
  if (releases.some(isV2Only)) return withV2Clients(plan, releases);
  const random = Random.fromSeed(seed).stream('workloads');
  if (random.below(PLAIN_ONE_IN) === 0) return plan;
  const possible = WORKLOAD_NAMES.filter((name) => CONDITIONS[name]?.(plan, releases) !== false);
  const drawn = possible.map((name) => [name, drawCount(name, random.stream(name))] as const);
  const counts = Object.fromEntries(drawn.filter(([, count]) => count > 0));
  const {quotaFillers: _, ...others} = counts;
  // One large value would need the whole quota.
  const hasRoom = counts.largeWriters === undefined;
  const fills = counts.quotaFillers !== undefined && hasRoom && canFill(plan, releases, counts.users !== undefined);
  const flags = fills ? {...QUOTA, ...plan.cluster.flags} : plan.cluster.flags;
  const workloads = {...plan.traffic.workloads, ...(fills ? counts : others)};
  const changed = {...plan, cluster: {...plan.cluster, flags}, traffic: {...plan.traffic, workloads}};
  return workloads.users === undefined ? changed : withTokens(changed, releases, random.stream('tokens'));
}

/** For scenarios that choose their own clients: they stay, unless a release of the plan does not have their API. */
export function withOwnClients(plan: Plan): Plan {
  const releases = releasesOf(plan);
  return releases.some(isV2Only) && plan.traffic.workloads.v2Users === undefined ? withV2Clients(plan, releases) : plan;
}

/** Clients of the v2 API only. 3.6 does not start with what they have written. */
function withV2Clients(plan: Plan, releases: readonly string[]): Plan {
  const writes = releases.every((release) => !switchesOf(VERSION_CHANGES, release).exitsAtV2Keys);
  const workloads = writes ? {v2Users: V2_CLIENTS} : {};
  return {...plan, traffic: {...plan.traffic, watcherCount: 0, leaseHolderCount: 0, workloads}};
}

function drawCount(name: WorkloadName, random: Random): number {
  const rareOneIn = RARE_ONE_IN[name];
  if (random.below(rareOneIn ?? USED_ONE_IN) > 0) return 0;
  return rareOneIn === undefined ? Math.max(CLIENTS_MIN[name] ?? 1, random.between(1, CLIENTS_MAX)) : 1;
}

/** Half of the clusters with users sign their tokens, if all releases can; half of these with another method than the usual one. */
function withTokens(plan: Plan, releases: readonly string[], random: Random): Plan {
  const canSign = releases.every((release) => switchesOf(TOKEN_CHANGES, release).hasJwtTtl);
  if (!canSign || random.below(2) === 0) return plan;
  const method = random.stream('method');
  const token = method.below(2) === 0 ? JWT_FLAG : method.pick(JWT_FLAGS);
  const flags = {...plan.cluster.flags, 'auth-token': token};
  return {...plan, cluster: {...plan.cluster, flags}};
}
