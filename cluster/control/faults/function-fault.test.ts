// Which names a fault at a function means.
import {expect, test} from 'vitest';
import {shortName} from '../../../sim/linux/executable/go-table.ts';
import {matcherOf} from './function-fault.ts';

test.each([
  ['mvcc.(*store).Compact', 'mvcc.(*store).Compact', true],
  ['mvcc.(*store).Compact', 'mvcc.(*watchablestore).Compact', false],
  ['mvcc.(*store).*', 'mvcc.(*store).Compact.func1', true],
  ['mvcc.*', 'mvccpb.Event', false],
  ['*', 'wal.Open', true],
  ['*', 'disk.beforeSync', false],
  ['disk.after*', 'disk.afterRename', true],
  ['a+[b', 'a+[b', true],
])('%s matches %s: %s', (name, candidate, matches) => {
  expect(matcherOf({name, oneIn: 1, pick: 0})(candidate)).toBe(matches);
});

test('another pick chooses other functions, about one in oneIn', () => {
  const names = Array.from({length: 1000}, (_, index) => `wal.f${index}`);
  const [first, second] = [1, 2].map((pick) => names.filter(matcherOf({name: '*', oneIn: 10, pick})));
  expect(first.length).toBeGreaterThan(60);
  expect(first.length).toBeLessThan(140);
  expect(first.filter((name) => second.includes(name)).length).toBeLessThan(30);
});

test.each([
  ['go.etcd.io/raft/v3.(*raft).Step', 'raft.(*raft).Step'],
  ['go.etcd.io/etcd/server/v3/storage/mvcc.New', 'mvcc.New'],
  ['slices.Sort[go.shape.[]go.etcd.io/etcd/types.ID]', 'slices.Sort[go.shape.[]go.etcd.io/etcd/types.ID]'],
])('%s is called %s', (fullName, name) => {
  expect(shortName(fullName)).toBe(name);
});
