// commands/campaign/guide/guessed-work.ts: what a plan will roughly cost on a binary, in events, before it has run.
import {SECOND_US} from '../../../base/time-units.ts';
import type {Step} from '../../../cluster/steps/steps.ts';
import type {Plan} from '../../../scenarios/plan.ts';

/** What a member does in one second with few clients, and how much each workload adds to that. */
const EVENTS_PER_MEMBER_SECOND = 800;
const EVENTS_PER_WORKLOAD = 40;
const STEP_SECONDS = 0.3;
/** etcd accepts a new member only after five seconds of connections. */
const SLOW_STEP_SECONDS: Partial<Record<Step['kind'], number>> = {audit: 15, add: 6};

export function guessedWork({cluster, safetyUs, steps, traffic}: Plan): number {
  const stepSeconds = steps.reduce((sum, {kind}) => sum + (SLOW_STEP_SECONDS[kind] ?? STEP_SECONDS), 0);
  const addedCount = steps.filter(({kind}) => kind === 'add').length;
  const perSecond = EVENTS_PER_MEMBER_SECOND + EVENTS_PER_WORKLOAD * Object.keys(traffic.workloads).length;
  return (cluster.memberCount + addedCount / 2) * (safetyUs / SECOND_US + stepSeconds) * perSecond;
}
