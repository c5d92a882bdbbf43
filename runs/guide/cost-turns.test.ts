// When a campaign compares costs.
import {expect, test} from 'vitest';
import {CostTurns} from './cost-turns.ts';

const WHOLE = {index: 1, count: 1};
const turnsOf = (release, shard = WHOLE) => new CostTurns({shard, baseline: {release, replaces: '3.7.5'}});

test('the costs of a change get at most a tenth of the work, and nearly that', () => {
  const turns = turnsOf('3.7.5');
  let [own, others] = [0, 0];
  while (others < 20_000_000) {
    if (turns.isDue(others)) {
      turns.take();
      turns.learn({partCount: 1_000, work: 5_000});
      own += 50_000;
    } else others += 10_000;
    expect(own).toBeLessThanOrEqual((own + others) / 10);
  }
  expect(own / (own + others)).toBeGreaterThan(0.09);
});

test.each([
  [WHOLE, 5],
  [{index: 1, count: 2}, 3],
  [{index: 2, count: 2}, 2],
])('those of two releases come first, and the shard %j ends after %i of five parts', (shard, expected) => {
  const turns = turnsOf('3.6.18', shard);
  let count = 0;
  for (; turns.isDue(0); count++) {
    turns.take();
    turns.learn({partCount: 5, work: 5_000});
  }
  expect(count).toBe(expected);
});
