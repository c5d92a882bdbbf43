// A failure is certain only if no other order and no other seed gets beyond its move. The runs are replaced by their results.
import {expect, test} from 'vitest';
import {luckOf} from './luck.ts';

const FAILURE = {stage: 1};

test.each([
  ['every run fails', () => FAILURE, false],
  ['another order passes', ({first}) => (first === 'leader' ? undefined : FAILURE), true],
  ['another seed fails only in a later move', (_setting, seed) => (seed === 3 ? {stage: 2} : FAILURE), true],
])('%s', async (_name, resultOf, hasCondition) => {
  const runs = {
    expecting: (_upgrade, _attempts, search) => search(),
    failureOf: async (_upgrade, setting, {seed}) => resultOf(setting, seed),
  };
  const {condition} = await luckOf(
    {},
    {setting: {first: 'follower'}, seed: 1, failure: FAILURE},
    [{first: 'leader'}],
    runs,
  );
  expect(condition !== undefined).toBe(hasCondition);
});
