// explain/shrink/without-beginning.ts: the changes that remove all moves before a time. A run of the search has many situations, and a
// failure mostly needs only the last one or two.

import {isApiCall} from '../../cluster/clients/requests/request-schema.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import type {Witness} from './best-plan.ts';
import {allOf, type Change} from './plan-changes.ts';
import {durationOfCalls, movesOf, shifted} from './plan-moves.ts';
import {eventOf, withSameLeader} from './without-chance.ts';

/** etcd's timers have this period, so a plan that is moved by a multiple of it meets them as before. */
const TIMERS_US = 100_000;
/** The first groups create users and leases, and open watches. */
const SET_UP_US = 160_000;
/** Most requests have their response after this time. */
export const PAUSE_US = 20_000;

function setUpEndOf(plan: Plan): number {
  const firstUs = Math.min(...movesOf(plan).map(({atUs}) => atUs));
  const lasting = (plan.requests ?? []).filter(({atUs, repeats}) => repeats === true && atUs <= firstUs + SET_UP_US);
  return Math.max(firstUs, ...lasting.map(({atUs}) => atUs));
}

/** With a slow disk, the set-up lasts long. A write on several members waits for twice as many syncs. */
function answeredUs(plan: Plan): number {
  const groups = (plan.requests ?? []).filter(({atUs, when}) => when === undefined && atUs <= setUpEndOf(plan));
  return Math.max(...groups.map(({atUs, calls}) => atUs + 2 * durationOfCalls(plan, calls.filter(isApiCall))));
}

const endOf = (fault: Fault, {record}: Witness): number =>
  (eventOf(fault, record)?.atUs ?? fault.atUs) + fault.durationUs;

/** The times at which a move begins after a pause, and while no fault lasts, the latest first. */
export function quietTimes(run: Witness): number[] {
  const {plan, record} = run;
  const times = [...new Set(movesOf(plan).map(({atUs}) => atUs))].toSorted((a, b) => a - b);
  const lasting = plan.faults.filter(({kind}) => kind !== 'function' && kind !== 'stalls' && kind !== 'clock');
  const isQuiet = (us: number): boolean =>
    lasting.every((fault) => us <= (eventOf(fault, record)?.atUs ?? fault.atUs) || us > endOf(fault, run) + TIMERS_US);
  const followsPause = (us: number, beforeUs = 0): boolean => beforeUs > setUpEndOf(plan) && us - beforeUs >= PAUSE_US;
  return times.filter((us, at) => followsPause(us, times[at - 1]) && isQuiet(us)).toReversed();
}

/** Without the moves between the set-up and that time, except for the faults that still last or wait. The leader is that of that time. */
export function fromTime(run: Witness, fromUs: number): Change {
  const restOf = (fault: Fault): Fault[] => {
    const durationUs = Math.min(fault.durationUs, endOf(fault, run) - fromUs);
    if (fault.atUs >= fromUs) return [fault];
    if (durationUs <= 0) return [];
    const {when: _, ...timed} = fault;
    const hasBegun = durationUs < fault.durationUs && fault.target.who !== 'same';
    return [{...(hasBegun ? timed : fault), atUs: fromUs, durationUs}];
  };
  const cut: Change = (plan) => {
    const setUpUs = setUpEndOf(plan);
    const requests = plan.requests?.filter(({atUs}) => atUs <= setUpUs || atUs >= fromUs);
    const periodCount = Math.max(0, Math.floor((fromUs - Math.max(setUpUs + TIMERS_US, answeredUs(plan))) / TIMERS_US));
    return shifted({...plan, faults: plan.faults.flatMap(restOf), requests}, fromUs, periodCount * TIMERS_US);
  };
  return allOf([cut, withSameLeader(run.record, fromUs)]);
}
