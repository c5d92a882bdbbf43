// cluster/evidence/auth-calls.ts: changes of users, roles and permissions in the log, as the history records calls.
import type {AuthEntry} from '../../history/auth-log.ts';
import type {LoggedFields} from '../../history/call-log.ts';
import type {InternalRaftRequest, RaftRequestBody} from '../../server-core/etcdserverpb/raft-request.ts';
import {AUTH_CHANGES} from '../../server-core/release/ledger/auth.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';

const SECRETS = new Set(['password', 'hashedPassword', 'token', 'simpleToken']);

/** The fields of a message without secrets, and without those that have no value. */
export const loggedFields = (message: object): LoggedFields =>
  Object.fromEntries(Object.entries(message).filter(([name, value]) => value !== undefined && !SECRETS.has(name)));

const METHODS: Partial<Record<RaftRequestBody['kind'], string>> = {
  'auth-enable': 'Auth/AuthEnable',
  'auth-disable': 'Auth/AuthDisable',
  'auth-user-add': 'Auth/UserAdd',
  'auth-user-delete': 'Auth/UserDelete',
  'auth-user-change-password': 'Auth/UserChangePassword',
  'auth-user-grant-role': 'Auth/UserGrantRole',
  'auth-user-revoke-role': 'Auth/UserRevokeRole',
  'auth-role-add': 'Auth/RoleAdd',
  'auth-role-delete': 'Auth/RoleDelete',
  'auth-role-grant-permission': 'Auth/RoleGrantPermission',
  'auth-role-revoke-permission': 'Auth/RoleRevokePermission',
};

/** The limit of bcrypt, in bytes. It is not taken from the server, so that the checks notice a wrong limit there. */
const PASSWORD_SIZE_MAX = 72;

/** Up to 3.4, the password of a new user is in the log, and members reject a long one only when they apply the entry. etcd: authStore.UserAdd. */
function hasRejectedPassword(body: RaftRequestBody, release: string | undefined): boolean {
  if (body.kind !== 'auth-user-add' || body.request.options?.noPassword === true) return false;
  if (body.request.password.length <= PASSWORD_SIZE_MAX) return false;
  return release === undefined || switchesOf(AUTH_CHANGES, release).refusesLongPasswords;
}

/**
 * The call that caused an entry; undefined for entries that change no user, role or permission. `release`: the one that applied it; undefined:
 * the newest.
 */
export function authCallOf(
  {header, body}: InternalRaftRequest,
  release: string | undefined,
): Pick<AuthEntry, 'user' | 'method' | 'request'> | undefined {
  const method = METHODS[body.kind];
  if (method === undefined || !('request' in body)) return undefined;
  // The history has no passwords, so the checks could not find out that this entry adds no user.
  if (hasRejectedPassword(body, release)) return undefined;
  const user = header === undefined || header.username === '' ? {} : {user: header.username};
  return {...user, method, request: loggedFields(body.request)};
}
