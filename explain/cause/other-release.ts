// explain/cause/other-release.ts: the same plan with another release of etcd.

import type {Plan} from '../../scenarios/plan/plan.ts';
import {releasesOf} from '../../scenarios/plan/plan.ts';
import {validPlan} from '../../scenarios/plan/valid-plan.ts';
import {buildOf, fixesOf, minorOf} from '../../server-core/release/release.ts';
import {isInScope, scopesOf} from '../../server-core/server/qualify-flags.ts';

/** Members that ran `from` run `to`. */
export interface Move {
  readonly from: string;
  readonly to: string;
}

/** Undefined: that release cannot run the plan, for example because it lacks a flag. */
export function movedPlan(plan: Plan, {from, to}: Move): Plan | undefined {
  const build = buildOf(to, fixesOf(from));
  const moved = <T extends object>(part: T): T =>
    'release' in part && part.release === from ? {...part, release: build} : part;
  const [cluster, steps] = [moved(plan.cluster), plan.steps.map(moved)];
  const releases = releasesOf({cluster, steps});
  // A flag that was limited to the old release applies to the new one.
  const flags = Object.entries(cluster.flags).map(([name, value]) => {
    const isLeft = scopesOf({[name]: value}).some((scope) => !releases.some((one) => isInScope(one, scope)));
    return [isLeft ? name.slice(name.indexOf(':') + 1) : name, value];
  });
  // From 3.4 on, clients of the v2 API need a flag.
  const hasV2Clients = (plan.traffic.workloads?.v2Users ?? 0) > 0 && ['3.4', '3.5'].includes(minorOf(to));
  if (hasV2Clients) flags.unshift(['enable-v2', 'true']);
  // The history only names what the steps do.
  const changed: Plan = {...plan, history: 'fresh', cluster: {...cluster, flags: Object.fromEntries(flags)}, steps};
  return validPlan(changed);
}
