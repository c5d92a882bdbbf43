import {expect, test} from 'vitest';
import {routeOf} from './route.ts';

const group = (due, ...numbers) => ({due, steps: numbers.map((number) => ({number}))});
const [one, each] = [{scope: 'one'}, {scope: 'each'}];
const turn = (release) => ({scope: 'turn', release});

test('checks of each machine share a visit, and a turn allows the releases of later ones', () => {
  const groups = [
    ...[group(each, '1'), group(one, '2.1'), group(each, '2.2'), group(each, '3.1')],
    ...[group(turn('3.6.18'), '3.2', '3.3'), group(turn('3.7.5'), '4.1', '4.2')],
  ];
  expect(routeOf(groups)).toEqual([
    'each:1:',
    'one:2.1:',
    'each:2.2 3.1:',
    'turn:3.2 3.3:3.6.18 3.7.5',
    'turn:4.1 4.2:3.7.5',
  ]);
});

test('there is no route if one group does not say where it is due', () => {
  expect(routeOf([group(each, '1'), group(undefined, '2')])).toEqual([]);
});
