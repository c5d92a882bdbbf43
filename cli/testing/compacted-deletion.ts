// cli/testing/compacted-deletion.ts: a short plan that fails with every seed on 3.4.23, which does not deliver a compacted
// deletion to a watch (#18089). 3.5.16 does.

const call = (rpc: string, request: object): object => ({op: 'call', rpc, request});
const revision = {$: 'rev', from: 'head', plus: 0};
const calls = [
  call('Auth/RoleAdd', {name: 'spare'}),
  call('KV/Put', {key: 'a', value: '1'}),
  call('KV/DeleteRange', {key: 'a'}),
  call('KV/Compact', {revision, physical: true}),
  {op: 'send', rpc: 'Watch/Watch', stream: 0, request: {create_request: {key: 'a', start_revision: revision}}},
];

export const COMPACTED_DELETION: object = {
  planVersion: 1,
  scenario: 'mine',
  exemptions: false,
  cluster: {memberCount: 1, release: '3.4.23'},
  traffic: {clientCount: 1, operationsPerSecond: 0.001, watcherCount: 0, leaseHolderCount: 0},
  safetyUs: 2_000_000,
  requests: [{atUs: 1_500_000, target: {who: 'leader'}, calls}],
};
