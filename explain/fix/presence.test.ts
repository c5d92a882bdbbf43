import {expect, test} from 'vitest';
import {passesNeeded, presenceOf, pValueOf} from './presence.ts';

test.each([
  // 1 / C(9, 5) is the first below 1 %.
  [5, 5, 4],
  // 20 · 19 / (196 · 195)
  [2, 20, 176],
  // The rate of many nights.
  [500_000, 1_000_000, 7],
  [0, 60, 300],
  [0, 0, 300],
])('a reproduction that has failed with %i of %i seeds must pass with %i', (failedCount, runCount, needed) => {
  expect(passesNeeded({failedCount, runCount})).toBe(needed);
});

const rate = (failedCount, runCount) => ({failedCount, runCount});

test.each([
  // Fisher's lady tasting tea, with four and with three cups right.
  [rate(4, 4), rate(0, 4), 1 / 70],
  [rate(3, 4), rate(1, 4), 17 / 70],
  [rate(6, 6), rate(0, 6), 1 / 924],
  [rate(1, 20), rate(0, 20), 1 / 2],
  [rate(0, 20), rate(5, 20), 1],
  [rate(5, 5), rate(0, 4), 1 / 126],
])('the p-value of %j and %j', (withBug, build, expected) => {
  expect(pValueOf(withBug, build)).toBeCloseTo(expected, 10);
});

test.each([
  [rate(0, 0), rate(0, 0), 'unknown'],
  [rate(5, 5), rate(0, 0), 'unknown'],
  [rate(5, 5), rate(0, 4), 'absent'],
  [rate(5, 5), rate(1, 5), 'unknown'],
  [rate(2, 2), rate(2, 2), 'present'],
  [rate(30, 30), rate(2, 30), 'absent'],
])('with the bug %j, and on the build %j', (withBug, build, expected) => {
  expect(presenceOf(withBug, build)).toBe(expected);
});
