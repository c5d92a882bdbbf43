// An expensive first phase leaves the later phases their shares.
import {expect, test} from 'vitest';
import {Budget, spend} from './budget.ts';

test.each([
  [100, 300],
  [600, 350],
])('after 200 events and a phase of %i, %i count as used', (events, used) => {
  const budget = new Budget(1_000);
  spend(200 + events);
  const refunded = budget.withRefund(events, 0.15);
  expect([refunded.used, refunded.until(0.5).isSpent]).toEqual([used, false]);
});
