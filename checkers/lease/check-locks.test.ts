// Locks and elections: at the revision of the response, the client's key is the oldest. Each case is one call in the same history of four keys.
import {expect, test} from 'vitest';
import type {KeyValue, Operation} from '../../history/operation.ts';
import type {KvChange} from '../models/etcd-kv.ts';
import {ReplayStore} from '../models/replay-store.ts';
import {RequestTimes} from '../watch/causality.ts';
import {checkLocks} from './check-locks.ts';

const put = (key: string, createRevision: number, value = ''): KvChange => {
  const kv: KeyValue = {key, value, createRevision, modRevision: createRevision, version: 1};
  return {key, kv};
};
const gone = (key: string): KvChange => ({key, kv: undefined});

/** Revision 2: a waits, 3: b waits, 4: a leaves, 5: b leaves, 6: c comes. The same for the lock and the election. */
const STEPS = [[put('n/a', 2, 'x')], [put('n/b', 3, 'y')], [gone('n/a')], [gone('n/b')], [put('n/c', 6, 'z')]] as const;

function storeOf(): ReplayStore {
  const store = new ReplayStore(['n/a', 'n/b', 'n/c']);
  for (const changes of STEPS) store.append(changes);
  return store;
}

/** The request for revision 4, which deleted a's key, was sent at 40 us. */
const deletion: Operation = {
  id: 0,
  client: 1,
  request: {kind: 'delete-range', key: 'n/a'},
  callUs: 40,
  returnUs: 45,
  outcome: {kind: 'ok', response: {kind: 'delete-range', deleted: 1, revision: 4, member: 'm1'}},
};

function judge(method: string, request: object, response: object, returnUs = 100): string[] {
  const outcome = {kind: 'ok', response: {...response}} as const;
  const call = {client: 0, method, request: {...request}, callUs: 0, returnUs, outcome};
  return checkLocks({calls: [call], store: storeOf(), times: new RequestTimes([deletion])}).map((one) => one.message);
}

test.each(['Lock/Lock', 'concurrency/Mutex.Lock'])('%s: the oldest key has the lock', (method) => {
  const lock = (key: string, revision: number) => judge(method, {name: 'n'}, {key, header: {revision}});
  expect(lock('n/a', 2)).toEqual([]);
  expect(lock('n/b', 4)).toEqual([]);
  expect(lock('n/b', 3)).toEqual([expect.stringContaining('an older key had it: "n/a"')]);
  expect(lock('n/b', 5)).toEqual([expect.stringContaining('its session had ended')]);
  // Not known: the store has only 6 revisions.
  expect(lock('n/b', 7)).toEqual([]);
});

test.each(['Election/Campaign', 'concurrency/Election.Campaign'])('%s: older keys do not exist', (method) => {
  const leader = {name: 'n', key: 'n/b', revision: 3};
  expect(judge(method, {name: 'n'}, {leader}, 50)).toEqual([]);
  expect(judge(method, {name: 'n'}, {leader}, 39)).toEqual([expect.stringContaining('deleted later, at revision 4')]);
});

test('Election/Proclaim: only with the key of the election', () => {
  const proclaim = (key: string, created: number, value: string, revision: number) =>
    judge('Election/Proclaim', {leader: {name: 'n', key, revision: created}, value}, {header: {revision}});
  expect(proclaim('n/c', 6, 'z', 6)).toEqual([]);
  // Revision 0 stands for a key that does not exist, so the call creates it.
  expect(proclaim('n/c', 0, 'z', 6)).toEqual([]);
  expect(proclaim('n/b', 3, 'y', 5)).toEqual([expect.stringContaining('did not exist')]);
  expect(proclaim('n/c', 6, 'other', 6)).toEqual([expect.stringContaining('has another value or owner')]);
});

test('Election/Leader: the owner of the oldest key', () => {
  const leader = (key: string, revision: number) =>
    judge('Election/Leader', {name: 'n'}, {header: {revision}, kv: {key, createRevision: 2}});
  expect(leader('n/a', 3)).toEqual([]);
  expect(leader('n/b', 3)).toEqual([expect.stringContaining('"n/a" led')]);
  expect(leader('n/b', 5)).toEqual([expect.stringContaining('there was no leader')]);
});

test('a lock or a leadership can be reported late, or not at all', () => {
  const leader = {name: 'n', key: 'n/b', revision: 3};
  expect(judge('Lock/Lock', {name: 'n'}, {key: 'n/a', header: {revision: 2}}, 1e9)).toEqual([]);
  expect(judge('Election/Campaign', {name: 'n'}, {leader}, 1e9)).toEqual([]);
  const calls = ['Lock/Lock', 'Election/Campaign', 'Election/Proclaim', 'Election/Leader'].map((method) => ({
    client: 0,
    method,
    request: {name: 'n'},
    callUs: 0,
    outcome: {kind: 'open'},
  }));
  expect(checkLocks({calls, store: storeOf(), times: new RequestTimes([deletion])})).toEqual([]);
});
