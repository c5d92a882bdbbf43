import {expect, test} from 'vitest';
import {stepsIn} from './parts.ts';
import {routeOf, withOrder} from './route.ts';

const group = (due, ...numbers) => ({due, steps: numbers.map((number) => ({number}))});
const partsOf = (...groups) => [{contents: groups}];
const [one, each, offline, replacement] = ['one', 'each', 'offline', 'replacement'].map((scope) => ({scope}));
const turn = (release) => ({scope: 'turn', release});
const statesOf = (parts) =>
  Object.fromEntries(
    stepsIn(withOrder(parts)).map(({number, from}) => [number, from.map((state) => state.join(' ')).join(', ')]),
  );

const CHECKS = [group(each, '1'), group(one, '2.1'), group(each, '2.2'), group(each, '3.1')];
const UPGRADE = partsOf(...CHECKS, group(turn('3.6.18'), '3.2', '3.3'), group(turn('3.7.5'), '4.1', '4.2'));

test('checks of each machine share a visit, and a turn allows the releases of later ones', () => {
  expect(routeOf(UPGRADE)).toEqual({
    words: ['each:1:', 'one:2.1:', 'each:2.2 3.1:', 'turn:3.2 3.3:3.6.18 3.7.5', 'turn:4.1 4.2:3.7.5'],
    isOffline: false,
    hasNext: true,
  });
});

test.each([undefined, replacement])('next cannot follow a group that is due at %j', (due) => {
  expect(routeOf(partsOf(group(each, '1'), group(due, '2'))).hasNext).toBe(false);
});

test('a step starts from the reports of the stage before it, and a rollback from none', () => {
  const rollback = {isOptional: true, contents: [group(undefined, '5.1', '5.2')]};
  expect(statesOf([...UPGRADE, rollback])).toEqual({
    1: '',
    2.1: 'has_done 1',
    2.2: 'has_done 1, none_has_failed 2.1, one_has_done 2.1',
    3.1: 'has_done 1 2.2',
    3.2: 'has_done 1, none_has_failed 2.1 2.2 3.1, all_have_done 2.2 3.1',
    3.3: 'has_done 1 3.2',
    4.1: 'has_done 1, all_have_done 3.2 3.3',
    4.2: 'has_done 1 4.1',
    5.1: 'has_done 1',
    5.2: 'has_done 1 5.1',
  });
});

test('no step waits for the report of a new machine', () => {
  expect(statesOf(partsOf(...CHECKS, group(replacement, '3.2'), group(one, '3.3')))).toMatchObject({
    3.2: 'has_done 1 2.2 3.1, none_has_failed 2.1 2.2 3.1, one_has_done 2.1',
    3.3: 'has_done 1',
  });
});

test('without a cluster, a step starts from all earlier ones of its machine', () => {
  const recovery = partsOf(...['1', '2', '2', '3'].map((number) => group(offline, number)));
  expect(routeOf(recovery).words).toEqual(['offline:1:', 'offline:2:', 'offline:3:']);
  expect(statesOf([...recovery, {isOptional: true, contents: [group(undefined, '4')]}])).toMatchObject({
    3: 'has_done 1 2',
    4: 'has_done 1 2 3',
  });
});
