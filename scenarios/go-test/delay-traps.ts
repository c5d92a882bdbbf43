// scenarios/go-test/delay-traps.ts: makes the goroutines of a test late where its plan says.

import type {GoFrame} from '../../base/go-process.ts';
import type {StallTrap} from '../../sim/function-traps.ts';
import type {Machine} from '../../sim/machine.ts';
import {type Delay, isAtLock} from './stress-plan.ts';

const FRAMES_KEPT = 8;

/** A delay that has acted. */
export interface MadeDelay {
  readonly delay: Delay;
  /** Of the first goroutine. */
  readonly stack: readonly GoFrame[];
  readonly timesUs: number[];
}

/** A trap has either operations on locks and channels, or lines. */
export function armPlaces(
  {traps}: Machine,
  lines: readonly string[],
  hasLocks: boolean,
  trap: Omit<StallTrap, 'at' | 'placed'>,
): void {
  const placed = (): void => undefined;
  if (hasLocks) traps.armStalls({...trap, at: 'locks', placed});
  if (lines.length > 0) traps.armStalls({...trap, at: lines, placed});
}

/** The result grows while the test runs. Of several delays at one place, the last counts. */
export function armDelays(machine: Machine, delays: readonly Delay[]): readonly MadeDelay[] {
  const byPlace = new Map(delays.map((delay) => [delay.place, {delay, hitCount: 0, timesUs: [] as number[]}]));
  const stateOf = (place: string) => byPlace.get(place) as NonNullable<ReturnType<typeof byPlace.get>>;
  const made: MadeDelay[] = [];
  const lines = delays.filter((one) => !isAtLock(one)).map(({place}) => place);
  armPlaces(machine, lines, delays.some(isAtLock), {
    matches: (place) => byPlace.has(place),
    restsUntilUs(place) {
      const {delay, timesUs} = stateOf(place);
      return timesUs.length < delay.times ? delay.fromUs : Number.POSITIVE_INFINITY;
    },
    passes: (place) => ++stateOf(place).hitCount < stateOf(place).delay.hit,
    reached(place, stack) {
      const {delay, timesUs} = stateOf(place);
      if (timesUs.push(machine.kernel.nowUs) === 1) made.push({delay, timesUs, stack: stack().slice(0, FRAMES_KEPT)});
      return delay.us;
    },
  });
  return made;
}
