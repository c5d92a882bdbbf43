// server-core/auth/apply-checks.ts: checks whether the proposer of an entry had permission for it. etcd:
// apply/apply_auth.go (authApplierV3), txn.CheckTxnAuth. Every member decides separately when it applies the entry, by
// the name and revision in the header. So a member with other permissions than its peers applies other entries (issues
// 13883, 14571).

import type {ByteString} from '../../base/byte-string.ts';
import type {LeaseId} from '../../base/ids.ts';
import type {RaftRequestBody, RequestHeader} from '../etcdserverpb/raft-request.ts';
import type {DeleteRangeRequest, PutRequest, RequestOp, TxnRequest} from '../etcdserverpb/types.ts';
import type {RpcError} from '../rpctypes/error.ts';
import type {Access} from './permissions.ts';
import type {AuthInfo, LeaseKeys} from './ports.ts';
import type {AuthStore} from './store.ts';
import {NOBODY} from './store.ts';

/** Requests that only role root may make. etcd: needAdminPermission. */
const ADMIN_ONLY: ReadonlySet<RaftRequestBody['kind']> = new Set<RaftRequestBody['kind']>([
  'auth-enable',
  'auth-disable',
  'auth-user-add',
  'auth-user-delete',
  'auth-user-change-password',
  'auth-user-grant-role',
  'auth-user-revoke-role',
  'auth-role-add',
  'auth-role-grant-permission',
  'auth-role-revoke-permission',
  'auth-role-delete',
  'auth-user-list',
  'auth-role-list',
]);

/**
 * Why an entry must not be applied; undefined if it may. An entry without a header (from before 3.0.13) has no user.
 * With auth disabled this costs one check.
 */
export function checkApply(
  store: AuthStore,
  header: RequestHeader | undefined,
  body: RaftRequestBody,
  leases: LeaseKeys,
): RpcError | undefined {
  if (!store.enabled) return undefined;
  const info = header === undefined ? NOBODY : {username: header.username, revision: header.authRevision};
  switch (body.kind) {
    case 'put':
      return checkPut(store, info, body.request, leases);
    case 'range':
      return store.isRangePermitted(info, body.request.key, body.request.rangeEnd);
    case 'delete-range':
      return checkDeleteRange(store, info, body.request);
    case 'txn':
      return checkTxn(store, info, body.request, leases);
    case 'lease-revoke':
      return checkLeasePuts(store, info, body.request.id, leases);
    case 'auth-user-get':
      return checkGetUser(store, info, body.request.name);
    case 'auth-role-get':
      return checkGetRole(store, info, body.request.role);
    case 'auth-status':
      return store.behaviours.usersSeeAuthStatus ? undefined : store.isAdminPermitted(info);
    default:
      return ADMIN_ONLY.has(body.kind) ? store.isAdminPermitted(info) : undefined;
  }
}

/**
 * May the whole transaction be executed, whichever branch is chosen? Also used for read-only transactions when the call
 * arrives. The fix of CVE-2026-33343 added the check of nested transactions, and that of CVE-2026-44283 all checks of
 * puts except for the key.
 */
export function checkTxn(
  store: AuthStore,
  info: AuthInfo,
  {compare, success, failure}: TxnRequest,
  leases: LeaseKeys,
): RpcError | undefined {
  for (const {key, rangeEnd} of compare) {
    const refused = store.isRangePermitted(info, key, rangeEnd);
    if (refused !== undefined) return refused;
  }
  return checkOps(store, info, success, leases) ?? checkOps(store, info, failure, leases);
}

function checkOps(
  store: AuthStore,
  info: AuthInfo,
  ops: readonly RequestOp[],
  leases: LeaseKeys,
): RpcError | undefined {
  for (const op of ops) {
    const refused = checkOp(store, info, op, leases);
    if (refused !== undefined) return refused;
  }
  return undefined;
}

function checkOp(store: AuthStore, info: AuthInfo, op: RequestOp, leases: LeaseKeys): RpcError | undefined {
  const {checksNestedTxn, checksTxnPutFully} = store.behaviours;
  switch (op.kind) {
    case 'range':
      return store.isRangePermitted(info, op.request.key, op.request.rangeEnd);
    case 'put':
      if (!checksTxnPutFully) reportUncheckedPut(store, info, op.request, leases);
      if (!checksTxnPutFully) return store.isPutPermitted(info, op.request.key);
      return checkPut(store, info, op.request, leases);
    case 'delete-range': {
      // The reverse of the order outside a transaction; both errors are the same, so this is invisible.
      const {key, rangeEnd, prevKv} = op.request;
      const unreadable = prevKv ? store.isRangePermitted(info, key, rangeEnd) : undefined;
      if (store.behaviours.skipsTxnDeletions) return unreadable ?? reportUncheckedDeletion(store, info, op.request);
      return unreadable ?? store.isDeleteRangePermitted(info, key, rangeEnd);
    }
    case 'txn':
      if (!checksNestedTxn) reportUncheckedTxn(store, info, op.request);
      return checksNestedTxn ? checkTxn(store, info, op.request, leases) : undefined;
    case 'none':
      return undefined;
  }
}

