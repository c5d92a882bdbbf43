// scenarios/turns.ts: choices that consecutive seeds make in turn. A night on a binary has only a few runs of each scenario. If
// each drew by itself, some of them would often make the same choice, and no run another one.
import {must} from '../base/assert.ts';

/** Neighbours in Fibonacci's sequence. With steps of this size, any few turns are far apart, and so many fill all places. */
const PLACES = 144;
const STEP = 89;

/** A number below `count`, which is at most a hundred. */
export const numberInTurn = (turn: number, count: number): number =>
  Math.floor(((((turn % PLACES) * STEP) % PLACES) * count) / PLACES);

export const inTurn = <T>(turn: number, items: readonly T[]): T =>
  must(items[numberInTurn(turn, items.length)], 'there is an item');
