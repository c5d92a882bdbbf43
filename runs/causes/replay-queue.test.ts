// What a review says about the known failures that it has not tried.
import {expect, test} from 'vitest';
import {fixOn} from '../trials/trial.ts';
import {ReplayQueue} from './replay-queue.ts';

test('a merge adds up what its shards have not tried', () => {
  const review = {spec: {overrides: [], targets: [], limits: {}}, state: {causes: []}};
  const fixes = [['18055', [fixOn('a')]]];
  const shards = [{untriedFixCount: 2, fixes}, {}, {untriedFixCount: 1}].map((one) => ({...one, replays: []}));
  expect(new ReplayQueue(review, shards).found).toEqual({replays: [], unreplayed: [], fixes, untriedFixCount: 3});
});
