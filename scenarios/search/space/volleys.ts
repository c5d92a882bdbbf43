// scenarios/search/space/volleys.ts: a few requests and faults that hit one member within microseconds or milliseconds,
// at a given time or when it reaches a state. Every episode uses them, so any request can meet any fault in any state.
import type {AwaitedState} from '../../../cluster/evidence/awaited-states.ts';
import type {Fault, Target} from '../../../cluster/faults/fault-schema.ts';
import {burst, longWork, read, write} from './calls.ts';
import {anyScale, later, type Move, oneIn, SAME, type Scene, sent} from './scene.ts';

const MOVES_MAX = 4;
const FAULT_ONE_IN = 3;

function oneMove(scene: Scene, target: Target): Move {
  const {random} = scene;
  const fault = oneIn(random, FAULT_ONE_IN) ? scene.fault(target) : undefined;
  if (fault !== undefined) return fault;
  const draw = random.pick([
    () => scene.calls(1),
    () => scene.calls(random.between(2, 8)),
    () => scene.calls(random.between(2, 8)),
    () => [burst(random, anyScale(random, 2, 16))],
    () => [write(random), read()],
    () => [longWork(random)],
  ]);
  return sent(0, target, draw());
}

export function volley(scene: Scene, target: Target): Move[] {
  const {random} = scene;
  let atUs = 0;
  return Array.from({length: random.between(1, MOVES_MAX)}, () => {
    atUs += anyScale(random, 50, 25_600);
    return {...oneMove(scene, target), atUs};
  });
}

/** The moves, counted from the next moment at which a member is in that state. */
export const onState = (state: AwaitedState, moves: readonly Move[]): Move[] =>
  moves.map((move) => ({...move, atUs: 0, when: {state, afterUs: move.atUs}}));

/** In half of the cases, a volley at the member that is next in one of these states. */
export const ambush = (scene: Scene, ...states: readonly AwaitedState[]): Move[] =>
  oneIn(scene.random, 2) ? onState(scene.random.pick(states), volley(scene, SAME)) : [];

/** The state to which a fault leads. */
function stateAfter(fault: Fault): AwaitedState | undefined {
  if (fault.kind === 'stalls' || (fault.kind === 'function' && fault.how === 'stall')) return 'stalled';
  return ['kill', 'power-off', 'function'].includes(fault.kind) ? 'started' : undefined;
}

/** The moves, and volleys for what their faults lead to: during a stall, and in the first moments of a new process. */
export const withAftermath = (scene: Scene, moves: readonly Move[]): Move[] =>
  moves.flatMap((move) => {
    const state = 'kind' in move ? stateAfter(move) : undefined;
    if (state === undefined) return [move];
    const aftermath = state === 'stalled' ? onState(state, volley(scene, SAME)) : ambush(scene, state);
    return [move, ...later(move.atUs, aftermath)];
  });
