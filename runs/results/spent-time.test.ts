import {expect, test} from 'vitest';
import {allInOrder} from '../all.ts';
import {usualWorkOf} from '../baseline/change/rare-functions.ts';
import {spentTimeOf} from './spent-time.ts';

test('the advised time is what the campaign has used, and one run of each missing scenario', () => {
  const names = allInOrder();
  const secondsOf = (name) => usualWorkOf('scenarios', name) / 25_000;
  const runCountOf = (name) => (name === 'search' ? 30 : Number(name === 'healthy' || name.startsWith('audit')));
  const scenarios = names.map((name) => ({
    scenario: name,
    runCount: runCountOf(name),
    seconds: runCountOf(name) * secondsOf(name),
  }));
  const sumOf = (values) => values.reduce((sum, one) => sum + one, 0);
  const seconds = sumOf(scenarios.map((row) => row.seconds));
  const missing = sumOf(names.filter((name) => runCountOf(name) === 0).map(secondsOf));
  const file = {spec: {targets: names.map((scenario) => ({scenario}))}, spent: {all: seconds}, seconds};
  expect(spentTimeOf(file, {scenarios}).secondsForAll).toBe(Math.round(seconds + missing));
});

test('the time in which a night has written reproductions is not idle', () => {
  const file = {spec: {targets: [{scenario: 'search'}]}, spent: {all: 100, reproductions: 20}, seconds: 50};
  const {seconds} = spentTimeOf(file, {scenarios: [{scenario: 'search', runCount: 9, seconds: 70}]});
  expect(seconds).toEqual({search: 70, reproductions: 20, rest: 10});
});
