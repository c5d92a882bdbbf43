import {expect, test} from 'vitest';
import {passesNeeded} from './rate.ts';

test.each([
  // 1 / C(9, 5) is the first below 1 %.
  [5, 5, 4],
  // 20 · 19 / (196 · 195)
  [2, 20, 176],
  [0, 60, 300],
  [0, 0, 300],
])('a reproduction that has failed with %i of %i seeds must pass with %i', (failedCount, runCount, needed) => {
  expect(passesNeeded({failedCount, runCount})).toBe(needed);
});
