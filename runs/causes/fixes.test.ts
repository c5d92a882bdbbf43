// What a review says about the known failures that it has not tried.
import {expect, test} from 'vitest';
import {Fixes} from './fixes.ts';

test('a merge adds up what its shards have not tried', () => {
  const review = {spec: {overrides: [], targets: [], limits: {}}, state: {causes: []}};
  const shards = [{untriedFixCount: 2, fixes: [['18055', true]]}, {}, {untriedFixCount: 1}];
  expect(new Fixes(review, shards).found).toEqual({fixes: [['18055', true]], untriedFixCount: 3});
});
