// Long runs get their share of the CPU time, however long the parts of the experiments take.
import {expect, test} from 'vitest';
import {ExperimentTurns} from './experiment-turns.ts';

function partsBeforeLongRun(cost) {
  const turns = new ExperimentTurns(true);
  let count = 0;
  for (; turns.isDue(0); count++) {
    turns.take();
    turns.learn({cost}, 0);
  }
  return count;
}

test('long runs begin after the same work, whether the parts are short or long', () => {
  expect([4_000, 16_000].map(partsBeforeLongRun)).toEqual([12, 3]);
});

test('after the systematic part, experiments get a quarter', () => {
  const turns = new ExperimentTurns(true);
  turns.take();
  turns.learn({cost: 4_000, partCount: 1}, 1_000_000);
  expect([1_119_999, 1_120_000].map((work) => turns.isDue(work))).toEqual([false, true]);
});
