// The way back from a finding keeps what it depends on, and nothing else.
import {expect, test} from 'vitest';
import {EVENTS_MAX, FAR, followBack, happening, need, Thing} from './happening.ts';

const event = (atUs, touches, needs = []) => happening({atUs, lane: 'm1', text: [], touches, needs});
const timesOf = (all, needs) => followBack(all, needs).map(({atUs}) => atUs);

test('a need leads to the last earlier event of its thing, and on from there', () => {
  const all = [
    event(1, [Thing.grant('7')]),
    event(2, [Thing.key('a')]),
    event(3, [Thing.key('a')], [need(1, Thing.grant('7'))]),
    event(4, [Thing.key('b')]),
    event(5, ['failure'], [need(1, Thing.key('a'))]),
    event(6, [Thing.key('a')]),
  ];
  expect(timesOf(all, [need(0, 'failure')])).toEqual([1, 3, 5]);
});

test('of a long path, the part next to the failure stays', () => {
  const all = Array.from({length: 20}, (_, at) => event(at, [Thing.entry(at)], [need(0, Thing.entry(at - 1))]));
  expect(timesOf(all, [need(0, Thing.entry(19))])).toEqual(all.slice(-EVENTS_MAX).map(({atUs}) => atUs));
});

test('distant events only fill a story that is too short', () => {
  const all = [1, 2, 3, 4].map((at) => event(at, ['step']));
  expect(timesOf([...all, event(5, ['failure'])], [need(0, 'failure'), need(FAR + 1, 'step', {count: 4})])).toEqual([
    3, 4, 5,
  ]);
});
