// explain/shrink/plan-moves.ts: faults and groups of requests are timed and aimed alike, so a change of time or of the
// members must treat both.

import {must} from '../../base/assert.ts';
import type {PlannedCall, RequestGroup} from '../../cluster/clients/requests/request-schema.ts';
import {withEachChange, withTlsMembers} from '../../cluster/clients/tls/tls-schema.ts';
import type {Fault} from '../../cluster/control/faults/fault-schema.ts';
import {BETWEEN_PEERS} from '../../cluster/control/faults/fault-scope.ts';
import type {Plan} from '../../scenarios/plan/plan.ts';
import {isRepeated, repetitionCountOf} from '../../scenarios/plan/repetitions.ts';

export type Move = Fault | RequestGroup;

/** Most plans have fewer round trips and syncs than this for each call. */
const WAITS_OF_CALL = 2;

/** The time that is enough for these calls on a lone member, one after the other. */
export function durationOfCalls({world}: Plan, calls: readonly PlannedCall[]): number {
  const waitUs = 2 * world.linkLatencyUsMin + world.linkLatencyUsSpread + world.fsyncUsMin + world.fsyncUsSpread;
  return calls.reduce((sum, call) => sum + (call.op === 'sleep' ? call.us : WAITS_OF_CALL * waitUs), 0);
}

export const movesOf = ({faults, requests = []}: Plan): Move[] => [...faults, ...requests];

/** `change` returns undefined for a move that is removed. */
export function withEachMove(plan: Plan, change: <One extends Move>(move: One) => One | undefined): Plan {
  const changed = <One extends Move>(moves: readonly One[]): One[] => moves.flatMap((move) => change(move) ?? []);
  return {...plan, faults: changed(plan.faults), ...(plan.requests && {requests: changed(plan.requests)})};
}

export const withMovesBefore = (plan: Plan, endUs: number): Plan =>
  withEachMove(plan, (move) => (move.atUs < endUs ? move : undefined));

const withTlsTimes = (plan: Plan, timeOf: (us: number) => number): Plan =>
  withEachChange(plan, (change) => ({...change, atUs: timeOf(change.atUs)}));

/** The moves from `fromUs` on, and the end, come earlier. */
export function shifted(plan: Plan, fromUs: number, byUs: number): Plan {
  const timeOf = (us: number): number => (us < fromUs ? us : us - byUs);
  const moved = withEachMove(withTlsTimes(plan, timeOf), (move) => ({...move, atUs: timeOf(move.atUs)}));
  return plan.repeat === undefined ? {...moved, safetyUs: plan.safetyUs - byUs} : withRepetitionsAt(moved, timeOf);
}

/** The first repetition begins and ends at other times. The number of repetitions stays. */
function withRepetitionsAt(plan: Plan, timeOf: (us: number) => number): Plan {
  const {fromUs, everyUs} = must(plan.repeat, 'the plan repeats its end');
  const repeat = {fromUs: timeOf(fromUs), everyUs: timeOf(fromUs + everyUs) - timeOf(fromUs)};
  return withRepetitionCount({...plan, repeat}, repetitionCountOf(plan));
}

/** With a count of 1, the plan has no `repeat` any more. */
export function withRepetitionCount({repeat, ...plan}: Plan, count: number): Plan {
  if (repeat === undefined) return plan;
  return {...plan, ...(count > 1 && {repeat}), safetyUs: repeat.fromUs + count * repeat.everyUs};
}

/** A plan file must not have `repeat` with nothing to repeat. */
export function withoutEmptyRepeat(plan: Plan): Plan {
  const {repeat, ...once} = plan;
  const isUsed = repeat !== undefined && movesOf(plan).some((move) => isRepeated(move, plan));
  return isUsed && repeat.fromUs < plan.safetyUs ? plan : once;
}

/** No time between two moves, the end of a fault and the failure at `endUs` is longer than `gapUs`. */
export function withShortGaps(plan: Plan, endUs: number, gapUs: number): Plan {
  const ends = plan.faults.flatMap(({atUs, durationUs, when}) => (when === undefined ? [atUs + durationUs] : []));
  const {repeat} = plan;
  const limits = repeat === undefined ? [endUs] : [repeat.fromUs, repeat.fromUs + repeat.everyUs];
  const begins = [...movesOf(plan), ...(plan.tls?.changes ?? [])].map(({atUs}) => atUs);
  const times = [...begins, ...ends, ...limits].toSorted((a, b) => a - b);
  const savedUs = (untilUs: number): number =>
    times.reduce((sum, us, at) => sum + Math.max(0, Math.min(us, untilUs) - (times[at - 1] ?? us) - gapUs), 0);
  const timeOf = (us: number): number => us - savedUs(us);
  const short = withEachMove(withTlsTimes(plan, timeOf), (move) => {
    const atUs = timeOf(move.atUs);
    return 'durationUs' in move && move.when === undefined
      ? {...move, atUs, durationUs: timeOf(move.atUs + move.durationUs) - atUs}
      : {...move, atUs};
  });
  return repeat === undefined ? {...short, safetyUs: timeOf(plan.safetyUs)} : withRepetitionsAt(short, timeOf);
}

/** Fewer members, which take over the moves of the others. Undefined: it has no more than these, or its steps name them. */
export function withMemberCount(plan: Plan, memberCount: number): Plan | undefined {
  if (memberCount >= plan.cluster.memberCount || plan.steps.length > 0) return undefined;
  const nameOf = (name: string): string => `m${((Number(name.slice(1)) - 1) % memberCount) + 1}`;
  const aimed = withEachMove(withTlsMembers(plan, nameOf), (move) => {
    const {target} = move;
    if (target.who === 'replica' || target.who === 'lock-holder') return move;
    if (memberCount === 1 && 'kind' in move && BETWEEN_PEERS.includes(move.kind)) return undefined;
    if (target.who === 'named') return {...move, target: {...target, names: [...new Set(target.names.map(nameOf))]}};
    return memberCount > 1 || target.who === 'same' ? move : {...move, target: {who: 'named', names: ['m1']}};
  });
  return {...aimed, cluster: {...plan.cluster, memberCount}};
}
