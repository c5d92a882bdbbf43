// runs/baseline/cost/leaks.ts: what keeps growing while actions are made and undone. The reset between two experiments undoes them.

import {must} from '../../../base/assert.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {add, steadyGrowth} from '../../../checkers/processes/growth.ts';
import type {Meters} from '../../../cluster/probes/experiments/meters.ts';
import {SETTLE} from '../../../scenarios/search/space/moves.ts';
import {RAFT_SNAPSHOT} from '../experiments/actions/events.ts';
import type {Draft} from '../experiments/draft.ts';
import {
  type Amount,
  amountOf,
  type ByStack,
  type Collected,
  type Cost,
  goroutineChange,
  memoryChange,
  type Stack,
} from './amounts.ts';
import type {Gauge} from './gauge.ts';
import type {Metered} from './metered-lab.ts';

/** The meters are read after so many repetitions. A slice or a map that leaks grows only when it has doubled. */
const REPETITIONS = [2, 5, 11] as const;

/** Goroutines of two readings have equal stacks, but not the same. */
const keyOf = (stack: Stack): string => stack.map(({name}) => name).join();

/** For each repetition. */
function leakOf(readings: readonly Collected[], change: (from: Collected, to: Collected) => ByStack): Amount {
  const stacks = new Map<string, Stack>();
  const intervals = readings.slice(1).map((reading, at) => {
    const sums = new Map<string, number>();
    for (const [stack, amount] of change(must(readings[at], 'it has an earlier one'), reading)) {
      stacks.set(keyOf(stack), stack);
      add(sums, keyOf(stack), amount);
    }
    return {change: sums, repetitions: (REPETITIONS[at + 1] ?? 0) - (REPETITIONS[at] ?? 0)};
  });
  return amountOf(new Map([...steadyGrowth(intervals)].map(([key, rate]) => [stacks.get(key) ?? [], rate])));
}

/** Raft's log keeps each request until a snapshot, which is no leak. So one comes before each reading. */
export function repetitions(given: Draft, receive: (cost: Cost) => void): Metered[] {
  const draft = {...given, actions: [...given.actions, RAFT_SNAPSHOT]};
  const readings: Collected[] = [];
  const last = Math.max(...REPETITIONS);
  const isRead = (count: number): boolean => REPETITIONS.some((one) => one === count);
  function* measure(count: number, gauge: Gauge, move: number, meters: Meters): Fiber<void> {
    if (move === 0 && isRead(count)) readings.push(yield* gauge.collected());
    if (count < last && (move === 0 || move === draft.moves.length)) meters.record(move === 0);
  }
  const ended = (): void =>
    receive({leakedBytes: leakOf(readings, memoryChange), leakedGoroutines: leakOf(readings, goroutineChange)});
  return Array.from({length: last + 1}, (_, count) => ({
    draft: count === last ? {...draft, moves: []} : draft,
    bulk: isRead(count) ? [...RAFT_SNAPSHOT.moves, SETTLE, SETTLE] : [],
    measure: measure.bind(undefined, count),
    ...(count === last && {ended}),
  }));
}
