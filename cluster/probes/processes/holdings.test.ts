import {describe, expect, test} from 'vitest';
import {objectsIn} from '../../../checkers/processes/holdings.ts';
import {holdingsOf, scaleOf} from './holdings.ts';

const stackOf = (...names) => names.map((name) => ({name, file: 'a.go', line: 1}));
const file = (name, isOrphan = false) => ({kind: 'file', name, isOrphan, stack: stackOf('wal.(*WAL).cut'), atUs: 0});
const site = {members: {everyone: ['m1', 'm2', 'm3']}};

test.each([
  ['the locks of segments are no leak', [file('0-0.wal'), file('1-9.wal')], 0],
  ['a segment that is open twice can be one', [file('0-0.wal'), file('0-0.wal')], 1],
  ['and so can one that was removed', [file('0-0.wal', true)], 1],
  ['and any other file', [file('db')], 1],
])('%s', (_what, files, amount) => {
  const process = {inspection: {goroutines: () => [], opened: () => files}};
  const {value: holdings} = holdingsOf(process, site, {gauges: false, memory: false}, 0).next();
  expect([...holdings.values()]).toMatchObject([{rule: 'files-leak', amount}]);
});

describe('the objects that can be a leak after ten entries', () => {
  const PROPOSAL = 'etcdserver.(*EtcdServer).processInternalRaftRequestOnce';
  const DECODER = 'rafthttp.(*messageDecoder).decodeLimit';

  test.each([
    ['are not the data of those entries', ['proto.Marshal', PROPOSAL], 10, 0],
    ['include the waiter of a proposal', ['runtime.makechan', 'wait.(*list).Register', PROPOSAL], 10, 10],
    ['include what a proposal keeps beside its data', [PROPOSAL], 10, 10],
    ['include what raft keeps beside its log', ['raft.(*readOnly).addRequest', 'raft.(*node).run'], 10, 10],
    ['are not the entries that a follower has decoded', [DECODER], 40, 0],
    ['include more decoded messages than the entries explain', [DECODER], 100, 20],
  ])('%s', (_what, names, count, amount) => {
    expect(amountsOf(names, count, 96)).toEqual([amount]);
  });

  test('are not the blocks that small objects share, nor those of the driver itself', () => {
    expect(amountsOf(['bytealg.MakeNoZero', 'http.(*conn).serve'], 10, 16)).toEqual([]);
    expect(amountsOf(['main.(*observer).noteDeletions', 'client.(*kv).Do'], 10, 96)).toEqual([]);
  });

  function amountsOf(names, count, objectBytes) {
    const stack = stackOf(...names);
    const reading = {sites: [{objectBytes, stack: () => stack}], allocated: [count], freed: [0]};
    const scale = scaleOf({inspection: {goroutines: () => [], opened: () => []}}, site, 10);
    return objectsIn(reading, scale).map(({amount}) => amount);
  }
});
