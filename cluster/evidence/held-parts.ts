// cluster/evidence/held-parts.ts: what a member holds in addition to its log and its keys: leases, users, tokens, alarms and versions. For the
// explanation of a failure; reading it changes nothing in the member.

import {SimpleTokens} from '../../server-core/auth/simple-token.ts';
import type {EtcdServer} from '../../server-core/server/server.ts';

export interface HeldLease {
  readonly id: string;
  /** Seconds, as granted. */
  readonly ttl: number;
  readonly keys: readonly string[];
  /** Only on a member that lets leases expire: one that leads, or still assumes so. */
  readonly expiresUs: number | undefined;
}

/** What a member held from that time on. Times are microseconds of virtual time. */
export interface HeldParts {
  readonly atUs: number;
  readonly member: string;
  /** Undefined: more than a reader can use. */
  readonly leases: readonly HeldLease[] | undefined;
  readonly isAuthEnabled: boolean;
  readonly authRevision: number;
  readonly users: readonly {readonly name: string; readonly roles: readonly string[]}[];
  readonly roles: readonly {readonly name: string; readonly permissions: readonly HeldPermission[]}[];
  /** Undefined: its tokens are of a kind that members do not store. */
  readonly tokens: readonly {readonly user: string; readonly expiresUs: number}[] | undefined;
  readonly alarms: readonly {readonly alarm: string; readonly memberId: string}[];
  /** -1 before the first compaction. */
  readonly compactRevision: number;
  readonly clusterVersion: string | undefined;
  /** Undefined: there is no downgrade job. */
  readonly downgradeTo: string | undefined;
}

interface HeldPermission {
  readonly type: string;
  readonly key: string;
  readonly rangeEnd: string;
}

const LEASES_MAX = 100;
const KEYS_OF_LEASE_MAX = 100;
/** Ends are rounded to this, so that a clock with a drift does not move them at each look. */
const PRECISION_US = 10_000;

/** Reads the parts of one process. */
export class PartsReader {
  private last = '';
  private version = '';
  private authChangeCount = -1;
  private auth: Pick<HeldParts, 'users' | 'roles'> = {users: [], roles: []};

  /** `aheadUs`: what the monotonic clock of its machine shows more than virtual time. Undefined: nothing has changed. */
  read(server: EtcdServer, aheadUs: number): Omit<HeldParts, 'atUs' | 'member'> | undefined {
    const {lessor, auth} = server.parts;
    const {records, tokens, enabled, revision} = auth.state;
    const {cluster, applier} = server;
    // It is called at each step of raft. Only the timers of leases and tokens change without one of these numbers.
    const counts = [lessor.digest, records, applier.alarms, cluster].map(({changeCount}) => changeCount);
    const version = [...counts, applier.store.compactRevision, enabled, cluster.version].join();
    if (version === this.version && lessor.leaseCount === 0 && !enabled) return undefined;
    this.version = version;
    const virtual = (monotonicUs: number) => Math.round((monotonicUs - aheadUs) / PRECISION_US) * PRECISION_US;
    const hasOtherUsers = records.changeCount !== this.authChangeCount;
    this.authChangeCount = records.changeCount;
    if (hasOtherUsers) {
      this.auth = {
        users: records.allUsers().map(({name, roles}) => ({name, roles: [...roles]})),
        roles: records.allRoles().map(({name, keyPermission}) => ({
          name,
          permissions: keyPermission.map(({type, key, rangeEnd}) => ({type: String(type), key, rangeEnd})),
        })),
      };
    }
    const parts = {
      leases:
        lessor.leaseCount > LEASES_MAX
          ? undefined
          : lessor.list().map((lease) => ({
              id: lease.id,
              ttl: lease.ttl,
              keys: lease.keyCount > KEYS_OF_LEASE_MAX ? [] : lease.keys(),
              expiresUs: lease.isDemoted ? undefined : virtual(lease.expiryUs),
            })),
      isAuthEnabled: enabled,
      authRevision: revision,
      tokens:
        tokens instanceof SimpleTokens
          ? tokens.held().map(({username, endUs}) => ({user: username, expiresUs: virtual(endUs)}))
          : undefined,
      alarms: applier.alarms.list('none').map(({alarm, memberId}) => ({alarm: String(alarm), memberId})),
      compactRevision: applier.store.compactRevision,
      clusterVersion: cluster.version ?? undefined,
      downgradeTo: cluster.downgrade.enabled ? cluster.downgrade.targetVersion : undefined,
    };
    const text = JSON.stringify(parts);
    if (text === this.last && !hasOtherUsers) return undefined;
    this.last = text;
    return {...parts, ...this.auth};
  }
}
