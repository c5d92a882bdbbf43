// cluster/clients/traffic/workloads/careless.ts: a client whose requests are often wrong: without a key, with a value that it wants to keep, from a future revision,
// for users that do not exist. etcd must reject them, and say why. It also lists users and roles.

import type {Env} from '../../../../base/env/env.ts';
import type {Fiber} from '../../../../base/env/fiber.ts';
import type {Random} from '../../../../base/random.ts';
import type {KvRequest, KvStep} from '../../../../history/operation.ts';
import type {Method} from '../../../../server-core/etcdserverpb/rpc.ts';
import {RPCS} from '../../../../server-core/etcdserverpb/rpc.ts';
import {callOf, outcomeOf} from '../../../evidence/translate.ts';
import {USER_NAMES} from '../users.ts';
import type {Workplace} from '../workload.ts';

const PAUSE_US_MIN = 50_000;
const PAUSE_US_MAX = 600_000;
/** A future revision in many runs, and in all at their beginning. */
const AHEAD_MAX = 20;
/** The roles that root gives to users, and one that does not exist. */
const ROLES = ['root', 'red', 'green', 'blue', 'grey'];

export function* carelessClient(_env: Env, {client, random, pause, known, index}: Workplace): Fiber<void> {
  const key = `w${index}`;
  const canIgnore = known?.knowsIgnoredParts !== false;
  let seenRevision = 1;
  while (yield* pause(random.between(PAUSE_US_MIN, PAUSE_US_MAX))) {
    if (random.below(2) === 0) {
      const [method, fields] = drawAuthCall(random);
      yield* client.call({method, request: RPCS[method].request.make(fields)});
      continue;
    }
    const request = drawRequest(random, {key, canIgnore, seenRevision});
    const outcome = outcomeOf(request, yield* client.call(callOf(request)));
    if (outcome.kind === 'ok') seenRevision = outcome.response.revision;
  }
}

function drawAuthCall(random: Random): readonly [Method, object] {
  const name = random.pick([...USER_NAMES, 'root', 'nemo']);
  const role = random.pick(ROLES);
  return random.pick<readonly [Method, object]>([
    ['/etcdserverpb.Auth/UserGet', {name}],
    ['/etcdserverpb.Auth/RoleGet', {role}],
    ['/etcdserverpb.Auth/UserList', {}],
    ['/etcdserverpb.Auth/RoleList', {}],
    ['/etcdserverpb.Auth/UserRevokeRole', {name: 'nemo', role}],
    ['/etcdserverpb.Auth/UserGrantRole', {user: 'nemo', role}],
    ['/etcdserverpb.Auth/RoleRevokePermission', {role: 'grey', key: 'k0', rangeEnd: ''}],
  ]);
}

function drawRequest(
  random: Random,
  {key, canIgnore, seenRevision}: {readonly key: string; readonly canIgnore: boolean; readonly seenRevision: number},
): KvRequest {
  const put: KvStep = {kind: 'put', key, value: `${seenRevision}`};
  const txn = (...success: readonly KvStep[]): KvRequest => ({kind: 'txn', compare: [], success, failure: []});
  const wrong: readonly KvRequest[] = [
    {kind: 'range', key: ''},
    {kind: 'put', key: '', value: ''},
    {kind: 'delete-range', key: ''},
    txn(put, {kind: 'range', key: ''}),
    txn(put, put),
    {kind: 'txn', compare: [{key: '', target: 'version', result: 'equal', operand: 0}], success: [put], failure: []},
    ...(canIgnore
      ? [
          {...put, ignoreValue: true},
          {...put, ignoreLease: true, lease: '0000000000000001'},
        ]
      : []),
  ];
  const read: KvRequest = {kind: 'range', key: 'k', end: 'l', revision: seenRevision + random.below(AHEAD_MAX)};
  return random.pick<KvRequest>([put, read, read, random.pick(wrong), random.pick(wrong)]);
}
