import {expect, test} from 'vitest';
import {noteOf} from '../../../history/notes.ts';
import {stallHappenings} from './binaries.ts';

test('a story has only the stalls that a crash of their member has cut short', () => {
  const places = [{name: 'f#1', stack: []}];
  const stalls = [
    [0, 600, 0],
    [1_000, 5_000, 0],
  ];
  const notes = ['m1', 'm2'].map((member) => noteOf(0, member, {kind: 'stalls', at: 'locks', places, stalls}));
  const timeline = [...notes, {kind: 'stop', atUs: 3_000, member: 'm2', how: 'kill'}];
  expect(stallHappenings({record: {timeline}})).toMatchObject([{atUs: 1_000, text: ['m2 stalls for 5 ms at f#1']}]);
});
