// scenarios/search/undrawn.ts: the traffic that the scenario of a plan never draws for it, because of known bugs of etcd.
import {maySend} from '../../cluster/clients/traffic/workloads/known-defects.ts';
import type {TrafficName} from '../../history/left-out.ts';
import {isV2Only} from '../../server-core/release/released.ts';
import {hasAudit} from '../audits.ts';
import {ALL_SCENARIOS} from '../catalog.ts';
import {type Plan, releasesOf} from '../plan/plan.ts';
import {avoidedTraffic} from './constraints.ts';
import {undrawnWorkloads} from './draw-workloads.ts';

/** None for a plan that the user wrote. */
export function undrawnTraffic(plan: Plan): TrafficName[] {
  const scenario = ALL_SCENARIOS.find(({name}) => name === plan.scenario);
  const releases = releasesOf(plan);
  if (scenario === undefined || releases.some(isV2Only)) return [];
  const drawsFlags = !hasAudit(plan) && scenario.isComplete !== true;
  // Automatic compaction is not drawn then.
  const compacts = !drawsFlags || maySend('compacted-deletions', releases, {hasExemptions: plan.exemptions !== false});
  return [
    ...avoidedTraffic(plan),
    ...(scenario.hasPlainTraffic === true ? [] : undrawnWorkloads(plan)),
    ...(compacts ? [] : (['compacted-deletions'] as const)),
  ];
}
