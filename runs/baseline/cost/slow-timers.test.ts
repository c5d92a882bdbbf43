// Which allocations of an idle cluster come from slow timers.
import {expect, test} from 'vitest';
import {amountOf} from './amounts.ts';
import {SlowTimers} from './slow-timers.ts';

const [MESSAGE, VERSION, COMMIT] = ['message', 'version', 'commit'].map((name) => [{name, file: '', line: 1}]);
const period = (entries, syncs = 0) => ({
  allocatedObjects: amountOf(new Map(entries)),
  allocatedBytes: amountOf(new Map(entries.map(([stack, count]) => [stack, 100 * count]))),
  syncs: {total: syncs},
});
const QUIET = period([[MESSAGE, 10]]);
const SLOW = period([
  [MESSAGE, 16],
  [VERSION, 500],
]);
const timers = new SlowTimers([
  ...Array(8).fill(QUIET),
  period(
    [
      [MESSAGE, 90],
      [COMMIT, 9],
    ],
    2,
  ),
  SLOW,
  SLOW,
]);

test('a timer is slow even if it fires in two periods in a row, and one write does not hide it', () => {
  expect([MESSAGE, VERSION, COMMIT].map((stack) => timers.has(stack))).toEqual([false, true, false]);
});

test('only a measurement in which one has fired is uncertain, by what it adds to shared stacks', () => {
  expect(timers.withNoise(QUIET, [QUIET])).toEqual(QUIET);
  expect(timers.withNoise(QUIET, [QUIET, SLOW])).toMatchObject({
    allocatedObjects: {total: 10, noise: 6},
    allocatedBytes: {total: 1_000, noise: 600},
  });
});
