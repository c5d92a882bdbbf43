// cluster/operator/health.ts: what "healthy" means, for plans, cases and `upgrade`: each voter passes its health check, each member runs the
// expected release, all list the expected members, and the cluster version is right.
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {StepFailure} from '../../history/findings/step-failure.ts';
import {rangeRequest} from '../../server-core/etcdserverpb/types.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {HTTP_CHANGES} from '../../server-core/release/ledger/http.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {ERR_USER_EMPTY} from '../../server-core/rpctypes/errors.ts';
import type {MemberLister} from '../control/members/expectations.ts';
import {
  missingClusterVersion,
  missingHealth,
  missingMembers,
  missingReleases,
  missingStorageVersion,
  untilMet,
} from '../control/members/expectations.ts';
import {COMMAND_TIMEOUT_US, command} from '../protocol/etcdctl/commands.ts';

/** A member that should run. */
export interface Endpoint {
  readonly name: string;
  readonly release: string;
  /** What its binary reports in /version. */
  readonly version: string;
  /** A learner serves neither linearizable reads nor the member list. */
  readonly isVoter: boolean;
  /** It has --enable-v2, with which /health reads the v2 store in every release. */
  readonly servesV2?: boolean;
}

export interface Patience {
  readonly limitUs: number;
  /** Default: LOOK_EVERY_US. */
  readonly everyUs?: number;
}

export interface Serving extends Patience {
  readonly endpoints: readonly Endpoint[];
  /** The cluster is a user's experiment: an alarm may be wanted, and the check must leave nothing in the log. */
  readonly isGuest: boolean;
}

export interface Healthy extends Serving {
  /** Those that get the request for the member list, and for the cluster version. */
  readonly voters: readonly {readonly name: string}[];
  readonly running: readonly {readonly name: string}[];
  /** As describeMember() has them, or only their number. */
  readonly listed: readonly string[] | number;
  readonly list: MemberLister;
  /** Undefined: these releases have none, or it cannot be known. */
  readonly clusterVersion: string | undefined;
  /** The version has a limit of its own, from the moment in which all else is well. That moment is reported. */
  readonly versionRise?: {readonly limitUs: number; readonly begins: () => void};
}

/** `etcdctl endpoint health` and `endpoint status`: all that can be expected while members have different releases. */
export const waitServing = (env: Env, serving: Serving): Fiber<StepFailure | undefined> =>
  untilMet(env, () => missingService(env, serving), serving.limitUs, serving.everyUs);

export function* waitHealthy(env: Env, healthy: Healthy): Fiber<StepFailure | undefined> {
  const {voters, running, listed, list, clusterVersion, versionRise, limitUs, everyUs} = healthy;
  function* missingVersion(): Fiber<StepFailure | undefined> {
    return clusterVersion === undefined ? undefined : yield* missingClusterVersion(env, running, clusterVersion);
  }
  function* look(): Fiber<StepFailure | undefined> {
    const missing = (yield* missingService(env, healthy)) ?? (yield* missingMembers(env, voters, listed, list));
    return missing ?? (versionRise === undefined ? yield* missingVersion() : undefined);
  }
  const late = yield* untilMet(env, look, limitUs, everyUs);
  if (late !== undefined || versionRise === undefined) return late;
  versionRise.begins();
  return yield* untilMet(env, missingVersion, versionRise.limitUs, everyUs);
}

/** Waits until the older binary can start on the data of each member. `target`: of the downgrade job, `3.5`. */
export function waitDowngradeReady(
  env: Env,
  running: readonly {readonly name: string}[],
  target: string,
  {limitUs, everyUs}: Patience,
): Fiber<StepFailure | undefined> {
  const version = `${target}.0`;
  function* look(): Fiber<StepFailure | undefined> {
    return (
      (yield* missingClusterVersion(env, running, version)) ?? (yield* missingStorageVersion(env, running, version))
    );
  }
  return untilMet(env, look, limitUs, everyUs);
}

function* missingService(env: Env, {endpoints, isGuest}: Serving): Fiber<StepFailure | undefined> {
  for (const voter of endpoints.filter(({isVoter}) => isVoter)) {
    const missing = yield* isGuest ? missingHealthForGuest(env, voter) : missingHealth(env, [voter]);
    if (missing !== undefined) return missing;
  }
  return yield* missingReleases(env, endpoints);
}

/** A read decides where /health would leave an entry on which 3.6 does not start (#17009), and where it may have failed for an alarm. */
function* missingHealthForGuest(env: Env, voter: Endpoint): Fiber<StepFailure | undefined> {
  if (isV2Only(voter.release)) return yield* missingHealth(env, [voter]);
  const {healthReadsV2, healthReadsV3} = switchesOf(HTTP_CHANGES, voter.release);
  const leavesEntry = healthReadsV2 && (!healthReadsV3 || voter.servesV2 === true);
  if (!leavesEntry) {
    const missing = yield* missingHealth(env, [voter]);
    if (missing?.kind !== 'member-unhealthy') return missing;
  }
  return yield* missingRead(env, voter.name);
}

/** What a member says that works, but has users or the CORRUPT alarm. */
const REFUSALS: readonly string[] = ['PermissionDenied', 'InvalidArgument', 'Unauthenticated', 'DataLoss'];

/** The linearizable read of `etcdctl endpoint health` (ep_command.go), which needs no permission either. */
function* missingRead(env: Env, member: string): Fiber<StepFailure | undefined> {
  const answer = yield* command(env, [member], '/etcdserverpb.KV/Range', rangeRequest('health'), COMMAND_TIMEOUT_US);
  if (answer.kind === 'ok' || REFUSALS.includes(answer.code) || answer.message === ERR_USER_EMPTY.message)
    return undefined;
  return {kind: 'member-reads-nothing', member, error: answer.message};
}
