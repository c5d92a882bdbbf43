// checkers/auth/auth-state.ts: users, roles and permissions, and what each request of the Auth service does to them. Written from etcd's
// documentation (Role-based access control) and API, not from server-core/.
import type {ByteString} from '../../base/byte-string.ts';
import type {AuthEntry} from '../../history/auth-log.ts';
import {type Access, type Grant, isCovered, isEmptyRange, isSameRange, type KeyRange} from './permissions.ts';

/** At one place in the log. */
export interface AuthState {
  readonly isEnabled: boolean;
  /** Names of their roles. */
  readonly users: ReadonlyMap<string, readonly string[]>;
  readonly roles: ReadonlyMap<string, readonly Grant[]>;
}

export const WITHOUT_AUTH: AuthState = {isEnabled: false, users: new Map(), roles: new Map()};

export const ROOT = 'root';

/** Has the user the role root? Then it has all permissions. */
export const isRoot = ({users}: AuthState, user: string | undefined): boolean =>
  user !== undefined && users.get(user)?.includes(ROOT) === true;

/** May the user do this with all keys of the range? `isCertain`: without permissions that may have been replaced. */
export function isGranted(
  state: AuthState,
  user: string | undefined,
  access: Access,
  range: KeyRange,
  isCertain: boolean,
): boolean {
  if (!state.isEnabled || isRoot(state, user)) return true;
  const roles = user === undefined ? [] : (state.users.get(user) ?? []);
  const grants = roles.flatMap((role) => state.roles.get(role) ?? []);
  const usable = grants.filter((grant) => grant.access.includes(access) && !(isCertain && grant.isReplaced === true));
  return isCovered(range, usable);
}

/** The state after an entry; the same state if the entry is rejected. */
export function afterEntry(
  state: AuthState,
  {user, method, request}: Omit<AuthEntry, 'atUs' | 'everywhereUs'>,
): AuthState {
  if (state.isEnabled && !isRoot(state, user)) return state;
  const text = (field: string): string => String(request[field] ?? '');
  switch (method) {
    case 'Auth/AuthEnable':
      return isRoot(state, ROOT) ? {...state, isEnabled: true} : state;
    case 'Auth/AuthDisable':
      return {...state, isEnabled: false};
    case 'Auth/UserAdd':
      return text('name') === '' || state.users.has(text('name')) ? state : withUser(state, text('name'), []);
    case 'Auth/UserDelete':
      return isProtected(state, text('name')) ? state : {...state, users: without(state.users, text('name'))};
    case 'Auth/UserGrantRole':
      return grantRole(state, text('user'), text('role'));
    case 'Auth/UserRevokeRole':
      return revokeRole(state, text('name'), text('role'));
    case 'Auth/RoleAdd':
      return text('name') === '' || state.roles.has(text('name')) ? state : withRole(state, text('name'), []);
    case 'Auth/RoleDelete':
      return deleteRole(state, text('role'));
    case 'Auth/RoleGrantPermission':
      return grantPermission(state, text('name'), request.perm as GrantedPermission | undefined);
    case 'Auth/RoleRevokePermission':
      return revokePermission(state, text('role'), {key: text('key'), end: text('rangeEnd')});
    default:
      return state;
  }
}

/** authpb.Permission, as calls are recorded. */
interface GrantedPermission {
  readonly type: 'read' | 'write' | 'readwrite';
  readonly key: ByteString;
  readonly rangeEnd: ByteString;
}

/** While authentication is enabled, the user root and its role cannot be removed. */
const isProtected = ({isEnabled}: AuthState, name: string): boolean => isEnabled && name === ROOT;

function without<Value>(map: ReadonlyMap<string, Value>, name: string): ReadonlyMap<string, Value> {
  const rest = new Map(map);
  rest.delete(name);
  return rest;
}

const withUser = (state: AuthState, name: string, roles: readonly string[]): AuthState => ({
  ...state,
  users: new Map(state.users).set(name, roles),
});

const withRole = (state: AuthState, name: string, grants: readonly Grant[]): AuthState => ({
  ...state,
  roles: new Map(state.roles).set(name, grants),
});

function grantRole(state: AuthState, user: string, role: string): AuthState {
  const roles = state.users.get(user);
  if (roles === undefined || roles.includes(role) || (role !== ROOT && !state.roles.has(role))) return state;
  return withUser(state, user, [...roles, role]);
}

function revokeRole(state: AuthState, user: string, role: string): AuthState {
  const roles = state.users.get(user);
  if (roles === undefined || (role === ROOT && isProtected(state, user))) return state;
  return withUser(
    state,
    user,
    roles.filter((name) => name !== role),
  );
}

function deleteRole(state: AuthState, role: string): AuthState {
  if (!state.roles.has(role) || isProtected(state, role)) return state;
  const users = [...state.users].map(([user, roles]) => [user, roles.filter((name) => name !== role)] as const);
  return {...state, users: new Map(users), roles: without(state.roles, role)};
}

function grantPermission(state: AuthState, role: string, permission: GrantedPermission | undefined): AuthState {
  const grants = state.roles.get(role);
  if (grants === undefined || permission === undefined) return state;
  const {type, key, rangeEnd: end} = permission;
  if (isEmptyRange({key, end})) return state;
  const access: readonly Access[] = type === 'readwrite' ? ['read', 'write'] : [type];
  const before = grants.map((grant) => (isSameRange(grant, {key, end}) ? {...grant, isReplaced: true} : grant));
  return withRole(state, role, [...before, {key, end, access}]);
}

function revokePermission(state: AuthState, role: string, range: KeyRange): AuthState {
  const grants = state.roles.get(role);
  if (grants === undefined) return state;
  return withRole(
    state,
    role,
    grants.filter((grant) => !isSameRange(grant, range)),
  );
}
