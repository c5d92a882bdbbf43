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
