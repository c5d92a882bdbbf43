// scenarios/search/change-plan.ts: variations of a plan without listed requests, for guided campaigns. Its faults may
// belong to a script, so most of them stay.
import type {Random} from '../../base/random.ts';
import {AWAITED_STATE_NAMES} from '../../cluster/evidence/awaited-states.ts';
import type {Fault} from '../../cluster/faults/fault-schema.ts';
import type {Plan} from '../plan/plan.ts';
import {parsePlan} from '../plan/plan.ts';
import {validPlan} from '../plan/valid-plan.ts';

/** Any member survives these at any time. Others are limited by the scenario that draws them, so they stay as they are. */
const FREE_KINDS: ReadonlySet<Fault['kind']> = new Set<Fault['kind']>([
  'kill',
  'pause',
  'partition',
  'bad-link',
  'clog',
  'reset-connections',
]);
const EARLIER_US_MAX = 2_000_000;
const CHANGES_MAX = 3;
const TRIES = 5;

type Change = (plan: Plan, other: Plan, random: Random) => Plan;

const isFree = ({kind}: Fault): boolean => FREE_KINDS.has(kind);

/** Replaces one free fault with what `change` makes of it. */
function withFault(plan: Plan, random: Random, change: (fault: Fault) => Fault): Plan {
  const free = plan.faults.filter(isFree);
  if (free.length === 0) return plan;
  const chosen = random.pick(free);
  return {...plan, faults: plan.faults.map((fault) => (fault === chosen ? change(fault) : fault))};
}

/** The model, whose plans are changed too, never stalls. */
const STATES = AWAITED_STATE_NAMES.filter((state) => state !== 'stalled');

const CHANGES: readonly Change[] = [
  // The same fault at another time, or in a state that matters.
  (plan, _other, random) =>
    withFault(plan, random, (fault) => ({...fault, atUs: Math.max(0, fault.atUs - random.below(EARLIER_US_MAX))})),
  (plan, _other, random) => withFault(plan, random, (fault) => ({...fault, when: {state: random.pick(STATES)}})),
  (plan, _other, random) => withFault(plan, random, (fault) => ({...fault, target: {who: 'next-leader'}})),
  // A fault, the clients or the conditions of another plan of the same scenario.
  (plan, other, random) => {
    const free = other.faults.filter(isFree);
    return free.length === 0 ? plan : withFault(plan, random, () => random.pick(free));
  },
  (plan, other) => ({...plan, traffic: {...plan.traffic, workloads: other.traffic.workloads}}),
  (plan, other) => ({...plan, traffic: {...other.traffic, operationsPerSecond: plan.traffic.operationsPerSecond}}),
  (plan, other) => ({...plan, world: other.world}),
];

/** A plan with one to three changes. `other` is of the same scenario. Returns undefined if no change that was tried fits the plan. */
export function changedPlan(plan: Plan, other: Plan, random: Random): Plan | undefined {
  const before = JSON.stringify(plan);
  for (let attempt = 0; attempt < TRIES; attempt++) {
    let changed = plan;
    for (let count = random.between(1, CHANGES_MAX); count > 0; count--)
      changed = random.pick(CHANGES)(changed, other, random);
    changed = {...changed, faults: changed.faults.toSorted((a, b) => a.atUs - b.atUs)};
    if (JSON.stringify(changed) === before) continue;
    const valid = validPlan(changed, parsePlan);
    if (valid !== undefined) return valid;
  }
  return undefined;
}
