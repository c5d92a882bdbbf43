// cluster/protocol/generator/auth.ts: users, roles, permissions, tokens; authentication enabled and disabled; calls of users with
// different permissions. Root keeps one password, so that `auto` callers always have access.
import * as fc from 'fast-check';
import {call, type Features, fixedCall, key, message, odds, one, rangeEnd} from './arbitraries.ts';
import type {Caller, CallOp, GroupOp, Op, SingleOp} from './call-sequence.ts';
import type {Plain} from './codec.ts';
import {kvOp} from './kv.ts';
import {leaseOp} from './lease.ts';
import {watchOp} from './watch.ts';

const ROOT_PASSWORD = 'root-secret';
export const GENERATED_ROOT = {name: 'root', password: ROOT_PASSWORD};
/** bcrypt of 'hashed', cost 4. */
const HASH = 'JDJiJDA0JEU3Q3ouTmtjUGxPdUVNRXdTU1M1N3U4T0hCYm9IbzN5ZTJNcnNGRzdNWmo5MENPSlRIeG02';

/** protobufjs writes a lone surrogate as three bytes that are not UTF-8. */
const NOT_UTF8 = 'c\ud800';
const user = odds<Plain>(
  [30, one<Plain>('alice', 'alice', 'bob', 'bob', 'carol', 'root', '')],
  [1, one<Plain>(NOT_UTF8)],
);
const plainUser = one<Plain>('alice', 'bob', 'carol', '');
const role = one<Plain>('r0', 'r0', 'r1', 'root', 'r9', '');
const plainRole = one<Plain>('r0', 'r1', 'r2', '');
const namedRole = one<Plain>('r0', 'r0', 'r1', 'root', 'r9');
const password = one<Plain>('pw', 'pw', 'pw2', '');
const empty = fc.constant<Plain>({});

const permission = message({permType: one<Plain>('READ', 'WRITE', 'READWRITE'), key}, {range_end: [2, rangeEnd]});

const userAdd = message(
  {name: user, password},
  {
    options: [8, fc.constant<Plain>({no_password: true})],
    hashedPassword: [10, fc.constant<Plain>(HASH)],
  },
).map((request): Plain => {
  const fields = request as {readonly [field: string]: Plain};
  return fields['name'] === 'root' ? {name: 'root', password: ROOT_PASSWORD} : request;
});

/** See EXCLUSIONS. */
const nameIt = (request: Plain): Plain => {
  const fields = request as {readonly [field: string]: Plain};
  return (fields['name'] ?? '') === '' ? {...fields, name: 'carol'} : request;
};

const authenticate = (features: Features): fc.Arbitrary<Op> =>
  fc.constantFrom('alice', 'bob').chain((name) =>
    call(features, 'Auth/Authenticate', message({name: fc.constant<Plain>(name), password}), {
      bind: {kind: 'token', slot: name},
    }),
  );

/** Root gets a new token. */
export const rootAgain = (member: number): CallOp =>
  fixedCall(
    'Auth/Authenticate',
    {name: 'root', password: ROOT_PASSWORD},
    {
      member,
      as: 'nobody',
      bind: {kind: 'token', slot: 'root'},
    },
  );

const tokenFor = (name: 'alice' | 'bob'): CallOp =>
  fixedCall('Auth/Authenticate', {name, password: 'pw'}, {as: 'nobody', bind: {kind: 'token', slot: name}});

/** Everything that is needed to enable authentication: root, alice who may read and write some keys, and bob who may only read. */
export const enableAuth: GroupOp = {
  op: 'group',
  why: 'authentication is enabled',
  ops: [
    fixedCall('Auth/AuthEnable', {}),
    fixedCall('Auth/RoleAdd', {name: 'root'}),
    fixedCall('Auth/UserAdd', {name: 'root', password: ROOT_PASSWORD}),
    fixedCall('Auth/UserGrantRole', {user: 'root', role: 'root'}),
    fixedCall('Auth/RoleAdd', {name: 'r0'}),
    fixedCall('Auth/RoleGrantPermission', {name: 'r0', perm: {permType: 'READWRITE', key: 'a', range_end: 'c'}}),
    fixedCall('Auth/UserAdd', {name: 'alice', password: 'pw'}),
    fixedCall('Auth/UserGrantRole', {user: 'alice', role: 'r0'}),
    fixedCall('Auth/RoleAdd', {name: 'r1'}),
    fixedCall('Auth/RoleGrantPermission', {name: 'r1', perm: {permType: 'READ', key: 'a', range_end: 'l'}}),
    fixedCall('Auth/UserAdd', {name: 'bob', password: 'pw'}),
    fixedCall('Auth/UserGrantRole', {user: 'bob', role: 'r1'}),
    fixedCall('Auth/AuthEnable', {}),
    rootAgain(0),
    tokenFor('alice'),
    tokenFor('bob'),
  ],
};

