// A command sends exactly its request. What etcdctl cannot send has none, and goes to the gateway.

import {expect, test} from 'vitest';
import type {Fields} from '../../cluster/protocol/generator/bindings.ts';
import {gatewayPath} from '../script/gateway-paths.ts';
import {etcdctlCommand} from './etcdctl.ts';
import {gatewayBody} from './gateway.ts';
import {goMessage} from './go-literal.ts';

const LEASE = {$: 'lease', name: 'lease1'};

test.each<[string, Fields, string | undefined]>([
  ['KV/Range', {key: '\0', range_end: '\0', keys_only: true}, "get --from-key '' --keys-only"],
  ['KV/Range', {key: 'a', range_end: 'b', sort_target: 'MOD'}, 'get a b --sort-by=MODIFY'],
  ['KV/Range', {key: 'a', min_mod_revision: '2'}, undefined],
  ['KV/Put', {key: 'a b', value: 'v', lease: '255'}, "put 'a b' v --lease=ff"],
  ['KV/Put', {key: '--help', value: 'v'}, undefined],
  ['KV/Put', {key: 'a\0', value: 'v'}, undefined],
  ['KV/Txn', {success: [{request_txn: {}}]}, undefined],
  ['Lease/LeaseGrant', {TTL: '5', ID: '7'}, undefined],
  ['Lease/LeaseRevoke', {ID: LEASE}, 'lease revoke "$lease1"'],
  [
    'Cluster/MemberAdd',
    {peerURLs: [{$: 'url', name: 'm4'}], isLearner: true},
    'member add new --peer-urls="$(peer m4)" --learner',
  ],
  ['Maintenance/Alarm', {action: 'ACTIVATE'}, undefined],
])('%s %j', (rpc, request, words) => {
  expect(etcdctlCommand(rpc, request)?.words.join(' ')).toBe(words);
});

test('the gateway gets bytes in base64, and ids as decimal numbers', () => {
  expect(gatewayBody('KV/Put', {key: 'a\0', lease: LEASE})).toBe(
    `'{"key":"YQA=","lease":"'"$(printf %u "0x$lease1")"'"}'`,
  );
  expect(
    ['KV/DeleteRange', 'Lease/LeaseTimeToLive', 'Cluster/MemberAdd', 'Auth/RoleGrantPermission'].map(gatewayPath),
  ).toEqual(['kv/deleterange', 'lease/timetolive', 'cluster/member/add', 'auth/role/grant']);
});

test('in Go, only the operand of a comparison is in its oneof', () => {
  expect(goMessage('Compare', {target: 'MOD', key: 'a', mod_revision: '0'})).toBe(
    '&pb.Compare{Target: pb.Compare_MOD, Key: []byte("a"), TargetUnion: &pb.Compare_ModRevision{ModRevision: 0}}',
  );
});
