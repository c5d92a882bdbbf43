import {expect, test} from 'vitest';
import {parseDurationUs} from './values.ts';

test.each([
  ['1.3941s', 1_394_100],
  ['1.5m', 90_000_000],
  ['500ms', 500_000],
])('%s is %i µs', (text, us) => {
  expect(parseDurationUs(text, '--stacks-at')).toBe(us);
});

test.each(['1.5', '1,5s', '0.0s', '0.1us'])('%s is no duration', (text) => {
  expect(() => parseDurationUs(text, '--stacks-at')).toThrow('takes a duration');
});
