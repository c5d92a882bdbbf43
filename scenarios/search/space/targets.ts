// scenarios/search/space/targets.ts: faults and groups of requests with their times, and the members that they are aimed at.

import type {PlannedCall, RequestGroup} from '../../../cluster/clients/requests/request-schema.ts';
import type {Fault, Target} from '../../../cluster/control/faults/fault-schema.ts';
import type {AwaitedState} from '../../../cluster/evidence/awaited-states.ts';

/** Its time counts from the moment at which it is added to a script. */
export type Timed = Fault | RequestGroup;

export const isFault = (move: Timed): move is Fault => 'kind' in move;

export const LEADER: Target = {who: 'leader'};
export const ALL: Target = {who: 'all'};
/** The member of the state that a move has waited for. */
export const SAME: Target = {who: 'same'};
export const named = (...names: string[]): Target => ({who: 'named', names});

export const ANY_TARGETS: readonly Target[] = [
  LEADER,
  LEADER,
  LEADER,
  {who: 'followers', count: 1},
  {who: 'followers', count: 2},
  {who: 'members', count: 1},
  {who: 'members', count: 1},
  {who: 'members', count: 2},
  ALL,
];

export const sent = (atUs: number, target: Target, calls: PlannedCall[]): RequestGroup => ({atUs, target, calls});

export const later = (byUs: number, moves: readonly Timed[]): Timed[] =>
  moves.map((move) => ({...move, atUs: move.atUs + byUs}));

/** The moves, counted from the next moment at which a member is in that state. */
export const onState = (state: AwaitedState, moves: readonly Timed[]): Timed[] =>
  moves.map((move) => ({...move, atUs: 0, when: {state, afterUs: move.atUs}}));
