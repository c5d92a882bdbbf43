// Which options of a binary are tried with a change, although it runs without them.
import {expect, test} from 'vitest';
import {optionsNear} from './settings-search.ts';

const options = [
  {of: 'flag', name: 'auto-compaction-retention'},
  {of: 'flag', name: 'compaction-batch-limit'},
  {of: 'flag', name: 'max-txn-ops', isLimit: true},
  {of: 'gate', name: 'CompactHashCheck'},
  {of: 'gate', name: 'LeaseCheckpoint'},
  {of: 'variable', name: 'mvcc.chanBufLen'},
];

test.each([
  ['mvcc.(*store).compact', 's.hashes.Store(hash)', ['CompactHashCheck', 'compaction-batch-limit']],
  ['mvcc.(*store).put', 'ops := txn.changes', []],
  ['mvcc.newLeaseStream', 'make(chan Event, chanBufLen)', ['mvcc.chanBufLen', 'LeaseCheckpoint']],
])('a change of %s to `%s` is near to %j', (name, text, near) => {
  const change = {changed: [name], diff: {lines: [{file: 'server/storage/mvcc/kvstore.go', text}]}};
  expect(optionsNear(options, change).map((option) => option.name)).toEqual(near);
});
