// Answers of the Auth service, each with one deliberate violation, and the legal ones next to them.
import {expect, test} from 'vitest';
import type {AuthEntry} from '../../history/auth-log.ts';
import type {CallOutcome} from '../../history/call-log.ts';
import {checkAuthAnswers} from './check-answers.ts';

const NO_USER = 'user name not found';
const NO_ROLE = 'role name not found';

const grant = (key: string) => ({name: 'r', perm: {type: 'read', key, rangeEnd: ''}});
/** One after the other, from 0 on. The role r loses a at 8. */
const ENTRIES = (
  [
    ['UserAdd', {name: 'root'}],
    ['UserGrantRole', {user: 'root', role: 'root'}],
    ['UserAdd', {name: 'alice'}],
    ['RoleAdd', {name: 'r'}],
    ['UserGrantRole', {user: 'alice', role: 'r'}],
    ['RoleGrantPermission', grant('a')],
    ['RoleGrantPermission', grant('b')],
    ['AuthEnable', {}],
    ['RoleRevokePermission', {role: 'r', key: 'a', rangeEnd: ''}],
  ] as const
).map(
  ([method, request], atUs): AuthEntry => ({
    ...(atUs > 7 ? {user: 'root'} : {}),
    method: `Auth/${method}`,
    request: {...request},
    revision: 1,
    atUs,
    everywhereUs: atUs,
  }),
);

const found = (method: string, request: object, answer: object | string, callUs = 10, user = 'root') => {
  const outcome: CallOutcome =
    typeof answer === 'string'
      ? {kind: 'error', error: `FailedPrecondition: etcdserver: ${answer}`, effect: 'none'}
      : {kind: 'ok', response: {...answer}};
  const call = {client: 0, user, method: `Auth/${method}`, request: {...request}, callUs, returnUs: 20, outcome};
  return checkAuthAnswers({operations: [], authEntries: ENTRIES, calls: [call]}).map(({check}) => check);
};
const perm = (...keys: readonly string[]) => ({perm: keys.map((key) => ({type: 'read', key, rangeEnd: ''}))});

test.each<[method: string, request: object, answer: object | string]>([
  ['UserList', {}, {users: ['root']}],
  ['UserList', {}, {users: ['alice', 'bob', 'root']}],
  ['RoleList', {}, {roles: []}],
  ['UserGet', {name: 'alice'}, {roles: []}],
  ['UserGet', {name: 'alice'}, NO_USER],
  ['UserGet', {name: 'bob'}, {roles: []}],
  ['RoleGet', {role: 'r'}, perm('a', 'b')],
  ['RoleGet', {role: 'r'}, perm()],
  ['RoleGet', {role: 'r'}, NO_ROLE],
  ['RoleGet', {role: 's'}, perm()],
  ['UserAdd', {name: 'alice'}, {}],
  ['UserAdd', {name: 'bob'}, 'user name already exists'],
  ['UserDelete', {name: 'root'}, {}],
  ['UserChangePassword', {name: 'bob'}, {}],
  ['UserRevokeRole', {name: 'alice', role: 'r'}, 'role is not granted to the user'],
  ['RoleAdd', {name: 's'}, 'role name already exists'],
  ['RoleRevokePermission', {role: 'r', key: 'b', rangeEnd: ''}, 'permission is not granted to the role'],
  ['UserGrantRole', {user: 'alice', role: 's'}, {}],
  ...[
    NO_USER,
    NO_ROLE,
    'invalid auth management',
    'user name already exists',
    'role name already exists',
    'role is not granted to the user',
    'permission is not granted to the role',
  ].map((error) => ['UserGrantRole', {user: 'root', role: 'r'}, error]),
  ['UserRevokeRole', {name: 'alice', role: 's'}, {}],
  ['UserRevokeRole', {name: 'root', role: 'root'}, {}],
  ['RoleAdd', {name: 'r'}, {}],
  ['RoleDelete', {role: 's'}, {}],
  ['RoleGrantPermission', {name: 's'}, {}],
  ['RoleRevokePermission', {role: 'r', key: 'a', rangeEnd: ''}, {}],
  ['RoleGrantPermission', {name: 'r', perm: {key: 'b', rangeEnd: 'c'}}, 'invalid auth management'],
])('%s of %j cannot get %j', (method, request, answer) => {
  expect(found(method, request, answer)).toEqual(['auth-answers']);
});

test.each<[method: string, request: object, answer: object | string, callUs?: number]>([
  ['UserList', {}, {users: ['root', 'alice']}],
  ['RoleList', {}, {roles: ['r']}],
  ['RoleGet', {role: 'r'}, perm('b')],
  ['RoleGet', {role: 'r'}, perm('a', 'b'), 7],
  ['RoleGet', {role: 'root'}, NO_ROLE],
  ['UserGet', {name: 'bob'}, NO_USER],
  ['UserAdd', {name: 'alice'}, 'user name already exists'],
  ['RoleGrantPermission', {name: 'r', perm: {key: 'b', rangeEnd: 'a'}}, 'invalid auth management'],
  ['UserRevokeRole', {name: 'root', role: 'root'}, 'invalid auth management'],
  ['UserGet', {name: 'alice'}, 'request timed out'],
])('%s of %j can get %j', (method, request, answer, callUs) => {
  expect(found(method, request, answer, callUs)).toEqual([]);
});

test('a user that was deleted is not found, whatever it calls', () => {
  expect(found('UserList', {}, 'user name not found', 10, 'mallory')).toEqual([]);
  expect(found('UserList', {}, 'user name not found')).toEqual(['auth-answers']);
});

test('old releases do not find a user that has no token', () => {
  const error = (text: string): CallOutcome => ({kind: 'error', error: `etcdserver: ${text}`, effect: 'none'});
  const common = {client: 0, user: 'alice', callUs: 10, returnUs: 20};
  const checksAfter = (outcome: CallOutcome) => {
    const login = {...common, method: 'Auth/Authenticate', request: {name: 'alice'}, outcome};
    const list = {...common, method: 'Auth/UserList', request: {}, outcome: error(NO_USER)};
    return checkAuthAnswers({operations: [], authEntries: ENTRIES, calls: [login, list]}).map(({check}) => check);
  };
  expect(checksAfter(error('authentication failed'))).toEqual([]);
  expect(checksAfter({kind: 'ok', response: {}})).toEqual(['auth-answers']);
});