function reportUncheckedDeletion(store: AuthStore, {username: user}: AuthInfo, request: DeleteRangeRequest): undefined {
  const {key, rangeEnd} = request;
  if (!store.wouldPermit(user, 'write', key, rangeEnd)) store.act('txn-deletion-in-3.0', {user, key, rangeEnd});
}

/** The checks of checkPut() that a put in a transaction lacks. */
function reportUncheckedPut(store: AuthStore, {username: user}: AuthInfo, put: PutRequest, leases: LeaseKeys): void {
  const {key, lease, prevKv} = put;
  const isDenied = (one: ByteString) => !store.wouldPermit(user, 'write', one);
  if (prevKv && !store.wouldPermit(user, 'read', key) && !isDenied(key)) store.act('CVE-2026-44283', {user, key});
  const others = store.behaviours.checksLeasePuts ? leases.keysOf(lease) : undefined;
  if (others !== undefined && [...others].some(isDenied) && !isDenied(key)) {
    store.act('CVE-2026-44283', {user, key, lease, how: 'lease'});
  }
}

/** Reports each part of a nested transaction that the user has no permission for. */
function reportUncheckedTxn(store: AuthStore, info: AuthInfo, {compare, success, failure}: TxnRequest): void {
  const user = info.username;
  const need = (access: Access, {key, rangeEnd}: {readonly key: ByteString; readonly rangeEnd?: ByteString}) => {
    if (!store.wouldPermit(user, access, key, rangeEnd))
      store.act('CVE-2026-33343', {user, key, rangeEnd, how: access});
  };
  for (const one of compare) need('read', one);
  for (const op of [...success, ...failure]) {
    if (op.kind === 'txn') reportUncheckedTxn(store, info, op.request);
    else if (op.kind === 'range') need('read', op.request);
    else if (op.kind !== 'none') {
      need('write', op.request);
      if (op.request.prevKv) need('read', op.request);
    }
  }
}

/**
 * Needed: write the key, write all keys of its lease (a user who must not revoke a lease must not attach keys to it),
 * read the previous value.
 */
function checkPut(store: AuthStore, info: AuthInfo, request: PutRequest, leases: LeaseKeys): RpcError | undefined {
  const refused = store.isPutPermitted(info, request.key) ?? checkLeasePuts(store, info, request.lease, leases);
  if (refused !== undefined || !request.prevKv) return refused;
  return store.isRangePermitted(info, request.key, '');
}

function checkDeleteRange(store: AuthStore, info: AuthInfo, request: DeleteRangeRequest): RpcError | undefined {
  const {key, rangeEnd, prevKv} = request;
  const refused = store.isDeleteRangePermitted(info, key, rangeEnd);
  return refused === undefined && prevKv ? store.isRangePermitted(info, key, rangeEnd) : refused;
}

function checkLeasePuts(store: AuthStore, info: AuthInfo, lease: LeaseId, leases: LeaseKeys): RpcError | undefined {
  if (!store.behaviours.checksLeasePuts) return undefined;
  const keys = leases.keysOf(lease);
  if (keys === undefined) return undefined;
  if (store.behaviours.adminPassesLeasePuts && store.isAdminPermitted(info) === undefined) return undefined;
  for (const key of keys) {
    const refused = store.isPutPermitted(info, key);
    if (refused !== undefined) return refused;
  }
  return undefined;
}

/** Users may look at themselves. */
function checkGetUser(store: AuthStore, info: AuthInfo, name: ByteString): RpcError | undefined {
  const refused = store.isAdminPermitted(info);
  const isOwn = store.behaviours.usersSeeThemselves && name === info.username;
  return refused !== undefined && isOwn ? undefined : refused;
}

/** Users may look at the roles they have. */
function checkGetRole(store: AuthStore, info: AuthInfo, role: ByteString): RpcError | undefined {
  const refused = store.isAdminPermitted(info);
  const {usersSeeThemselves} = store.behaviours;
  return refused !== undefined && usersSeeThemselves && store.hasRole(info.username, role) ? undefined : refused;
}
