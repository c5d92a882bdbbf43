import {expect, test} from 'vitest';
import {withFormerRestartProblems} from './restart-problems.ts';

test('a forced start is still among the problems of a restart, and a learner is not', () => {
  const states = ['forced', 'learner'].map((kind) => ({kind, severity: 'unusual', what: kind, advice: 'End it'}));
  const {restartProblems} = withFormerRestartProblems({states, upgrade: {by: 'in-place'}});
  expect(restartProblems).toEqual([{what: 'forced', advice: 'End it'}]);
});
