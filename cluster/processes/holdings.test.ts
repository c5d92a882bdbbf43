import {expect, test} from 'vitest';
import {holdingsOf} from './holdings.ts';

const STACK = [{name: 'wal.(*WAL).cut', file: 'go.etcd.io/etcd/server/v3/storage/wal/wal.go', line: 1}];
const file = (name, isOrphan = false) => ({kind: 'file', name, isOrphan, stack: STACK, atUs: 0});

test.each([
  ['the locks of segments are no leak', [file('0-0.wal'), file('1-9.wal')], []],
  ['a segment that is open twice can be one', [file('0-0.wal'), file('0-0.wal')], [2]],
  ['and so can one that was removed', [file('0-0.wal', true)], [1]],
  ['and any other file', [file('db')], [1]],
])('%s', (_what, files, amounts) => {
  const process = {inspection: {goroutines: () => [], opened: () => files}};
  const {value: holdings} = holdingsOf(process, {}, {gauges: false, memory: false}).next();
  expect([...holdings.values()].map(({amount}) => amount)).toEqual(amounts);
});
