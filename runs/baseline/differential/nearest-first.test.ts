import {expect, test} from 'vitest';
import {nearestFirst} from './nearest-first.ts';

const ALL = [
  {topic: 'requests', title: 'requests about keys'},
  {topic: 'callers', title: 'tokens'},
  {topic: 'tools', title: 'etcdutl', hasChangedTool: () => true},
  {topic: 'states', title: 'requests with a snapshot from the leader', needs: ['requests']},
];

test.each([
  [['unknown.function'], [0, 1, 2, 3]],
  [['auth.(*tokenJWT).info'], [1, 0, 2, 3]],
  [['rafthttp.(*snapshotHandler).ServeHTTP'], [0, 3, 1, 2]],
  [[], [2, 0, 1, 3]],
])('for a change of %j, the batches have the order %j', (changed, order) => {
  expect(nearestFirst(ALL, changed).map((batch) => ALL.indexOf(batch))).toEqual(order);
});
