// scenarios/search/space/guards.ts: requests on either side of a guard of etcd, which random fields hardly ever meet. None
// does harm while the guard holds, and the model says which of them must be rejected.
import type {Random} from '../../../base/random.ts';
import type {PlannedCall} from '../../../cluster/clients/requests/request-schema.ts';
import type {Features} from '../../../cluster/protocol/generator/arbitraries.ts';
import type {Fields} from '../../../cluster/protocol/generator/bindings.ts';
import {call} from './calls.ts';
import {oneIn} from './odds.ts';

const KEYS = ['a', 'b', 'k0'];
const DEPTH = 2;
/** Too new, too old, and no version. */
const WRONG_TARGETS = ['9.0.0', '3.0.0', 'x.y', ''];

/** So few keys that about half of these transactions change one twice, at any two depths. */
function overlappingTxn(random: Random, depth: number): Fields {
  const op = (): Fields => {
    const key = random.pick(KEYS);
    if (depth > 0 && oneIn(random, 2)) return {request_txn: overlappingTxn(random, depth - 1)};
    if (oneIn(random, 3)) return {request_delete_range: {key, ...(oneIn(random, 2) && {range_end: 'c'})}};
    return {request_put: {key, value: 'v'}};
  };
  const ops = (): Fields[] => Array.from({length: random.below(depth === DEPTH ? 3 : 2) + Number(depth === DEPTH)}, op);
  return {success: ops(), failure: oneIn(random, 2) ? ops() : []};
}

/** While authentication is enabled, root must keep its user and its role. */
const AGAINST_ROOT: readonly PlannedCall[] = [
  call('Auth/UserDelete', {name: 'root'}),
  call('Auth/RoleDelete', {role: 'root'}),
  call('Auth/UserRevokeRole', {name: 'root', role: 'root'}),
];

const loginWithoutPassword = (random: Random): PlannedCall[] => [
  call('Auth/UserAdd', {name: 'erin', options: {no_password: true}}),
  {...call('Auth/Authenticate', {name: 'erin', password: random.pick(['', 'pw'])}), as: 'nobody'},
];

export function ofGuards({refusesEmptyOps: nestsTxns}: Features, random: Random): PlannedCall[] {
  if (oneIn(random, 2)) return [call('KV/Txn', overlappingTxn(random, nestsTxns ? DEPTH : 0))];
  return random.pick([
    [random.pick(AGAINST_ROOT)],
    [random.pick(AGAINST_ROOT)],
    loginWithoutPassword(random),
    [call('Maintenance/Downgrade', {action: 'ENABLE', version: random.pick(WRONG_TARGETS)})],
    [call('Maintenance/MoveLeader', {targetID: random.pick([0, 99_999])})],
  ]);
}
