// `--jobs` has the forms of vitest and Playwright.
import {expect, test} from 'vitest';
import {parseJobs} from './jobs.ts';

test.each([
  [undefined, 6],
  ['auto', 6],
  ['50%', 4],
  ['100%', 8],
  ['1%', 1],
  ['12', 12],
])('--jobs %s on 8 cores with memory for 6 threads is %i', (text, count) => {
  expect(parseJobs(text, 6, 8)).toBe(count);
});

test.each(['0', '0%', '101%', '257', '1.5', 'all', ''])('--jobs %j is a mistake', (text) => {
  expect(() => parseJobs(text)).toThrow('a part of the cores such as 50%, or auto');
});
