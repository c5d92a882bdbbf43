// `--jobs` has the forms of vitest and Playwright.
import {afterEach, expect, test, vi} from 'vitest';
import {parseJobs, threadsForRuns} from './jobs.ts';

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

afterEach(() => void vi.unstubAllEnvs());

test('ETCDSIM_CORES is the number of cores', () => {
  vi.stubEnv('ETCDSIM_CORES', '1');
  expect(parseJobs('auto')).toBe(1);
  vi.stubEnv('ETCDSIM_CORES', '6');
  expect(parseJobs('50%')).toBe(3);
  vi.stubEnv('ETCDSIM_CORES', 'all');
  expect(() => parseJobs('auto')).toThrow('ETCDSIM_CORES=all: write a whole number');
});

test.each([
  [10, 2, 2, 1],
  [11, 2, 2, 2],
  [80, 16, 16, 8],
  [80, 3, 16, 3],
  [1, 1, 1, 1],
  [Number.POSITIVE_INFINITY, 16, 16, 16],
])('%d short runs, with memory for %d threads on %d cores, get %d', (count, most, cores, threadCount) => {
  expect(threadsForRuns(count, most, cores)).toBe(threadCount);
});
