// scenarios/search/space/volleys.ts: what a run does in any situation. Its own few kinds of requests and faults hit a member
// within microseconds or milliseconds of each other, so any request can meet any fault in any state.

import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import type {Fault, Target} from '../../../cluster/control/faults/fault-schema.ts';
import {anyRead, burst, read, sleep, write} from './calls.ts';
import {impatient} from './habits.ts';
import {anyScale, oneIn} from './odds.ts';
import {anyMember, type Episode, type Scene} from './scene.ts';
import {later, onState, SAME, sent, type Timed} from './targets.ts';
import {REQUEST_US} from './visit.ts';

const MOVES_MAX = 4;
const FAULT_ONE_IN = 8;
/** A fault leaves the last write of each without an outcome, and the search for an order doubles with every such write. */
const CALLERS_MAX = {usual: 3, dense: 6} as const;
const READERS_MAX = 8;
const READS_MAX = 24;

function oneMove(scene: Scene, target: Target): Timed {
  const {random} = scene;
  const fault = oneIn(random, FAULT_ONE_IN) ? scene.fault(target) : undefined;
  if (fault !== undefined) return fault;
  const draw = random.pick([
    () => scene.calls(1),
    () => scene.calls(random.between(2, 6)),
    () => (oneIn(random, 2) ? [burst(random, anyScale(random, 2, 16))] : [write(random), read()]),
  ]);
  return sent(0, target, draw());
}

export function volley(scene: Scene, target: Target): Timed[] {
  const {random} = scene;
  return Array.from({length: random.between(1, MOVES_MAX)}, () => ({
    ...oneMove(scene, target),
    atUs: anyScale(random, 50, 51_200),
  }));
}

/**
 * Clients that read at the same pace, and so share their rounds of raft. Unlike writes, reads repair nothing that a fault
 * has left, and the more there are, the likelier one meets the moment in which a member is half way through its work.
 */
export function readers({random, isDense}: Scene, target: Target): Timed[] {
  if (!isDense) return [];
  const count = anyScale(random, READS_MAX / 4, READS_MAX);
  const pause = oneIn(random, 3) ? [] : [sleep(anyScale(random, 1_000, 16_000))];
  return Array.from({length: random.between(2, READERS_MAX)}, () =>
    sent(0, target, Array.from({length: count}, () => [anyRead(random), ...pause]).flat()),
  );
}

/** A few clients, each with one request after the other. Some change their member each time, and some leave time for commits. */
export function sessions(scene: Scene, countMax = 40): Episode {
  const {random} = scene;
  const count = anyScale(random, countMax / 4, countMax);
  const pauseUsMax = random.pick([0, 0, 0, 128_000]);
  const paced = (one: PlannedCall): PlannedCall[] =>
    pauseUsMax > 0 && oneIn(random, 3) ? [sleep(anyScale(random, 16_000, pauseUsMax)), one] : [one];
  const moves = Array.from({length: random.between(1, scene.isDense ? CALLERS_MAX.dense : CALLERS_MAX.usual)}, () => ({
    ...sent(random.below(REQUEST_US), anyMember(scene), scene.calls(count).flatMap(paced)),
    ...(oneIn(random, 2) && {roams: true as const}),
  }));
  const reading = scene.isDense ? readers(scene, anyMember(scene)) : [];
  return {moves: [...moves, ...reading], lengthUs: count * (REQUEST_US + (pauseUsMax >> 3))};
}

/** Requests that do not wait for each other, so that all of them meet a member that is held. */
export function crowd(scene: Scene, target: Target): Timed[] {
  const {random} = scene;
  const calls = scene.calls(8).map((one) => (one.op === 'call' && oneIn(random, 2) ? impatient(random)(one) : one));
  return [
    sent(
      anyScale(random, 2_000, 128_000),
      target,
      calls.map((one) => (one.op === 'call' ? {...one, detached: true} : one)),
    ),
  ];
}

const isStall = (fault: Fault): boolean =>
  fault.kind === 'stalls' || (fault.kind === 'function' && fault.how === 'stall');

/** The moves, and a volley during each stall that they lead to. */
export const withAftermath = (scene: Scene, moves: readonly Timed[]): Timed[] =>
  moves.flatMap((move) =>
    'kind' in move && isStall(move)
      ? [move, ...later(move.atUs, onState('stalled', scene.random.pick([volley, volley, crowd])(scene, SAME)))]
      : [move],
  );

export function writeEpisode(scene: Scene, {moves, lengthUs}: Episode): void {
  scene.script.add(...withAftermath(scene, moves));
  scene.script.wait(lengthUs);
}
