// A program that never pauses is slowed down, and others are not.
import {expect, test} from 'vitest';
import {REQUEST_LIMIT, RequestLimit} from './request-limit.ts';

/** How many messages a program sends in a minute, if it wants to send one every `gapUs`. */
function sentInMinute(gapUs) {
  const limit = new RequestLimit();
  let count = 0;
  for (let nowUs = 0; nowUs < 60e6; count++) nowUs += limit.isExceeded(nowUs) ? REQUEST_LIMIT.pauseUs : gapUs;
  return count;
}

test('a burst and a steady rate pass', () => {
  const limit = new RequestLimit();
  expect(Array.from({length: REQUEST_LIMIT.burst}, () => limit.isExceeded(0))).not.toContain(true);
  expect(sentInMinute(1_000)).toBe(60_000);
});

test('a loop gets its burst, and then the rate', () => {
  expect(sentInMinute(10) / 1000).toBeCloseTo(70, 0);
});
