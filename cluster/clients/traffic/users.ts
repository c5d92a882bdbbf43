// cluster/clients/traffic/users.ts: the users of a run whose cluster has authentication: those of the workload `users` enable it. All clients log in then:
// some as root, some as a user that can read and write all keys, and those of the workload as users with few permissions.
import type {User} from '../../../server-core/client/credentials.ts';
import {AUTH_CHANGES} from '../../../server-core/release/ledger/auth.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {KV_CHANGES} from '../../../server-core/release/ledger/kv.ts';
import type {TrafficPlan} from './traffic-schema.ts';

export const ROOT: User = {name: 'root', password: 'root password'};
/** Can read and write all keys, and nothing else. */
export const APP: User = {name: 'app', password: 'app password'};
export const APP_ROLE = 'all-keys';

/** Users with few permissions. Each has one of two passwords: only the server has the current one. */
export const USER_NAMES = ['alice', 'bob', 'carol'] as const;
export const passwordOf = (name: string, isSecond: boolean): string => `${name} ${isSecond ? 'second' : 'first'}`;

export const hasUsers = ({workloads}: Pick<TrafficPlan, 'workloads'>): boolean => (workloads.users ?? 0) > 0;

/** The user of a client that reads and writes, or only watches; undefined: the cluster has no authentication. */
export const userOfClient = (traffic: TrafficPlan, index: number): User | undefined =>
  hasUsers(traffic) ? (index % 2 === 0 ? APP : ROOT) : undefined;

/**
 * What all releases of a run check. Known bugs of etcd let some requests pass; a run that sent them would find nothing else. The cases in
 * scenarios/cases/ show these bugs.
 */
export interface CheckedRequests {
  /** CVE-2026-33343. */
  readonly nestedTxns: boolean;
  /** Previous values and leases of puts in transactions: CVE-2026-44283. */
  readonly putsInTxns: boolean;
  /** Reads in transactions that write: #18667. */
  readonly readsWithWrites: boolean;
  /** GHSA-xg4h. */
  readonly openWatches: boolean;
  /** Compactions, alarms and keys of leases: CVE-2026-33413, CVE-2023-32082. */
  readonly otherCalls: boolean;
  /** Up to 3.4.19 a member that received a snapshot keeps the permissions that it had merged before: #13883. */
  readonly changedPermissions: boolean;
}

export function checkedBy(releases: readonly string[]): CheckedRequests {
  const all = releases.map((release) => switchesOf(AUTH_CHANGES, release));
  return {
    nestedTxns: all.every(({checksNestedTxn}) => checksNestedTxn),
    putsInTxns: all.every(({checksTxnPutFully}) => checksTxnPutFully),
    readsWithWrites: releases.every((release) => !switchesOf(KV_CHANGES, release).stripsRangesOfForeignTxns),
    openWatches: all.every(({checksWatchAsSent}) => checksWatchAsSent),
    otherCalls: all.every(({guardsOtherCalls}) => guardsOtherCalls),
    changedPermissions: all.every(({mergesPermissionsAtOnce}) => mergesPermissionsAtOnce),
  };
}

/**
 * Can the members of these releases have users together? Up to 3.3.20 and 3.4.7, a crash after a change of users gives a member another auth
 * revision (#11651). Members of 3.4 and 3.5 in one cluster store different passwords (#11943), and reject each other's tokens.
 */
export function canHaveUsers(releases: readonly string[]): boolean {
  const all = releases.map((release) => switchesOf(AUTH_CHANGES, release));
  const [first] = all;
  return all.every(
    ({replaysUserChanges, hashesPasswordBeforeLog}) =>
      !replaysUserChanges && hashesPasswordBeforeLog === first?.hashesPasswordBeforeLog,
  );
}
