// Whose permissions the watches of the Lock and Election services have.
import {expect, test} from 'vitest';
import {WatchCarrier} from './waiting.ts';

test.each([
  [true, 'alice'],
  [false, 'bob'],
])('with #23278 %s, the second waiter watches as %s', (isShared, token) => {
  const carrier = new WatchCarrier(isShared);
  carrier.begin('alice');
  expect(carrier.begin('bob')).toBe(token);
});
