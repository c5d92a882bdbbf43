// The oracle of the experiments: which outcomes do others explain?
import {expect, test} from 'vitest';
import {INTERRUPTED} from '../../../cluster/probes/experiments/outcome.ts';
import {noveltiesOf, PROBLEM, showsAlike} from './novelty.ts';

const OPEN = JSON.stringify(INTERRUPTED);
const ORDERS = [
  {login: 'ok', read: 'denied'},
  {login: 'denied', read: 'no token'},
];

test.each([
  ['one of the orders', ORDERS[1], []],
  ['a result that no order has', {login: 'ok', read: 'ok'}, [{read: 'ok'}]],
  [
    'two results that come only in different orders',
    {login: 'ok', read: 'no token'},
    [{login: 'ok', read: 'no token'}],
  ],
  ['a request that a fault has interrupted', {login: OPEN, read: 'no token'}, []],
  ['a finding of a check', {...ORDERS[0], [`${PROBLEM}panic`]: 'found'}, [{[`${PROBLEM}panic`]: 'found'}]],
])('%s', (_, outcome, expected) => {
  expect(noveltiesOf(outcome, ORDERS)).toEqual(expected);
});

test('a run that has ended early excuses no combination, and an interrupted request any of its own', () => {
  const outcome = {login: 'ok', read: 'no token'};
  expect(noveltiesOf(outcome, [...ORDERS, {}])).toEqual([outcome]);
  expect(noveltiesOf(outcome, [...ORDERS, {login: OPEN, read: 'no token'}])).toEqual([]);
});

test('another wrong value repeats a novelty only if the others agree about that result', () => {
  const [novelty, again] = [{read: '"lacks a"'}, {read: '"lacks b"'}];
  const whole = {read: '"whole"'};
  expect(showsAlike(again, novelty, [whole, whole])).toBe(true);
  expect(showsAlike(whole, novelty, [whole, whole])).toBe(false);
  expect(showsAlike(again, novelty, [whole, {read: '"lacks c"'}])).toBe(false);
});
