import {expect, test} from 'vitest';
import {canChange, canWrite, onlyReads, retryOf} from './rpcs.ts';

test('an RPC is found by its short name and by that of gRPC', () => {
  for (const name of ['Lock/Lock', '/v3lockpb.Lock/Lock']) expect(canWrite(name)).toBe(true);
  expect(onlyReads('/grpc.health.v1.Health/Check')).toBe(true);
});

test('a transfer of the leadership is neither a read nor a write', () => {
  const rpc = 'Maintenance/MoveLeader';
  expect([onlyReads(rpc), canWrite(rpc), canChange(rpc, 'members', 'leader')]).toEqual([false, false, true]);
});

test('clientv3 repeats grants, revokes and alarms, although they write', () => {
  for (const rpc of ['Lease/LeaseGrant', 'Lease/LeaseRevoke', 'Maintenance/Alarm'])
    expect([canWrite(rpc), retryOf(rpc)]).toEqual([true, 'repeated']);
  for (const rpc of ['KV/Txn', 'KV/Compact']) expect(retryOf(rpc)).toBe('forbidden');
  expect(retryOf('Auth/Authenticate')).toBe('unspecified');
});

test.each(['V2/GET', 'concurrency/Mutex.Lock', 'constructor'])('nothing is claimed about %s', (name) => {
  expect([onlyReads(name), canWrite(name), retryOf(name)]).toEqual([false, false, 'unspecified']);
});
