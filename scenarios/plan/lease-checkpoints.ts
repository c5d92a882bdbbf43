// scenarios/plan/lease-checkpoints.ts: the flags with which the members store the remaining time of leases. Without them, each new leader gives all leases
// their whole time again, so a lease of an hour never ends in a cluster that elects a leader every 50 minutes.
import {CHECKPOINT_PERSIST_FLAG as STORES, storeCheckpoints} from '../../cluster/control/end/promised-settings.ts';
import type {LeaseCheckpoints} from '../../history/lease-log.ts';
import {featureGatesOf} from '../../server-core/release/feature-gates.ts';
import {hasFlagNamed} from '../../server-core/release/flags.ts';
import type {Flags} from '../../server-core/server/qualify-flags.ts';
import type {Plan} from './plan-schema.ts';
import {releasesOf} from './plan-schema.ts';

const MAKES = 'experimental-enable-lease-checkpoint';

/** Enables lease checkpoints; none for releases before 3.4, which do not have them. */
export function checkpointFlags(release: string): Flags {
  if (featureGatesOf(release).length > 0) return {'feature-gates': 'LeaseCheckpoint=true'};
  if (!hasFlagNamed(release, MAKES)) return {};
  return hasFlagNamed(release, STORES) ? {[MAKES]: 'true', [STORES]: 'true'} : {[MAKES]: 'true'};
}

/** Undefined: not all members store the remaining time of leases. */
export function checkpointsOf({cluster, steps}: Pick<Plan, 'cluster' | 'steps'>): LeaseCheckpoints | undefined {
  const {flags, tickMs, electionTicks} = cluster;
  const areStored = storeCheckpoints(releasesOf({cluster, steps}).map((release) => ({release, flags})));
  return areStored ? {electionUs: tickMs * electionTicks * 1_000} : undefined;
}
