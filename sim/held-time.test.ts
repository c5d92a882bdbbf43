import {expect, test} from 'vitest';
import {HeldTime} from './held-time.ts';

test('free time stands still during stalls and pauses, also if they overlap', () => {
  let nowUs = 0;
  const held = new HeldTime({monotonicUs: () => nowUs});
  nowUs = 10;
  held.stall(20);
  nowUs = 15;
  held.stall(5);
  expect([held.freeUs(), held.leftUs()]).toEqual([10, 15]);
  held.setPaused(true);
  nowUs = 50;
  held.setPaused(false);
  nowUs = 53;
  expect([held.freeUs(), held.leftUs()]).toEqual([13, 0]);
});
