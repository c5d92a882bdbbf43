// When two costs differ, and when that is a warning.
import {expect, test} from 'vitest';
import {differenceIn, leakIn, OF_CHANGE, OF_RELEASES} from './differences.ts';

const kilobytes = (baseline, build) =>
  baseline.map((amount, size) => ({baseline: amount * 1_000, build: build[size] * 1_000, memberCount: 1, size}));

test.each([
  ['equal amounts', [20, 50, 170], [20, 50, 170], undefined],
  ['a few percent', [100, 200, 600], [103, 204, 610], undefined],
  ['a large part of next to nothing', [0.2, 0.2, 0.2], [1, 1, 1], undefined],
  ['a fifth more', [20, 20, 20], [24, 24, 24], {isWarning: false, build: 24_000}],
  ['a doubled cost', [20, 20, 20], [41, 41, 41], {isWarning: true}],
  ['a halved cost', [40, 40, 40], [20, 20, 20], {isWarning: false}],
  ['a constant cost that grows now', [20, 20, 20], [21, 23, 31], {isWarning: true, growth: 'from-constant', size: 2}],
  ['a linear cost that is quadratic now', [20, 50, 170], [21, 60, 330], {isWarning: true, growth: 'steeper'}],
  ['a growth that has ended', [21, 24, 36], [20, 20, 20], {isWarning: false, growth: 'from-constant'}],
  ['a doubled cost beside a flatter growth', [20, 80, 320], [60, 70, 110], {isWarning: true, size: 0}],
])('%s', (_, baseline, build, expected) => {
  const found = differenceIn('allocatedBytes', kilobytes(baseline, build), OF_CHANGE);
  expect(found).toEqual(expected && expect.objectContaining(expected));
});

test('two releases must differ by more than a change', () => {
  expect(differenceIn('allocatedBytes', kilobytes([50], [60]), OF_RELEASES)).toBeUndefined();
  expect(differenceIn('allocatedBytes', kilobytes([50], [70]), OF_RELEASES)).toBeDefined();
});

test('what a slow timer can have added is no difference', () => {
  const pair = {baseline: 14_000, build: 22_000, memberCount: 3};
  expect(differenceIn('allocatedBytes', [{...pair, noise: 8_000}], OF_CHANGE)).toBeUndefined();
  expect(differenceIn('allocatedBytes', [{...pair, noise: 2_000}], OF_CHANGE)).toBeDefined();
});

test('a first sync is a warning, and a fourth is only a difference', () => {
  const syncs = (baseline, build) => differenceIn('syncs', [{baseline, build, memberCount: 1}], OF_CHANGE)?.isWarning;
  expect([syncs(0, 1), syncs(3, 4), syncs(3, 3)]).toEqual([true, false, undefined]);
});

test('a new leak is a warning, and a mended one an improvement', () => {
  const leak = (baseline, build) => leakIn('leakedBytes', {baseline, build, memberCount: 3})?.isWarning;
  expect([leak(0, 48), leak(48, 0), leak(48, 56), leak(0, 4)]).toEqual([true, false, undefined, undefined]);
});
