// server-core/auth/users.ts: changes of users by applied entries. etcd: auth/store.go User*. Each function returns an
// error, in which case nothing was changed, or undefined on success.
import type {ByteString} from '../../base/byte-string.ts';
import {NIL_POINTER, panic} from '../../base/env/program-panic.ts';
import type {
  AuthUserAddRequest,
  AuthUserChangePasswordRequest,
  AuthUserDeleteRequest,
  AuthUserGrantRoleRequest,
  AuthUserRevokeRoleRequest,
  StoredUser,
} from '../etcdserverpb/auth-messages.ts';
import {userAddOptions} from '../etcdserverpb/auth-messages.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {
  ERR_INVALID_AUTH_MGMT,
  ERR_NO_PASSWORD_USER,
  ERR_PASSWORD_TOO_LONG,
  ERR_ROLE_NOT_FOUND,
  ERR_ROLE_NOT_GRANTED,
  ERR_USER_ALREADY_EXIST,
  ERR_USER_EMPTY,
  ERR_USER_NOT_FOUND,
} from '../rpctypes/errors.ts';
import {fromBase64, hashPassword, isTooLong} from './passwords.ts';
import {includesSorted, searchNames} from './records.ts';
import type {AuthState} from './state.ts';
import {finishChange, ROOT_ROLE, ROOT_USER} from './state.ts';

type Hashed = {readonly kind: 'ok'; readonly hash: ByteString} | RpcError;

/** UserAdd. */
export function addUser(state: AuthState, request: AuthUserAddRequest): RpcError | undefined {
  const {name} = request;
  if (name === '' && state.behaviours.refusesEmptyUser) return ERR_USER_EMPTY;
  if (name === '') panic('cannot put key into bucket (key required)');
  const {hasNoPasswordUsers, hashesPasswordBeforeLog, forgetsUnsetPassword} = state.behaviours;
  const hasNone = hasNoPasswordUsers && (request.options?.noPassword ?? forgetsUnsetPassword);
  // Before 3.5 the hash is computed before any other check, so its error may come first.
  const early = !hashesPasswordBeforeLog && !hasNone ? hashHere(state, request.password) : NO_HASH;
  if (early.kind === 'error') return early;
  if (state.records.userOf(name) !== undefined) return ERR_USER_ALREADY_EXIST;
  const hashed = hashesPasswordBeforeLog && !hasNone ? selectPassword(state, request) : early;
  if (hashed.kind === 'error') return hashed;
  if (hasNone && request.options === undefined) state.env.act?.('11418', {user: name});
  reportIgnoredHash(state, request);
  state.records.putUser({
    name,
    password: hashed.hash,
    roles: [],
    options: hasNoPasswordUsers ? (request.options ?? userAddOptions.make()) : undefined,
  });
  finishChange(state, 'nobody');
  return undefined;
}

/** UserDelete. */
export function deleteUser(state: AuthState, {name}: AuthUserDeleteRequest): RpcError | undefined {
  if (isProtected(state) && name === ROOT_USER) return ERR_INVALID_AUTH_MGMT;
  if (state.records.userOf(name) === undefined) return ERR_USER_NOT_FOUND;
  state.records.deleteUser(name);
  finishUserChange(state, name);
  return undefined;
}

/** UserChangePassword. */
export function changePassword(state: AuthState, request: AuthUserChangePasswordRequest): RpcError | undefined {
  const {name} = request;
  const hashesHere = !state.behaviours.hashesPasswordBeforeLog;
  const early = hashesHere ? hashHere(state, request.password) : NO_HASH;
  if (early.kind === 'error') return early;
  const user = state.records.userOf(name);
  if (user === undefined) return ERR_USER_NOT_FOUND;
  if (state.behaviours.exitsAtOldUserPassword && user.options === undefined) {
    state.env.act?.('15512', {user: name});
    return panic(NIL_POINTER);
  }
  reportIgnoredHash(state, request);
  const keepsNone = hashesHere || user.options?.noPassword === true;
  const hashed = keepsNone ? early : selectPassword(state, request);
  if (hashed.kind === 'error') return hashed;
  state.records.putUser({name, password: hashed.hash, roles: user.roles, options: optionsOf(state, user)});
  finishUserChange(state, name);
  return undefined;
}

