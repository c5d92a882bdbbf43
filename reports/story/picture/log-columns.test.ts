// The columns of logs: short logs are complete, long ones show where members differ.
import {expect, test} from 'vitest';
import {lostWrite} from '../../testing/stories/lost-write.ts';
import type {MemberState} from '../story.ts';
import {entryAt, logColumns} from './log-columns.ts';
import {packStory, unpackStory} from './packed-story.ts';

function state(member: string, log: Partial<MemberState['log']>): MemberState {
  const [first] = lostWrite.picture.states;
  if (first === undefined) throw new Error('the story has states');
  return {...first, member, log: {firstIndex: 1, terms: [], syncedIndex: 0, lost: [], ...log}};
}
const terms = (count: number, term = 1): number[] => new Array<number>(count).fill(term);
const textOf = (columns: ReturnType<typeof logColumns>) =>
  columns.map(({from, to}) => (from === to ? `${from}` : `${from}-${to}`)).join(' ');

test('a short log has all its entries at all times, also those that a crash took away', () => {
  const {states} = lostWrite.picture;
  const all = '1 2 3 4 5 6 7 8 9 10 11';
  expect(textOf(logColumns(states.slice(0, 1), lostWrite.picture))).toBe(all);
  expect(textOf(logColumns(states.slice(-1), lostWrite.picture))).toBe(all);
});

test('of a long log, the entries that differ and two before them; and the entry of the story', () => {
  const states = [
    state('m1', {terms: terms(200), syncedIndex: 200}),
    state('m2', {terms: terms(197), syncedIndex: 197}),
    state('m3', {terms: [...terms(196), 2], syncedIndex: 197}),
  ];
  expect(textOf(logColumns(states, {states}))).toBe('1-194 195 196 197 198 199 200');
  const entry = {index: 42, term: 1, text: 'the write of c1'};
  expect(textOf(logColumns(states, {states, entry}))).toBe('1-41 42 43-194 195 196 197 198 199 200');
});

test('entries from before the recorded part are one column, and are not different', () => {
  const short = [state('m1', {firstIndex: 5, terms: terms(3), syncedIndex: 7})];
  expect(textOf(logColumns(short, {states: short}))).toBe('1-4 5 6 7');
  const states = [
    state('m1', {firstIndex: 161, terms: terms(40), syncedIndex: 200}),
    state('m2', {firstIndex: 159, terms: terms(40), syncedIndex: 198}),
  ];
  expect(textOf(logColumns(states, {states}))).toBe('1-196 197 198 199 200');
});

test('a member that is off changes nothing', () => {
  const states = [state('m1', {terms: terms(30), syncedIndex: 30}), state('m2', {})];
  expect(textOf(logColumns(states, {states}))).toBe('1-28 29 30');
});

test('a member that lags far leaves at most 16 columns', () => {
  const states = [state('m1', {terms: terms(900), syncedIndex: 900}), state('m2', {terms: terms(20), syncedIndex: 20})];
  const columns = logColumns(states, {states});
  expect(columns.length).toBeLessThanOrEqual(16);
  expect(columns.at(-1)).toEqual({from: 900, to: 900});
});

test('an entry is on disk, only in memory, lost, older, or not there', () => {
  const one = state('m1', {firstIndex: 5, terms: [2, 2, 3], syncedIndex: 6, lost: [8]});
  expect([4, 5, 6, 7, 8, 9].map((index) => entryAt(one, index).state)).toEqual([
    'older',
    'synced',
    'synced',
    'in-memory',
    'lost',
    'none',
  ]);
  expect(entryAt(one, 7).term).toBe(3);
});

test('a packed story is the same story', () => {
  expect(unpackStory(JSON.parse(JSON.stringify(packStory(lostWrite))))).toEqual(lostWrite);
});
