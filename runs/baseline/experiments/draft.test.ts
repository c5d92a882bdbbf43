import {expect, test} from 'vitest';
import {held, ONE} from './draft.ts';

const action = (name, subject) => ({name, kind: name, subjects: [subject], moves: [{do: 'requests', name, calls: []}]});

test('a write that has met a held watch is made again, so that a missed event leaves a gap', () => {
  const pair = {site: ONE, first: action('a watch', 'watches'), at: 0, second: action('a put', 'keys')};
  const {again} = held(pair, {line: 'a.go:1', member: 'm1', hit: 1});
  expect(again.map(({name}) => name)).toEqual(['a watch, afterwards', 'a put, afterwards']);
});
