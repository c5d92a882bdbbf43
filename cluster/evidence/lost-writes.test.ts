// A member that a finding has stopped must have the acknowledged writes up to its applied index, or what later ones made of them.
import {expect, test} from 'vitest';
import {toId64} from '../../base/ids.ts';
import type {Operation} from '../../history/operation.ts';
import {encodeInternalRaftRequest, raftRequest} from '../../server-core/etcdserverpb/raft-request.ts';
import {deleteRangeRequest, putRequest} from '../../server-core/etcdserverpb/types.ts';
import {MvccStore} from '../../server-core/mvcc/store.ts';
import {TestBatch} from '../../server-core/mvcc/testing/batch.ts';
import {makeEntry} from '../../server-core/raftpb/types.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';
import {AppliedLog} from './applied-log.ts';
import {findLostWrites} from './lost-writes.ts';

const PUT = {kind: 'put', request: putRequest('a', '1')} as const;
const OTHER_PUT = {kind: 'put', request: putRequest('b', '1')} as const;
const DELETE = {kind: 'delete-range', request: deleteRangeRequest('a')} as const;
type Write = typeof PUT | typeof DELETE;

const ACKNOWLEDGED_PUT: Operation = {
  id: 0,
  client: 0,
  request: {kind: 'put', key: 'a', value: '1'},
  callUs: 1,
  returnUs: 2,
  outcome: {kind: 'ok', response: {kind: 'put', revision: 2, member: 'm1'}},
};

/** A store and a log: the empty entry of a leader at index 1, then these writes. */
function applied(writes: readonly Write[]): {readonly store: MvccStore; readonly log: AppliedLog} {
  const store = MvccStore.open(new TestBatch());
  const log = new AppliedLog();
  log.add(makeEntry({index: 1, term: 1}), store, 0, undefined);
  for (const write of writes) {
    if (write.kind === 'put') store.applyPut(write.request);
    else store.applyDeleteRange(write.request);
    const data = encodeInternalRaftRequest(raftRequest({id: toId64(log.length), username: '', authRevision: 0}, write));
    log.add(makeEntry({index: log.length, term: 1, data}), store, 0, undefined);
  }
  return {store, log};
}

test.each<[what: string, inStore: readonly Write[], isLost: boolean]>([
  ['the put', [PUT], false],
  ['the deletion that follows it, as after a restart', [PUT, DELETE], false],
  ['nothing', [], true],
  ['another write at its revision', [OTHER_PUT], true],
])('a member has applied the index of a put, and its store has %s', (_what, inStore, isLost) => {
  const {log} = applied([PUT, DELETE]);
  const server = {appliedIndex: 2, applier: {store: applied(inStore).store}} as EtcdServer;
  const members = [{name: 'm1', server, isLeader: false}];
  const findings = findLostWrites({operations: [ACKNOWLEDGED_PUT], log, members});
  expect(findings.map(({check}) => check)).toEqual(isLost ? ['durability'] : []);
});
