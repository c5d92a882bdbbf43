// scenarios/plan/initial-check.ts: how long the initial corruption check can keep the members of a plan from serving.
import {joiningNames} from '../../cluster/setup/steps/steps.ts';
import {requestTimeoutUs} from '../../server-core/server/config.ts';
import {qualifyFlags} from '../../server-core/server/qualify-flags.ts';
import type {Plan} from './plan.ts';
import {initialNames, releasesOf} from './plan.ts';

/**
 * Microseconds; 0 without the check. A member requests the hash of one peer after the other, and a peer that is in its own check does not
 * respond. So members that start together wait one request timeout for each peer. etcd: getPeerHashKVs.
 */
export function initialCheckUsMax(plan: Plan): number {
  const {cluster, steps} = plan;
  const isChecked = releasesOf(plan).some((release) => {
    const outcome = qualifyFlags(release, cluster.flags);
    return outcome.kind === 'ok' && outcome.settings.initialCorruptCheck === true;
  });
  if (!isChecked) return 0;
  const names = initialNames(plan);
  return (names.length + joiningNames(steps, names).length - 1) * requestTimeoutUs(cluster);
}