/** A member of 3.5 has sent only the hash of the password, in a field that older releases do not read. */
function reportIgnoredHash(state: AuthState, request: AuthUserChangePasswordRequest): void {
  if (state.behaviours.hashesPasswordBeforeLog || request.hashedPassword === '' || request.password !== '') return;
  state.env.act?.('11943', {user: request.name});
}

/** UserGrantRole. Role root needs no record. Granting again changes nothing, not even the revision. */
export function grantRole(state: AuthState, request: AuthUserGrantRoleRequest): RpcError | undefined {
  const user = state.records.userOf(request.user);
  if (user === undefined) return ERR_USER_NOT_FOUND;
  if (request.role !== ROOT_ROLE && state.records.roleOf(request.role) === undefined) return ERR_ROLE_NOT_FOUND;
  if (includesSorted(user.roles, request.role)) return undefined;
  const place = searchNames(user.roles, request.role);
  const roles = [...user.roles.slice(0, place), request.role, ...user.roles.slice(place)];
  state.records.putUser({...user, roles});
  finishChange(state, [request.user]);
  return undefined;
}

/** UserRevokeRole. */
export function revokeRole(state: AuthState, request: AuthUserRevokeRoleRequest): RpcError | undefined {
  if (isProtected(state) && request.name === ROOT_USER && request.role === ROOT_ROLE) return ERR_INVALID_AUTH_MGMT;
  const user = state.records.userOf(request.name);
  if (user === undefined) return ERR_USER_NOT_FOUND;
  const rest = withoutRole(state, user, request.role);
  if (rest === undefined) return ERR_ROLE_NOT_GRANTED;
  state.records.putUser(rest);
  finishChange(state, [request.name]);
  return undefined;
}

/** May root not be touched? */
export function isProtected({enabled, behaviours}: AuthState): boolean {
  return enabled && behaviours.protectsRoot;
}

/** A user was deleted or has another password: tokens and cached permissions become invalid, from 3.1 on. */
function finishUserChange(state: AuthState, name: ByteString): void {
  const {endsTokens} = state.behaviours;
  finishChange(state, endsTokens ? [name] : 'nobody');
  if (endsTokens) state.tokens.invalidateUser(name);
}

/** The user without that role; undefined when it does not have it. */
export function withoutRole(state: AuthState, user: StoredUser, role: ByteString): StoredUser | undefined {
  const roles = user.roles.filter((name) => name !== role);
  if (roles.length === user.roles.length) return undefined;
  return {name: user.name, password: user.password, roles, options: optionsOf(state, user)};
}

/** 3.3 has no options and does not write any back. */
function optionsOf(state: AuthState, user: StoredUser): StoredUser['options'] {
  return state.behaviours.hasNoPasswordUsers ? user.options : undefined;
}

const NO_HASH: Hashed = Object.freeze({kind: 'ok', hash: ''});

function hashHere(state: AuthState, password: ByteString): Hashed {
  if (state.behaviours.refusesLongPasswords && isTooLong(password)) return ERR_PASSWORD_TOO_LONG;
  return {kind: 'ok', hash: hashPassword(password, state.bcryptCost, state.env.random)};
}

/** The hash that came with the entry; one made here only for entries of releases before 3.5. etcd: selectPassword. */
function selectPassword(
  state: AuthState,
  request: {readonly password: ByteString; readonly hashedPassword: ByteString},
): Hashed {
  if (request.password !== '' && request.hashedPassword === '') {
    // The store words any failure to hash like this.
    const hashed = hashHere(state, request.password);
    return hashed.kind === 'error' ? ERR_NO_PASSWORD_USER : hashed;
  }
  const hash = fromBase64(request.hashedPassword);
  return hash === undefined ? ERR_NO_PASSWORD_USER : {kind: 'ok', hash};
}
