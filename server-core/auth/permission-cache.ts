// server-core/auth/permission-cache.ts: merged permissions by user, kept between checks. etcd: store.go rangePermCache.
// What is in the cache decides, not what is stored: a member whose cache is stale or empty applies other things than its peers
// (issues 13883, 14355, 14571). Permissions are checked as entries are applied, so that is a divergence of data.
import type {ByteString} from '../../base/byte-string.ts';
import type {StoredRole, StoredUser} from '../etcdserverpb/auth-messages.ts';
import type {Access, MergedPermissions} from './permissions.ts';
import {mergePermissions} from './permissions.ts';
import type {AuthRecords} from './records.ts';

/** `mergesPermissionsAtOnce`: with each change, for all users; else when a user is first checked. */
export interface CacheOptions {
  readonly mergesPermissionsAtOnce: boolean;
}

/** Whose permissions a change touches, for the lazy cache. */
export type Touched = 'nobody' | 'everybody' | readonly ByteString[];

export class PermissionCache {
  /** The known bug because of which the cache may differ from what is stored. */
  staleBy: string | undefined;
  private readonly isEager: boolean;
  private readonly records: AuthRecords;
  private readonly byUser = new Map<ByteString, MergedPermissions>();

  constructor(records: AuthRecords, {mergesPermissionsAtOnce}: CacheOptions) {
    this.isEager = mergesPermissionsAtOnce;
    this.records = records;
  }

  /** Undefined: the user is not known here, and may do nothing. */
  permissionsOf(username: ByteString): MergedPermissions | undefined {
    const kept = this.byUser.get(username);
    if (kept !== undefined || this.isEager) return kept;
    const user = this.records.userOf(username);
    if (user === undefined) return undefined;
    const merged = mergePermissions(this.rolesOf(user));
    this.byUser.set(username, merged);
    return merged;
  }

  /** For observers: unlike permissionsOf(), it adds nothing. */
  get held(): ReadonlyMap<ByteString, MergedPermissions> {
    return this.byUser;
  }

  /** From what is stored now, whatever the cache has, which stays as it is. */
  storedPermissionsOf(user: StoredUser): MergedPermissions {
    return mergePermissions(this.rolesOf(user));
  }

  /** Is the key the end of a range for which the user has this access? */
  endsRangeOf(user: StoredUser, access: Access, key: ByteString): boolean {
    return [...this.rolesOf(user)].some(({keyPermission}) =>
      keyPermission.some(({type, rangeEnd}) => rangeEnd === key && (type === access || type === 'readwrite')),
    );
  }

  /** A change was applied: the eager cache is computed again, the lazy one drops the affected users. */
  changed(touched: Touched): void {
    if (this.isEager) this.fill();
    else if (touched === 'everybody') this.byUser.clear();
    else if (touched !== 'nobody') for (const name of touched) this.byUser.delete(name);
  }

  /** Every user's permissions from what is stored. etcd: refreshRangePermCache. */
  fill(): void {
    if (!this.isEager) return;
    this.staleBy = undefined;
    this.byUser.clear();
    for (const user of this.records.allUsers()) this.byUser.set(user.name, mergePermissions(this.rolesOf(user)));
  }

  /** Roles that were deleted without the user's knowledge count for nothing. */
  private *rolesOf(user: StoredUser): Iterable<StoredRole> {
    for (const name of user.roles) {
      const role = this.records.roleOf(name);
      if (role !== undefined) yield role;
    }
  }
}
