import {expect, test} from 'vitest';
import {isAtLeast} from '../index.ts';

test.each([
  ['3.5.16', '3.5.9', true],
  ['3.5.9', '3.5.16', false],
  ['3.10.0', '3.4', true],
  ['3.5.0', '3.5', true],
  ['3.4.45', '3.5', false],
  ['v3.5.2+13766', '3.5.2', true],
  ['2.3.8', '3.0', false],
])('%s is at least %s: %s', (release, first, expected) => {
  expect(isAtLeast(release, first)).toBe(expected);
});

test('anything else is reported', () => {
  expect(() => isAtLeast('3.5.0', '3.x')).toThrow("isAtLeast: '3.x' is not a release; write '3.5' or '3.5.16'");
});
