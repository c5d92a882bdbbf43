// The minor of 0.4 is 4, but it is older than 3.0: a release is never compared by its minor alone.
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {checkPast, histories} from './histories.ts';
import {jumpOf} from './skips.ts';
import {survivesOlder} from './ways-back.ts';

test.each(['0.4.9', '2.3.8', '3.3.27'])('%s has no learners', async (release) => {
  expect(() => checkPast('promoted-learner', release)).toThrow('has no learners');
  const generated = await fc.sample(histories([release], 3), {numRuns: 200, seed: 1});
  expect(generated).not.toContain('promoted-learner');
});

test('what holds for 3.0 and 3.4 does not hold for 2.0 and 0.4', () => {
  expect([survivesOlder('3.4.45', '3.5.33'), survivesOlder('0.4.9', '3.5.33')]).toEqual([false, true]);
  expect(jumpOf('3.0.17', '3.4.45')).toBe('newer-members-wait');
  expect(jumpOf('2.0.13', '3.4.45')).not.toBe('newer-members-wait');
});
