import {expect, test} from 'vitest';
import {steadyGrowth} from './growth.ts';

const interval = (repetitions, change) => ({repetitions, change: new Map(Object.entries(change))});

test('a leak grows in every interval, and a pool that has filled up does not', () => {
  const growth = steadyGrowth([
    interval(1, {leak: 3, pool: 1, cache: 5}),
    interval(2, {leak: 4, pool: 2, cache: -5, late: 2}),
    interval(12, {leak: 24, cache: 60, late: 12}),
  ]);
  expect(growth).toEqual(new Map([['leak', 2]]));
});

test('nothing has grown before the first repetition', () => {
  expect(steadyGrowth([]).size).toBe(0);
});

test('what grows by the same amount, whatever the number of repetitions is, is no leak', () => {
  const growth = steadyGrowth([
    interval(1, {leak: 700, table: 704}),
    interval(1, {leak: 96, table: 96}),
    interval(2, {leak: 500, table: 96}),
    interval(12, {leak: 1_152, table: 96}),
  ]);
  expect([...growth]).toEqual([['leak', 96]]);
});

test('a queue that has slowed down once is no leak, even if it grows faster afterwards', () => {
  const early = [1, 1, 2].map((count) => interval(count, {queue: 4 * count}));
  expect(steadyGrowth([...early, interval(12, {queue: 12}), interval(12, {queue: 48})]).size).toBe(0);
});
