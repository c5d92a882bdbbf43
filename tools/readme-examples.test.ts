// The examples of the README are found, and a result that differs from one is noticed.
import {expect, test} from 'vitest';
import {differenceFrom, examplesIn} from './readme-examples.ts';

test('commands, first lines and exit codes', () => {
  const text =
    '```\n$ npx etcdsim a\nFAILED  Lost.\nmore\n$ npx etcdsim b\n```\nFAILED\n```\n$ npx etcdsim c\nok\n```\n';
  expect(examplesIn(text)).toEqual([
    {command: 'npx etcdsim a', firstLine: 'FAILED  Lost.', exitCode: 1},
    {command: 'npx etcdsim b', firstLine: undefined, exitCode: 0},
    {command: 'npx etcdsim c', firstLine: 'ok', exitCode: 0},
  ]);
});

test.each([
  [0, '10 runs (3.5)  in 7.1 s: ok\nmore', undefined],
  [1, '10 runs (3.5) in 2 s: ok', 'exit code 1, expected 0'],
  [0, '11 runs (3.5) in 2 s: ok', 'the first line is not: 10 runs (3.5) in 2 s: …'],
  [0, '', 'the first line is not: 10 runs (3.5) in 2 s: …'],
])('exit code %i with %j', (status, stdout, expected) => {
  const example = {command: '', firstLine: '10 runs (3.5) in 2 s: …', exitCode: 0};
  expect(differenceFrom(example, status, stdout)).toBe(expected);
});
