// Long runs get their share of the CPU time, however long the parts of the experiments take.
import {expect, test} from 'vitest';
import {ExperimentTurns} from './experiment-turns.ts';

function partsAfter(workOfRuns, cost) {
  const turns = new ExperimentTurns(true);
  let count = 0;
  for (; turns.isDue(workOfRuns); count++) {
    turns.take();
    turns.learn({cost});
  }
  return count;
}

test('experiments get twice the work of long runs, whether the parts are short or long', () => {
  expect([4_000, 16_000].map((cost) => partsAfter(230_000, cost))).toEqual([12, 3]);
});

test('after their last part, no other is due', () => {
  const turns = new ExperimentTurns(true);
  turns.take();
  turns.learn({cost: 4_000, partCount: 1});
  expect(turns.isDue(1_000_000)).toBe(false);
});
