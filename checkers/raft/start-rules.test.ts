// A member starts with the commit index 5, after another one has applied entry 9 of term 2.
import {expect, test} from 'vitest';
import {StartRules} from './start-rules.ts';

test.each([
  [2, 10, []],
  [2, 9, ['serves-before-ready']],
  [3, 6, []],
  [3, 5, ['serves-before-ready']],
])('it serves after the entry of term %i at index %i', (term, index, rules) => {
  const broken: string[] = [];
  const starts = new StartRules(({rule}) => broken.push(rule));
  starts.applied(2, 9);
  starts.applied(1, 3);
  starts.start('m1', 5)(term, index);
  expect(broken).toEqual(rules);
});
