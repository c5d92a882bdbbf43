import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {drawOne} from './draw.ts';

// Manuals, reports and rare-functions.json name plans by their seeds.
test.each([1, -7, 2 ** 31 - 1])('the seed %i draws what fast-check samples first', async (seed) => {
  const lists = fc.array(fc.integer(), {minLength: 8});
  expect([drawOne(lists, seed)]).toEqual(await fc.sample(lists, {seed, numRuns: 1}));
});
