import {expect, test} from 'vitest';
import {leftOutOf} from '../../history/left-out.ts';
import {unlessUnexamined} from './recorded-failure.ts';

test.each([
  ['leaks', ['processes'], 'unknown'],
  ['leaks', ['leaks'], 'unknown'],
  ['leaks', ['watches'], 'ok'],
  ['durability', ['processes'], 'ok'],
])('for a failure of %s, a run without a finding that leaves out %s is %s', (check, names, verdict) => {
  expect(unlessUnexamined({seed: 1, verdict: 'ok', findings: []}, check, leftOutOf(names)).verdict).toBe(verdict);
});
