// server-core/auth/call-checks.ts: permission checks when a call arrives, for calls that do not go through raft or must
// not even get there. etcd: v3_server.go (doSerialize, checkLease*, requireAuthInfo), v3rpc (AuthAdmin,
// authMaintenanceServer, isWatchPermitted), server.go checkMembershipOperationPermission. A check before a wait is
// invalid after it: staleRead() and the revisions below are checked again then.
import type {ByteString} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {RangeRequest, TxnRequest} from '../etcdserverpb/types.ts';
import {type RpcError, statusText} from '../rpctypes/error.ts';
import {asOwn, ERR_INVALID_AUTH_TOKEN, ERR_PERMISSION_DENIED, ERR_USER_EMPTY} from '../rpctypes/errors.ts';
import {checkTxn} from './apply-checks.ts';
import type {Guard, GuardedCall} from './behaviours.ts';
import {OPEN_END} from './permissions.ts';
import type {AuthInfo, LeaseKeys, TokenHost} from './ports.ts';
import {ROOT_ROLE} from './state.ts';
import type {AuthStore} from './store.ts';
import {NOBODY} from './store.ts';

/**
 * The user of the call's token, after waiting for the entry that created it. Undefined: none; usually also while auth
 * is disabled.
 */
export function* callerOf(
  store: AuthStore,
  host: TokenHost,
  token: string | undefined,
): Fiber<AuthInfo | RpcError | undefined> {
  const index = store.awaitedIndex(token);
  if (index !== undefined) yield* host.untilApplied(index);
  return store.authInfoFromToken(token);
}

/** Distinguishes an error from a caller. */
export function isAuthError(outcome: AuthInfo | RpcError | undefined): outcome is RpcError {
  return outcome !== undefined && 'kind' in outcome;
}

/** Why this release does not let the caller make such a call; undefined when it does, always while auth is off. */
export function* guardCall(
  store: AuthStore,
  host: TokenHost,
  call: GuardedCall,
  token: string | undefined,
): Fiber<RpcError | undefined> {
  const guard = store.behaviours.guards[call];
  if (guard === 'open' && store.enabled) reportUnguarded(store, call, token);
  if (guard === 'open' || (!store.enabled && (token === undefined || guard === 'named'))) return undefined;
  const caller = yield* callerOf(store, host, token);
  const refused = isAuthError(caller) ? caller : guard === 'named' ? named(caller) : store.isAdminPermitted(caller);
  if (refused !== undefined && caller !== undefined && !isAuthError(caller)) reportHidden(store, call, caller);
  return refused !== undefined && guard === 'admin-plain' ? asOwn(refused) : refused;
}

/** What the fix of CVE-2026-33413 demands of the caller, in the form that it has today. */
const LATER_GUARDS: Partial<Record<GuardedCall, Guard>> = {
  compact: 'admin',
  'alarm-change': 'admin',
  'move-leader': 'admin',
  downgrade: 'admin',
  'member-list': 'named',
  'alarm-get': 'named',
};

function reportUnguarded(store: AuthStore, call: GuardedCall, token: string | undefined): void {
  const guard = LATER_GUARDS[call];
  if (guard === undefined || store.behaviours.guardsOtherCalls) return;
  const user = store.ownerOf(token);
  if (guard === 'named' ? user === '' : !store.hasRole(user, ROOT_ROLE)) store.act('CVE-2026-33413', {user, how: call});
}

/** A user was denied what other releases show to every user. */
function reportHidden(store: AuthStore, call: GuardedCall, {username: user}: AuthInfo): void {
  const {usersSeeStatus, hidesListsFromUsers} = store.behaviours;
  if (call === 'status' && !usersSeeStatus) store.act('21815', {user});
  if ((call === 'member-list' || call === 'alarm-get') && hidesListsFromUsers) store.act('21516', {user, how: call});
}

function named(caller: AuthInfo | undefined): RpcError | undefined {
  return caller === undefined ? ERR_USER_EMPTY : undefined;
}

/** A read that needs no raft, or a transaction of such. The second half of doSerialize is staleRead(). */
export type ReadBody =
  {readonly kind: 'range'; readonly request: RangeRequest} | {readonly kind: 'txn'; readonly request: TxnRequest};

/** May the caller read this? Undefined when it may. */
export function checkRead(
  store: AuthStore,
  caller: AuthInfo | undefined,
  body: ReadBody,
  leases: LeaseKeys,
): RpcError | undefined {
  if (!store.enabled) return undefined;
  const info = caller ?? NOBODY;
  if (body.kind === 'txn') return checkTxn(store, info, body.request, leases);
  return store.isRangePermitted(info, body.request.key, body.request.rangeEnd);
}

/** After the read: permissions have changed since the caller was looked up, so the answer is held back. */
export function staleRead(store: AuthStore, caller: AuthInfo | undefined): RpcError | undefined {
  if (caller === undefined || caller.revision === 0) return undefined;
  return caller.revision === store.revision ? undefined : store.behaviours.oldRevisionError;
}

/**
 * The cancel_reason of a watch without permission; undefined if it is permitted. `caller` is the result of callerOf(),
 * which may be an error. Key and end are as the client sent them; an empty key was converted to `\0` before.
 */
export function watchRefusal(
  store: AuthStore,
  caller: AuthInfo | RpcError | undefined,
  key: ByteString,
  rangeEnd: ByteString,
): string | undefined {
  const {checksWatchAsSent, watchDenialHasReason} = store.behaviours;
  // GHSA-xg4h: an open end has become an empty one by now, which the check takes for a watch on one key.
  const checkedEnd = rangeEnd === OPEN_END && !checksWatchAsSent ? '' : rangeEnd;
  const refused = isAuthError(caller) ? caller : store.isRangePermitted(caller ?? NOBODY, key, checkedEnd);
  const user = isAuthError(caller) ? undefined : caller?.username;
  if (refused === undefined && checkedEnd !== rangeEnd && store.enabled) {
    if (!store.wouldPermit(user ?? '', 'read', key, rangeEnd)) store.act('GHSA-xg4h', {user, key, rangeEnd});
  }
  if (refused === undefined) return undefined;
  const how = tokenProblem(store, refused);
  if (!watchDenialHasReason && how !== undefined) store.act('12385', {user, key, rangeEnd, how});
  return statusText(watchDenialHasReason && how !== undefined ? refused : ERR_PERMISSION_DENIED);
}

/** The reasons after which a client logs in again. */
function tokenProblem(store: AuthStore, refused: RpcError): 'invalid' | 'missing' | 'outdated' | undefined {
  if (refused === ERR_INVALID_AUTH_TOKEN) return 'invalid';
  if (refused === ERR_USER_EMPTY) return 'missing';
  return refused === store.behaviours.oldRevisionError ? 'outdated' : undefined;
}
