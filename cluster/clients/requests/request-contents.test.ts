// Whether a request writes follows from its RPC and its fields, and never from a key or a value.
import {expect, test} from 'vitest';
import {isWrite, repetitionsIn} from './request-contents.ts';

test.each([
  ['Auth/UserAdd', {}, true],
  ['Lease/LeaseGrant', {}, true],
  ['KV/Compact', {}, true],
  ['Cluster/MemberAdd', {}, true],
  ['Auth/UserDelete', {}, true],
  ['KV/Txn', {failure: [{request_txn: {success: [{request_put: {key: 'a'}}]}}]}, true],
  ['KV/Txn', {success: [{request_range: {key: 'request_put'}}]}, false],
  ['KV/Range', {key: 'Put'}, false],
  ['Election/Leader', {}, false],
  ['Maintenance/Alarm', {action: 'GET'}, false],
  ['Maintenance/Alarm', {action: 'ACTIVATE'}, true],
  ['Maintenance/Downgrade', {}, false],
  ['Maintenance/Defragment', {}, false],
])('%s %j writes: %s', (rpc, request, writes) => {
  expect(isWrite({rpc, request})).toBe(writes);
});

test('only a reference repeats a text', () => {
  const large = {success: [{request_put: {key: 'a', value: {$: 'repeat', text: 'x', count: 500}}}]};
  expect([repetitionsIn(large), repetitionsIn({key: 'repeat'})]).toEqual([500, 0]);
});
