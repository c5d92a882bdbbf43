// The order of experiments, with units that are made up here.
import {expect, test} from 'vitest';
import {allRequests} from './actions/catalog.ts';
import {eventActions} from './actions/events.ts';
import {ONE, THREE} from './draft.ts';
import {unitsOfEvent} from './sequences.ts';
import {RANK_MAX, unitsOfPairs} from './units.ts';
import {Waiting} from './waiting.ts';

const named = (name) => [...allRequests(), ...eventActions(3, 'm2')].find((one) => one.name === name);
const reachOf = (site, name) => ({site, action: named(name), at: 0, lines: []});
const places = Array.from({length: 9}, (_, at) => ({line: `a.go:${at + 1}`, member: 'm1', hit: 1, alike: [], rank: 0}));
const holds = (seconds) => unitsOfPairs(reachOf(ONE, 'a put'), places, () => seconds.map((one) => [one, 0]));
const recoveries = unitsOfEvent(reachOf(THREE, 'a snapshot for m2, which was cut off'), 0, {at: () => []});

function waitingWith(units) {
  const waiting = new Waiting();
  for (const unit of units) waiting.add(unit);
  return waiting;
}

test('a recovery on three members does not wait for hundreds of cheaper holds', () => {
  const taken = waitingWith([...holds(allRequests()), ...recoveries]).take(8_000, RANK_MAX);
  expect(new Set(taken.map(({pair}) => pair === undefined))).toEqual(new Set([true, false]));
});

test('each unit is taken once, and none above the rank', () => {
  const units = [...holds(allRequests().slice(0, 20)), ...recoveries];
  const waiting = waitingWith(units);
  const first = waiting.take(Number.POSITIVE_INFINITY, 0);
  expect(new Set(first)).toEqual(new Set(units.filter(({rank}) => rank === 0)));
  expect(first.length + waiting.take(Number.POSITIVE_INFINITY, RANK_MAX).length).toBe(units.length);
});

test('the first holds for an event are spread over the lines', () => {
  const [first] = holds([named('a kill of m1')]);
  expect(first.places.map(({line}) => line)).toEqual(['a.go:5', 'a.go:8', 'a.go:3', 'a.go:9']);
});

test('while the member of the requests is away, the leader gets the changes', () => {
  const {moves} = recoveries[0].sequences[0];
  const during = moves.slice(
    1,
    moves.findIndex((move) => move.do === 'heal'),
  );
  expect(during.length).toBeGreaterThan(5);
  expect(new Set(during.filter((move) => move.do === 'requests').map(({member}) => member))).toEqual(new Set(['m1']));
});
