// server-core/auth/roles.ts: changes of roles by applied entries. etcd: auth/store.go Role*. Each function returns an
// error, in which case nothing was changed, or undefined on success.
import {NIL_POINTER, panic} from '../../base/env/program-panic.ts';
import type {
  AuthRoleAddRequest,
  AuthRoleDeleteRequest,
  AuthRoleGrantPermissionRequest,
  AuthRoleRevokePermissionRequest,
  Permission,
} from '../etcdserverpb/auth-messages.ts';
import {sortLikeGo} from '../mvcc/go-sort.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {
  ERR_INVALID_AUTH_MGMT,
  ERR_PERMISSION_NOT_GIVEN,
  ERR_PERMISSION_NOT_GRANTED,
  ERR_ROLE_ALREADY_EXIST,
  ERR_ROLE_EMPTY,
  ERR_ROLE_NOT_FOUND,
} from '../rpctypes/errors.ts';
import {isValidPermissionRange} from './permissions.ts';
import type {AuthState} from './state.ts';
import {commitRevision, finishChange, ROOT_ROLE} from './state.ts';
import {isProtected, withoutRole} from './users.ts';

/** RoleAdd. No user has the role yet, so no cache is affected. */
export function addRole(state: AuthState, {name}: AuthRoleAddRequest): RpcError | undefined {
  if (name === '' && state.behaviours.refusesEmptyRole) return ERR_ROLE_EMPTY;
  if (name === '') panic('cannot put key into bucket (key required)');
  if (state.records.roleOf(name) !== undefined) return ERR_ROLE_ALREADY_EXIST;
  state.records.putRole({name, keyPermission: []});
  commitRevision(state);
  return undefined;
}

/** RoleDelete: takes it from all who have it. */
export function deleteRole(state: AuthState, {role}: AuthRoleDeleteRequest): RpcError | undefined {
  if (isProtected(state) && role === ROOT_ROLE) return ERR_INVALID_AUTH_MGMT;
  if (state.records.roleOf(role) === undefined) return ERR_ROLE_NOT_FOUND;
  state.records.deleteRole(role);
  if (!state.behaviours.deletedRolesLeaveUsers) {
    finishChange(state, 'nobody');
    return undefined;
  }
  const touched: string[] = [];
  for (const user of state.records.allUsers()) {
    const rest = withoutRole(state, user, role);
    if (rest === undefined) continue;
    state.records.putUser(rest);
    touched.push(user.name);
  }
  finishChange(state, touched);
  return undefined;
}

/** RoleGrantPermission: an existing range gets the new type, a new one is inserted in the order of keys. */
export function grantPermission(state: AuthState, request: AuthRoleGrantPermissionRequest): RpcError | undefined {
  const {perm} = request;
  const {checksPermissionRange, findsOnlyFirstRange, refusesMissingPermission, sort} = state.behaviours;
  if (perm === undefined && refusesMissingPermission) return ERR_PERMISSION_NOT_GIVEN;
  if (checksPermissionRange && !isValidPermissionRange(perm?.key ?? '', perm?.rangeEnd ?? '')) {
    return ERR_INVALID_AUTH_MGMT;
  }
  const role = state.records.roleOf(request.name);
  if (role === undefined) return ERR_ROLE_NOT_FOUND;
  const granted = perm ?? panic(NIL_POINTER);
  const {key, rangeEnd} = granted;
  if (!checksPermissionRange && !isValidPermissionRange(key, rangeEnd)) state.env.act?.('15294', {key, rangeEnd});
  const permissions = [...role.keyPermission];
  const place = permissions.findIndex((one) => one.key === key && (findsOnlyFirstRange || one.rangeEnd === rangeEnd));
  if (permissions[place]?.rangeEnd === rangeEnd) permissions[place] = granted;
  else {
    if (permissions.some((one) => one.key === key && one.rangeEnd === rangeEnd))
      state.env.act?.('21845', {key, rangeEnd});
    permissions.push(granted);
    sortLikeGo(permissions, isKeyLess, sort);
  }
  state.records.putRole({name: role.name, keyPermission: permissions});
  finishChange(state, 'everybody');
  return undefined;
}

/** RoleRevokePermission: by key and end, whatever the type. */
export function revokePermission(state: AuthState, request: AuthRoleRevokePermissionRequest): RpcError | undefined {
  const role = state.records.roleOf(request.role);
  if (role === undefined) return ERR_ROLE_NOT_FOUND;
  const rest = role.keyPermission.filter(({key, rangeEnd}) => key !== request.key || rangeEnd !== request.rangeEnd);
  if (rest.length === role.keyPermission.length) return ERR_PERMISSION_NOT_GRANTED;
  state.records.putRole({name: role.name, keyPermission: rest});
  finishChange(state, 'everybody');
  return undefined;
}

const isKeyLess = (a: Permission, b: Permission): boolean => a.key < b.key;
