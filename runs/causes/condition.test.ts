// A property that separates the failed runs from the others is named; chance is not.
import {expect, test} from 'vitest';
import {planOf} from '../../scenarios/run-scenario.ts';
import {conditionOf} from './condition.ts';

const SEEDS = {first: 1, last: 12};
const failure = (seed: number) => ({scenario: 'swarm', seed});

const conditionFor = (failures, isWhole = true) =>
  conditionOf(failures, {
    tally: {failures, failureCount: failures.length},
    overrides: [],
    seeds: isWhole ? SEEDS : undefined,
  });

test('every cluster of some size fails, and no other', () => {
  const seeds = Array.from({length: SEEDS.last}, (_, at) => at + 1);
  const large = seeds.filter((seed) => planOf('swarm', {seed, overrides: []}).cluster.memberCount > 3);
  expect(large.length).toBeGreaterThan(1);
  const count = `${large.length} of ${large.length} runs`;
  expect(conditionFor(large.map(failure))).toBe(`every cluster of 5 members: ${count}`);
  expect(conditionFor(large.slice(1).map(failure))).toBeUndefined();
  // Not all seeds were run.
  expect(conditionFor(large.map(failure), false)).toBeUndefined();
});
