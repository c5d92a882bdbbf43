// server-core/auth/behaviours.ts: what depends on the release: the switches of the ledger, and what follows from them.
// The main code reads like 3.6/3.7; it checks these fields for all older behaviour.
import {remembered} from '../../base/remembered.ts';
import {mvccBehaviours} from '../mvcc/behaviours.ts';
import type {GoSort} from '../mvcc/go-sort.ts';
import {AUTH_CHANGES} from '../release/ledger/auth.ts';
import type {Switches} from '../release/ledger/change.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {TOKEN_CHANGES} from '../release/ledger/tokens.ts';
import {errorsOf} from '../rpctypes/by-release.ts';
import type {RpcError} from '../rpctypes/error.ts';

/** Calls whose permission is checked before they reach raft or the store. */
export type GuardedCall =
  | 'compact'
  | 'member-list'
  | 'member-change'
  | 'alarm-get'
  | 'alarm-change'
  | 'status'
  | 'move-leader'
  | 'defragment'
  | 'hash'
  | 'hash-kv'
  | 'snapshot'
  | 'downgrade';

/** open: all callers. named: a valid token is needed. admin: role root. admin-plain: the same, errors unmapped (2 Unknown). */
export type Guard = 'open' | 'named' | 'admin' | 'admin-plain';

export interface AuthBehaviours extends Switches<typeof AUTH_CHANGES>, Switches<typeof TOKEN_CHANGES> {
  /** For a request that was authorized at an old auth revision. */
  readonly oldRevisionError: RpcError;
  /** Orders permissions of one key, as the release orders equal elements of a range. */
  readonly sort: GoSort;
  readonly guards: Readonly<Record<GuardedCall, Guard>>;
  /** Checks still find a deleted user until the next commit (issue 17158). */
  readonly findsDeletedUsers: boolean;
}

function guardsOf(auth: Switches<typeof AUTH_CHANGES>): Readonly<Record<GuardedCall, Guard>> {
  const others = auth.guardsOtherCalls ? 'admin' : 'open';
  const lists = auth.guardsOtherCalls && !auth.hidesListsFromUsers ? 'named' : others;
  const maintenance = auth.mapsMaintenanceErrors ? 'admin' : 'admin-plain';
  const early = auth.guardsMaintenance ? maintenance : 'open';
  const leadership = auth.guardsLeadership ? 'admin' : 'open';
  return Object.freeze({
    compact: others,
    'member-list': lists,
    'member-change': auth.guardsMemberChanges ? 'admin' : 'open',
    'alarm-get': lists,
    'alarm-change': others,
    status: auth.usersSeeStatus ? 'named' : auth.hidesStatusFromUsers ? early : leadership,
    'move-leader': leadership,
    defragment: early,
    hash: early,
    'hash-kv': maintenance,
    snapshot: early,
    downgrade: auth.guardsDowngrade ? 'admin' : 'open',
  });
}

/** The behaviours of a release such as `3.3.25`, frozen. */
export const authBehavioursOf = remembered((release): AuthBehaviours => {
  const auth = switchesOf(AUTH_CHANGES, release);
  return Object.freeze({
    ...auth,
    ...switchesOf(TOKEN_CHANGES, release),
    oldRevisionError: errorsOf(release).authOldRevision,
    sort: mvccBehaviours(release).sort,
    guards: guardsOf(auth),
    findsDeletedUsers: auth.readsUsersFromBuffer && !mvccBehaviours(release).commitsDeletionsAtUnlock,
  });
});
