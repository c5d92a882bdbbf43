import {expect, test} from 'vitest';
import {runArguments, testArgumentsOf} from './binary-arguments.ts';
import {chosenTests} from './chosen-tests.ts';
import {ALL_DELAYS_US_MAX, DELAY_US_MAX, DelayDraws} from './draw-delays.ts';
import {shrinkDelays} from './shrink-delays.ts';

const places = Array.from({length: 200}, (_, index) => ({
  place: `f#${index}`,
  function: 'f',
  weight: index < 20 ? 16 : 1,
  passes: [{fromUs: 0, count: 1, isFull: false}],
}));
const drawn = (count: number) => {
  const draws = new DelayDraws(places, 100);
  return Array.from({length: count}, (_, index) => draws.slownessOf(index + 1).delays);
};

test('short delays come first, and no run exceeds the limits', () => {
  const all = drawn(200);
  const longestOf = (runs) => Math.max(...runs.flat().map(({us}) => us));
  expect(longestOf(all.slice(0, 3))).toBeLessThanOrEqual(4_000);
  expect(longestOf(all)).toSatisfy((us) => us > DELAY_US_MAX / 2 && us <= DELAY_US_MAX);
  for (const delays of all)
    expect(delays.reduce((sum, {us, times}) => sum + us * times, 0)).toBeLessThanOrEqual(ALL_DELAYS_US_MAX);
});

test('places near the test are preferred, and the others get their turn', () => {
  const chosen = drawn(100).flat();
  const countAt = (index: number) => chosen.filter(({place}) => place === `f#${index}`).length;
  expect(Math.min(...places.slice(0, 20).map((_, index) => countAt(index)))).toBeGreaterThan(countAt(100));
  expect(new Set(chosen.map(({place}) => place)).size).toBe(places.length);
});

test('shrinking keeps the two delays that matter, and nearly their shortest lengths', async () => {
  const failure = {source: 'a_test.go:1', message: 'late'};
  const run = async ({delays, syncUs}) => {
    const usAt = (place: string) => delays.find((one) => one.place === place)?.us ?? 0;
    const other =
      syncUs === 0 && usAt('f#9') === 0 ? {kind: 'passed'} : {kind: 'failed', failure: {...failure, message: 'other'}};
    const result = usAt('f#3') >= 16_000 && usAt('f#30') > 0 ? {kind: 'failed', failure} : other;
    return {result, made: delays.map((delay) => ({delay, timesUs: Array(delay.times).fill(0)}))};
  };
  const delays = places.slice(0, 40).map(({place}) => ({place, fromUs: 5, hit: 2, times: 4, us: 400_000}));
  const slowness = {delays, syncUs: 900, socketUs: 0};
  const small = await shrinkDelays(
    {slowness, seed: 1, trial: await run(slowness), failure},
    {run, isOver: () => false},
  );
  expect(small.slowness).toMatchObject({
    syncUs: 0,
    delays: [
      {place: 'f#3', times: 1, us: expect.toSatisfy((us) => us >= 16_000 && us <= 18_000)},
      {place: 'f#30', times: 1, us: 200},
    ],
  });
});

test.each([
  ['-test.run=Test[/]A|B/sub/x -test.v=true -test.timeout=1m30s -test.short', '-test.run=^TestA$|^TestA$/sub/x', 90e6],
  ['--test.run A -test.v -test.short -test.timeout 0', '-test.run=^TestA$', 600e6],
])('the arguments %s', async (text, first, timeoutUs) => {
  const given = testArgumentsOf(text.split(' '));
  expect(given).toMatchObject({timeoutUs, others: ['-test.short']});
  const chosen = await chosenTests(given.pattern, async () => ['TestA']);
  expect(runArguments(chosen.get('TestA'), given, 1_000)[0]).toBe(first);
});
