import {expect, test} from 'vitest';
import {noteOf} from '../../../history/notes.ts';
import {stallHappenings} from './binaries.ts';

test('a story has the stalls that a crash of their member has cut short, and the last one at a single place', () => {
  const places = [{name: 'f#1', stack: []}];
  const stalls = [
    [0, 600, 0],
    [1_000, 5_000, 0],
  ];
  const notes = ['m1', 'm2'].map((member) => noteOf(0, member, {kind: 'stalls', at: 'locks', places, stalls}));
  const timeline = [...notes, {kind: 'stop', atUs: 3_000, member: 'm2', how: 'kill'}];
  const until = (untilUs) => stallHappenings({record: {timeline}}, {untilUs});
  expect(until(3_000)).toMatchObject([{atUs: 1_000, text: ['m2 stalls for 5 ms at f#1']}]);
  expect(until(500).map(({atUs}) => atUs)).toEqual([0, 1_000]);
});
