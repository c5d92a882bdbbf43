import {expect, test} from 'vitest';
import {changeAdvice, changeFacts} from './baseline-words.ts';

test('each change has its name, and how to accept one is said once', () => {
  const example = {scenario: 'differential', seed: 1};
  const differences = ['a', 'b', 'c'].map((name) => ({name, example, isOfExperiment: true, isAccepted: name === 'a'}));
  expect(differences.map(changeFacts)).toEqual(['Name: a, which is accepted.', 'Name: b.', 'Name: c.']);
  expect(changeAdvice({differences})).toBe(
    "If a change is intended, accept it by its name, with a line such as 'Etcdsim-Accept: b'.",
  );
  expect(changeAdvice({differences: differences.slice(0, 1)})).toBeUndefined();
});
