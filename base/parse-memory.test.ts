// A text that would exhaust the memory is refused before it is parsed.
import {afterEach, expect, test} from 'vitest';
import {z} from 'zod';
import {parseJson} from './parse-json.ts';
import {FIRST_ISSUE, limitParsing} from './parse-memory.ts';
import {parseYaml} from './parse-yaml.ts';

afterEach(() => limitParsing(() => Number.POSITIVE_INFINITY));

test.each([parseJson, parseYaml])('many values are refused, and one value of the same length is not: %o', (parse) => {
  limitParsing(() => 15e6);
  expect(() => parse(`[${'{},'.repeat(100_000)}{}]`, 'big')).toThrow(/^big: reading it needs about/);
  expect(parse(`"${'abc'.repeat(100_000)}"`, 'long')).toHaveLength(300_000);
});

test('JSON inside a value costs nothing more', () => {
  limitParsing(() => 15e6);
  expect(parseJson(JSON.stringify('"{},'.repeat(200_000)), 'quoted')).toHaveLength(800_000);
});

test('a schema stops at the first wrong item', () => {
  expect(z.array(z.object({id: z.number()})).safeParse([{}, {}, {}], FIRST_ISSUE).error.issues).toHaveLength(1);
});
