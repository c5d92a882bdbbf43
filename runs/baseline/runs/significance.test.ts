import {expect, test} from 'vitest';
import {type Counts, compareSeeds, LEVEL, nextStep, type Pair, SEEDS_MAX} from './significance.ts';

const counts = (seedCount: number, failedCount: number, baselineFailedCount: number): Counts => ({
  seedCount,
  failedCount,
  baselineFailedCount,
});

/** Follows every sequence of results, for builds that fail with these chances. */
function chanceOfNew(own: number, baseline: number): number {
  let open = new Map([[0, 1]]);
  let chance = 0;
  for (let seedCount = 1; seedCount <= SEEDS_MAX; seedCount++) {
    const next = new Map<number, number>();
    for (const [key, before] of open)
      for (const [step, ofStep] of [
        [0, (1 - own) * (1 - baseline)],
        [1, (1 - own) * baseline],
        [1000, own * (1 - baseline)],
        [1001, own * baseline],
      ] as const)
        next.set(key + step, (next.get(key + step) ?? 0) + before * ofStep);
    open = new Map();
    for (const [key, now] of next) {
      if (now < 1e-12) continue;
      const step = nextStep(counts(seedCount, Math.floor(key / 1000), key % 1000));
      if (step === 'new') chance += now;
      else if (step === 'more') open.set(key, now);
    }
  }
  return chance;
}

test('two comparisons of equal builds stay below the level, although they look after every seed', () => {
  const chances = [0.02, 0.05, 0.1, 0.15, 0.2, 0.3, 0.4, 0.5, 0.7, 0.9].map((one) => chanceOfNew(one, one));
  expect(2 * Math.max(...chances)).toBeLessThan(LEVEL);
  expect(Math.max(...chances)).toBeGreaterThan(0);
});

test('a new failure of one seed in five is nearly always found, and so is a rare one that became frequent', () => {
  expect(chanceOfNew(0.2, 0)).toBeGreaterThan(0.98);
  expect(chanceOfNew(0.5, 0.02)).toBeGreaterThan(0.98);
});

const every = (own: number, baseline: number) => {
  let seed = 0;
  return async (): Promise<Pair> => ({fails: ++seed % own === 0, baselineFails: seed % baseline === 0});
};
const NEVER = 1_000;

test.each([
  ['every seed fails on the build', every(1, NEVER), {verdict: 'new', seedCount: 5}],
  ['the baseline fails once', every(1, 4), {verdict: 'new', seedCount: 6, baselineFailedCount: 1}],
  ['both always fail', every(1, 1), {verdict: 'old', seedCount: 2}],
  ['both fail rarely', every(20, 25), {verdict: 'old', seedCount: 50}],
  ['the build fails too rarely', every(20, NEVER), {verdict: 'undecided', seedCount: 30}],
  ['the baseline has no result', async () => 'no start', {verdict: 'undecided', seedCount: 0, why: 'no start'}],
])('%s', async (_name, pairs, expected) => {
  expect(await compareSeeds(pairs, () => false)).toMatchObject(expected);
});

test('a comparison that gives up is undecided', async () => {
  expect(await compareSeeds(every(1, NEVER), ({seedCount}) => seedCount === 3)).toMatchObject({
    verdict: 'undecided',
    failedCount: 3,
  });
});

test('one failure of the baseline is not old', async () => {
  const comparison = await compareSeeds(every(1, 4), ({seedCount}) => seedCount === 5);
  expect(comparison).toMatchObject({verdict: 'undecided', failedCount: 5, baselineFailedCount: 1});
});
