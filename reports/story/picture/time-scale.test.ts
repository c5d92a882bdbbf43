// The time axis: everything that needs width has it, and idle periods are cut.
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {CUT_WIDTH, type Need, placeTimes, type Step, type Stop, timeSteps, widthOf} from './time-scale.ts';

const need = (fromUs: number, toUs: number, width = 50): Need => ({fromUs, toUs, width});

/** The width of a time range. */
const between = (steps: readonly Step[], from: number, to: number) =>
  widthOf(steps.filter(({fromUs, toUs}) => fromUs >= from && toUs <= to));
const distance = (stops: readonly Stop[], from: number, to: number) => {
  const x = (us: number) => stops.find(({atUs}) => atUs === us)?.x ?? Number.NaN;
  return x(to) - x(from);
};
const cutsOf = (steps: readonly Step[]) => steps.filter(({isCut}) => isCut).map(({fromUs, toUs}) => [fromUs, toUs]);

test('a second without anything is as wide as a cut, and 1 ms with a message is not narrower', () => {
  const steps = timeSteps([need(0, 1_000), need(1_200, 2_200), need(1_002_200, 1_003_200)]);
  expect(cutsOf(steps)).toEqual([[2_200, 1_002_200]]);
  expect(between(steps, 2_200, 1_002_200)).toBe(CUT_WIDTH);
  expect(between(steps, 0, 1_000)).toBe(50);
  // A short pause between two messages is as dense as they are.
  expect(between(steps, 1_000, 1_200)).toBeCloseTo(10);
});

test('a request has enough width through its messages; while it only waits, time is cut', () => {
  const messages = [need(700_000, 701_000), need(701_000, 702_000)];
  const steps = timeSteps([...messages, need(0, 702_000, 44)]);
  expect(cutsOf(steps)).toEqual([[0, 700_000]]);
  expect(between(steps, 700_000, 702_000)).toBe(100);
});

test('a step of half a second and one of 5 ms are both visible', () => {
  const steps = timeSteps([need(0, 500_000), need(9_000_000, 9_005_000)]);
  expect(between(steps, 0, 500_000)).toBe(50);
  expect(between(steps, 9_000_000, 9_005_000)).toBe(50);
  expect(cutsOf(steps)).toHaveLength(1);
});

test('a pause of half a message is not cut, even next to a message that was very fast', () => {
  const steps = timeSteps([need(0, 1_000), need(1_000, 1_100), need(1_600, 2_600)]);
  expect(cutsOf(steps)).toEqual([]);
});

test('a power cut that is drawn as a band is not a cut of the time axis', () => {
  expect(cutsOf(timeSteps([need(0, 1_000), need(1_000, 101_000, 70), need(101_000, 102_000)]))).toEqual([]);
});

test('any needs: times ascend without a gap, and each need has its width', async () => {
  const needs = fc.array(
    fc
      .tuple(fc.integer({min: 0, max: 5_000_000}), fc.integer({min: 0, max: 200_000}), fc.integer({min: 0, max: 80}))
      .map(([fromUs, duration, width]) => need(fromUs, fromUs + duration, duration === 0 ? 0 : width)),
    {maxLength: 30},
  );
  await fc.assert(
    fc.property(needs, (all) => {
      const steps = timeSteps(all);
      for (const [index, {fromUs, toUs, width}] of steps.entries()) {
        expect(toUs).toBeGreaterThan(fromUs);
        expect(width).toBeGreaterThanOrEqual(0);
        if (index > 0) expect(fromUs).toBe(steps[index - 1]?.toUs);
      }
      for (const {fromUs, toUs, width} of all) expect(between(steps, fromUs, toUs)).toBeGreaterThan(width - 0.001);
    }),
  );
});

test('a wider picture stretches what is busy, not what is cut', () => {
  const steps = timeSteps([need(0, 1_000), need(1_001_000, 1_002_000)]);
  const stops = placeTimes(0, steps, 400, {start: 20, end: 40});
  expect(stops[0]?.x).toBe(0);
  expect(stops.at(-1)?.x).toBe(400);
  expect(distance(stops, 1_000, 1_001_000)).toBeCloseTo(CUT_WIDTH);
  expect(distance(stops, 0, 1_000)).toBeCloseTo((400 - 60 - CUT_WIDTH) / 2);
});

test('if hardly anything is busy, everything is stretched; a narrower picture shortens everything', () => {
  const steps = timeSteps([need(0, 1_000), need(500_000, 500_000, 0), need(9_000_000, 9_000_000, 0)]);
  for (const width of [500, 80]) {
    const stops = placeTimes(0, steps, width, {start: 0, end: 0});
    expect(distance(stops, 1_000, 500_000) / CUT_WIDTH).toBeCloseTo(distance(stops, 0, 1_000) / 50);
    expect(stops.at(-1)?.x).toBe(width);
  }
});

test('a story with one moment, or with none, has an axis too', () => {
  for (const needs of [[], [need(5_000, 5_000, 0)]]) {
    const stops = placeTimes(5_000, timeSteps(needs), 300, {start: 20, end: 40});
    expect(stops.map(({x}) => x)).toEqual([0, 20, 300]);
    expect(stops.map(({atUs}) => atUs)).toEqual([4_000, 5_000, 6_000]);
  }
});

test('events without any message or request between them are not drawn at one place', () => {
  const steps = timeSteps([0, 5_000_000, 5_001_000].map((us) => ({fromUs: us, toUs: us, width: 0})));
  expect(steps.map(({width}) => width > 20)).toEqual([true, true]);
});
