// history/short-values.test.ts: only equal values have equal texts.
import {expect, test} from 'vitest';
import {ShortValues} from './short-values.ts';

test('values with the same beginning are kept apart', () => {
  const long = 'x'.repeat(200);
  const all = [`${long}a`, `${long}b`, long, long.slice(0, 12), `^${long.slice(0, 12)}`, ''];
  const values = new ShortValues();
  const texts = all.map((value) => values.textOf(value));
  expect(new Set(texts).size).toBe(all.length);
  expect(all.map((value) => values.textOf(value))).toEqual(texts);
});
