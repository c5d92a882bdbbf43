// tools/ways-in/testing/table/users.ts: the rows for permissions, logins and tokens.
import type {AUTH_RULES} from '../../../../history/findings/rules/auth.ts';
import {
  ERR_AUTH_FAILED,
  ERR_INVALID_AUTH_TOKEN,
  ERR_PERMISSION_DENIED,
} from '../../../../server-core/rpctypes/errors.ts';
import {failing, succeeding, withFields} from '../changes.ts';
import {call, get, login, type Script, type Step, sleep} from '../script.ts';
import {type Row, rowsOf} from './row.ts';

const ENABLE: readonly Step[] = [
  ...['root', 'alice'].flatMap((name) => [
    call('Auth/UserAdd', {name, password: 'right', options: {}}),
    call('Auth/RoleAdd', {name}),
    call('Auth/UserGrantRole', {user: name, role: name}),
  ]),
  call('Auth/RoleGrantPermission', {name: 'alice', perm: {permType: 'READ', key: 'a', range_end: 'n'}}),
  call('Auth/AuthEnable'),
];
const DISABLE: readonly Step[] = [login('root', 'right'), call('Auth/AuthDisable', {}, 'root')];
/** Passwords cost a binary most of its time. */
const FLAGS = {'bcrypt-cost': '4'};

const [WRONG_LOGIN, LOGIN] = [login('alice', 'wrong'), login('alice', 'right')];
const [PERMITTED, FORBIDDEN, LATER] = [get('a', {}, 'alice'), get('x', {}, 'alice'), get('b', {}, 'alice')];
const ADDITION = call('Auth/RoleAdd', {name: 'other'}, 'alice');
const LIST = call('Auth/UserList', {}, 'root');
export const FORBIDDEN_COMPACTION = call('KV/Compact', {revision: 1}, 'alice');
const WITHOUT_AUTH = get('c', {}, 'root');

export const USERS: Script = {
  name: 'users',
  flags: FLAGS,
  steps: [
    ...[...ENABLE, WRONG_LOGIN, LOGIN, PERMITTED, FORBIDDEN, ADDITION, FORBIDDEN_COMPACTION],
    ...[login('root', 'right'), LIST],
    ...[call('Auth/UserChangePassword', {name: 'alice', password: 'new'}, 'root'), LATER],
    ...[call('Auth/AuthDisable', {}, 'root'), WITHOUT_AUTH],
    // clientv3 needs this time for its 100 attempts with a rejected token.
    sleep(2_500),
  ],
};

const IDLE_TOKEN: Script = {
  name: 'an idle token',
  flags: {...FLAGS, 'auth-token-ttl': '1'},
  steps: [...ENABLE, LOGIN, PERMITTED, sleep(3_000), LATER, ...DISABLE],
};

const row = rowsOf(USERS);

export const AUTH_ROWS: Readonly<Record<keyof typeof AUTH_RULES, Row>> = {
  'access-without-permission': row(succeeding(FORBIDDEN, 1)),
  'call-without-permission': row(succeeding(ADDITION, 1)),
  'denied-despite-permission': row(failing(PERMITTED, ERR_PERMISSION_DENIED)),
  'wrong-auth-answer': row(withFields(LIST, {users: ['root']})),
  'wrong-password-accepted': row(succeeding(WRONG_LOGIN, 1, {token: 'made-up.1'})),
  'right-password-rejected': row(failing(LOGIN, ERR_AUTH_FAILED)),
  'old-token-accepted': row(succeeding(LATER, 1)),
  'login-rejected-for-token': row(failing(LOGIN, ERR_INVALID_AUTH_TOKEN)),
  'token-rejected-without-auth': row(failing(WITHOUT_AUTH, ERR_INVALID_AUTH_TOKEN)),
  'valid-token-rejected': row(failing(PERMITTED, ERR_INVALID_AUTH_TOKEN)),
  'idle-token-accepted': rowsOf(IDLE_TOKEN)(succeeding(LATER, 1)),
};