const switchOff: SingleOp = fixedCall('Auth/AuthDisable', {});

function adminOp(features: Features): fc.Arbitrary<Op> {
  const named = (rpc: string, request: fc.Arbitrary<Plain>): fc.Arbitrary<Op> => call(features, `Auth/${rpc}`, request);
  return odds<Op>(
    [4, named('UserAdd', features.refusesEmptyUser ? userAdd : userAdd.map(nameIt))],
    [4, named('UserGet', message({name: user}))],
    [3, named('UserList', empty)],
    [2, named('UserDelete', message({name: plainUser}))],
    [
      2,
      named(
        'UserChangePassword',
        message({name: plainUser, password}, {hashedPassword: [8, fc.constant<Plain>(HASH)]}),
      ),
    ],
    [6, named('UserGrantRole', message({user, role}))],
    [3, named('UserRevokeRole', message({name: plainUser, role}))],
    [5, named('RoleAdd', message({name: features.refusesEmptyRole ? role : namedRole}))],
    [4, named('RoleGet', message({role}))],
    [3, named('RoleList', empty)],
    [2, named('RoleDelete', message({role: plainRole}))],
    [10, named('RoleGrantPermission', message({name: role}, {perm: [1, permission]}))],
    [4, named('RoleRevokePermission', message({role, key}, {range_end: [2, rangeEnd]}))],
    [3, named('AuthStatus', empty)],
    [4, authenticate(features)],
    [1, named('Authenticate', message({name: user, password}))],
    [1, named('AuthEnable', empty)],
    [1, fc.constant<Op>(rootAgain(0))],
  );
}

/** The administration itself, whether authentication is enabled or not. */
export function authAdminOp(features: Features): fc.Arbitrary<Op> {
  return odds<Op>([10, adminOp(features)], [5, kvOp(features)]);
}

/** Enabled at some time, disabled at a later one; in between all other operations by any user. */
export function authUseOp(features: Features): fc.Arbitrary<Op> {
  return odds<Op>(
    [2, fc.constant<Op>(enableAuth)],
    [2, fc.constant<Op>(switchOff)],
    [10, adminOp(features)],
    [30, kvOp(features)],
    [8, watchOp(features)],
    [6, leaseOp(features)],
  );
}

/** Requests of users with different permissions, who get new tokens from time to time. */
export function usersOp(features: Features): fc.Arbitrary<Op> {
  const user = odds<Caller>([3, fc.constantFrom('alice', 'bob')], [2, fc.constant('auto')], [1, fc.constant('nobody')]);
  const request = odds<Op>([6, kvOp(features)], [1, watchOp(features)], [1, leaseOp(features)]);
  return odds<Op>(
    [12, fc.record({request, as: user}).map(({request: op, as}): Op => ('as' in op ? {...op, as} : op))],
    [1, fc.constantFrom<Op>(tokenFor('alice'), tokenFor('bob'))],
  );
}

/** A change of what alice or bob may do. It is about ranges that most requests touch, so that they notice it. */
export function permissionOp(features: Features): fc.Arbitrary<Op> {
  const named = (rpc: string, request: fc.Arbitrary<Plain>): fc.Arbitrary<Op> =>
    call(features, `Auth/${rpc}`, request, {as: fc.constant('auto')});
  const [name, ownRole] = [one<Plain>('alice', 'bob'), one<Plain>('r0', 'r1')];
  const keys = {key: one<Plain>('a', 'k'), range_end: one<Plain>('l', 'l', 'c')};
  const perm = message({permType: one<Plain>('READ', 'WRITE', 'READWRITE'), ...keys});
  return odds<Op>(
    [4, named('RoleGrantPermission', message({name: ownRole, perm}))],
    [2, named('RoleRevokePermission', message({role: ownRole, ...keys}))],
    [2, named('UserGrantRole', message({user: name, role: ownRole}))],
    [1, named('UserRevokeRole', message({name, role: ownRole}))],
  );
}
