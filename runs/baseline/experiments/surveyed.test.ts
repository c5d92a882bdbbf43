// Which reaches count as near a change.
import {expect, test} from 'vitest';
import {Surveyed} from './surveyed.ts';

const LOCK = {name: 'store.go:9', function: 'mvcc.(*store).Read', distance: 'package', isNoticeable: true};
const READ = {lines: [{line: LOCK.name, member: 'm1', hitCount: 1}]};

test.each([
  ['mvcc.init', [READ]],
  ['mvcc.(*store).Commit', []],
])('with a change in %s, the locks of its package count for %j', (name, expected) => {
  const changed = {name: 'store.go:3', function: name, distance: 'changed', isNoticeable: true};
  const surveyed = new Surveyed(new Map([LOCK, changed].map((line) => [line.name, line])), undefined);
  expect(surveyed.nearChange([READ])).toEqual(expected);
});
