import {expect, test} from 'vitest';
import {noteOf} from './notes.ts';
import {innerStallsIn, stalledPeriodsIn} from './stalls.ts';

const places = [
  {name: 'f#1', stack: []},
  {name: 'g#1', stack: []},
];
const note = (member, ...stalls) => noteOf(stalls[0][0], member, {kind: 'stalls', at: 'locks', places, stalls});
const timeline = [
  note('m1', [0, 50_000, 0], [1_000, 600, 1], [55_000, 600, 1], [90_000, 600, 0]),
  note('m2', [500, 600, 1]),
];

test('the stalls of all notes are in the order of time, with their places', () => {
  const first = innerStallsIn(timeline).slice(0, 3);
  expect(first.map(({member, place}) => `${member} ${place.name}`)).toEqual(['m1 f#1', 'm2 g#1', 'm1 g#1']);
});

test('stalls of a member that overlap or follow closely are one period', () => {
  expect(stalledPeriodsIn(timeline)).toEqual([
    {member: 'm1', fromUs: 0, untilUs: 55_600},
    {member: 'm2', fromUs: 500, untilUs: 1_100},
    {member: 'm1', fromUs: 90_000, untilUs: 90_600},
  ]);
});
