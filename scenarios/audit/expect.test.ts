// A failed expectation of an audit becomes a finding that names it.
import {expect, test} from 'vitest';
import {expectBetween, expectEqual, expectResult, OK, type WrongResult} from './expect.ts';

function findingOf(fail: () => void) {
  try {
    fail();
  } catch (error) {
    return (error as WrongResult).findingAt({index: 2, line: 'audit of keys', atUs: 5});
  }
  throw new Error('the expectation was met');
}

test.each([
  [() => expectEqual('a', 'a list', [1], []), 'audit-wrong-value', 'a', 'wrong: a list (got [1], expected [])'],
  [() => expectBetween('b', 'a TTL', 9, 1, 2), 'audit-out-of-bounds', 'b', 'wrong: a TTL (got 9, expected 1 to 2)'],
  [
    () => expectResult('put', 'a put', undefined, 'no'),
    'audit-wrong-result',
    'put: no',
    'a put succeeded; expected "no"',
  ],
  [
    () => expectResult('put', 'a put', 'no', OK),
    'audit-wrong-result',
    'put: ok',
    'a put failed with "no"; expected success',
  ],
])('%#', (fail, rule, expectation, said) => {
  const message = `step 2 (audit of keys): ${said}`;
  expect(findingOf(fail)).toMatchObject({check: 'audit', kind: 'violation', rule, expectation, message, atUs: 5});
});
