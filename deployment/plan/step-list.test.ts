import {expect, test} from 'vitest';
import {shortList} from './step-list.ts';

const partOf = (title, numbers, more = {}) => ({
  title,
  contents: [{where: 'On one machine', steps: numbers.map((number) => ({number, byHand: [], commands: []}))}],
  ...more,
});
const afterwards = {title: 'Afterwards', contents: ['Take a backup.']};
const listOf = (...parts) => shortList({parts}).map((line) => line.trim());

test('the numbers have no gap where a part has no steps', () => {
  const start = partOf('Start', ['1']);
  expect(listOf(start, afterwards)).toEqual(['1. Start (on one machine)']);
  expect(listOf(start, afterwards, partOf('Put keys back', ['3']))).toEqual([
    '1. Start (on one machine)',
    '2. Afterwards (nothing to run)',
    '3. Put keys back (on one machine)',
  ]);
});

test('the steps of an optional part are left out, whatever its title is', () => {
  expect(listOf(partOf('Go back', ['1.1', '1.2'], {isOptional: true}))).toEqual(['1. Go back']);
  expect(listOf(partOf('Only to be sure', ['1.1', '1.2']))).toContain('On one machine: 1.1, then 1.2.');
});
