// explain/shrink/plan-differences.ts: how a changed plan differs from the best one.

import {apiCallsOf, requestCountOf} from '../../cluster/clients/requests/request-schema.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {repetitionCountOf} from '../../scenarios/plan/repetitions.ts';

const choosesLeader = ({cluster, requests}: Plan): boolean =>
  cluster.memberCount > 1 && apiCallsOf(requests).some(({rpc}) => rpc === 'Maintenance/MoveLeader');
const aidsOf = (plan: Plan): number[] => [
  Number(choosesLeader(plan)),
  plan.faults.filter((one) => one.kind === 'function' && one.how === 'stall').length,
  repetitionCountOf(plan),
];
/** Without the choice of the leader, a stall or some repetitions, many seeds still fail, which a few runs do not tell from all. */
export const lacksAid = (plan: Plan, before: Plan): boolean =>
  aidsOf(before).some((count, at) => (aidsOf(plan)[at] ?? 0) < count);
export const partsOf = ({faults, steps, requests}: Plan): number =>
  faults.length + steps.length + requestCountOf(requests);

const scheduleText = ({safetyUs, faults, steps, requests}: Plan): string =>
  JSON.stringify([safetyUs, faults, steps, requests]);

/** Faults and times matter to other seeds, even if they do not to the one that has run. */
export const hasSameSchedule = (a: Plan, b: Plan): boolean => scheduleText(a) === scheduleText(b);

/** The fields that the changed plan has set, with their values. Empty: none. */
export function differenceOf(plan: Plan, changed: Plan): string {
  const fieldsOf = ({cluster, world, traffic, ...rest}: Plan): string[] =>
    [cluster, world, traffic, rest].flatMap((part) => Object.entries(part).map((field) => JSON.stringify(field)));
  const before = new Set(fieldsOf(plan));
  return fieldsOf(changed)
    .filter((field) => !before.has(field))
    .join();
}

/** The same calls, but some of them less often. A race then has fewer chances, which a single run does not show. */
export const sendsFewerTimes = ({requests}: Plan, before: Plan): boolean =>
  apiCallsOf(requests).length === apiCallsOf(before.requests).length &&
  requestCountOf(requests) < requestCountOf(before.requests);
