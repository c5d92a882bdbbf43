// library/api/rpcs.ts: the other unary RPCs of the v3 API as methods, with etcd's names and fields. A test compares them with the table of RPCs.
import type {GetOptions, KeyRange, KeyValue, RangeResponse, ResponseHeader} from './kv.ts';

/** A response without other fields. */
export interface HeaderResponse {
  readonly header: ResponseHeader;
}

/** A member as the member list contains it. */
export interface ListedMember {
  /** 16 hex digits. */
  readonly id: string;
  /** Empty until the member has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** Empty until the member has started. */
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

export interface MembersResponse extends HeaderResponse {
  readonly members: readonly ListedMember[];
}

export interface MemberAddResponse extends MembersResponse {
  /** The new member. */
  readonly member: ListedMember;
}

export interface LeaseGrantResponse extends HeaderResponse {
  readonly id: string;
  /** Seconds. The server may grant more than was requested. */
  readonly ttl: number;
  readonly error: string;
}

export interface LeaseTimeToLiveResponse extends HeaderResponse {
  readonly id: string;
  /** Remaining seconds; -1 if the lease does not exist. */
  readonly ttl: number;
  readonly grantedTtl: number;
  /** The attached keys, if they were requested. */
  readonly keys: readonly string[];
}

export type AlarmType = 'none' | 'nospace' | 'corrupt';

export interface AlarmResponse extends HeaderResponse {
  readonly alarms: readonly {readonly memberId: string; readonly alarm: AlarmType}[];
}

/** The state of the member that answers. */
export interface StatusResponse extends HeaderResponse {
  /** The release of the binary. */
  readonly version: string;
  /** Allocated bytes of the database. */
  readonly dbSize: number;
  /** Used bytes of the database; from 3.4. */
  readonly dbSizeInUse: number;
  /** Id of the leader; all 0 if the member sees none. */
  readonly leader: string;
  readonly raftIndex: number;
  readonly raftTerm: number;
  readonly raftAppliedIndex: number;
  /** Alarms and a missing leader. */
  readonly errors: readonly string[];
  readonly isLearner: boolean;
  /** From 3.6. */
  readonly storageVersion: string;
  /** From 3.6. */
  readonly dbSizeQuota: number;
  /** From 3.6. */
  readonly downgradeInfo: {readonly enabled: boolean; readonly targetVersion: string} | undefined;
}

export interface HashKVResponse extends HeaderResponse {
  readonly hash: number;
  readonly compactRevision: number;
  /** From 3.6. */
  readonly hashRevision: number;
}

/** A permission on one key, or on the keys from `key` up to `rangeEnd`. */
export interface Permission {
  readonly type: 'read' | 'write' | 'readwrite';
  readonly key: string;
  readonly rangeEnd: string;
}

/** The key with which a client leads an election. */
export interface LeaderKey {
  readonly name: string;
  readonly key: string;
  readonly revision: number;
  readonly lease: string;
}

/** Fields of a request. Omitted fields have their zero value, also in a message inside it; `null` omits such a message. Ids are 16 hex digits. */
type Fields<T> = {
  readonly [Name in keyof T]?: T[Name] extends readonly unknown[] | string | number | boolean
    ? T[Name]
    : Fields<T[Name]> | null;
};

/** The unary RPCs by their names in etcd, first letter in lower case. */
export interface Rpcs {
  /** Range, with the fields of etcd. `get()` is simpler. */
  range(
    fields?: Omit<GetOptions, keyof KeyRange> &
      Fields<{
        key: string;
        /** '' for one key, '\0' for all keys from `key` on, otherwise the first key after the range. */
        rangeEnd: string;
      }>,
  ): Promise<RangeResponse>;
  /** DeleteRange, with the fields of etcd. `delete()` is simpler. */
  deleteRange(
    fields?: Fields<{key: string; rangeEnd: string; prevKv: boolean}>,
  ): Promise<HeaderResponse & {readonly deleted: number; readonly prevKvs: readonly KeyValue[]}>;
  /** Removes all revisions before this one that are not current. `physical`: return after they were removed from the database. */
  compact(fields?: Fields<{revision: number; physical: boolean}>): Promise<HeaderResponse>;

  /** Grants a lease of `ttl` seconds. `lease()` returns one that can be renewed and revoked. */
  leaseGrant(fields?: Fields<{ttl: number; id: string}>): Promise<LeaseGrantResponse>;
  /** Ends a lease and deletes its keys. */
  leaseRevoke(fields?: Fields<{id: string}>): Promise<HeaderResponse>;
  /** The remaining time of a lease. */
  leaseTimeToLive(fields?: Fields<{id: string; keys: boolean}>): Promise<LeaseTimeToLiveResponse>;
  /** All leases; from 3.3. */
  leaseLeases(): Promise<HeaderResponse & {readonly leases: readonly {readonly id: string}[]}>;

  /** Adds a member to the list. `cluster.addMember()` also starts it. */
  memberAdd(fields?: Fields<{peerUrls: readonly string[]; isLearner: boolean}>): Promise<MemberAddResponse>;
  /** Removes a member from the list. `member.remove()` also waits for its end. */
  memberRemove(fields?: Fields<{id: string}>): Promise<MembersResponse>;
  /** Changes the peer URLs of a member. */
  memberUpdate(fields?: Fields<{id: string; peerUrls: readonly string[]}>): Promise<MembersResponse>;
  /** `linearizable`: from 3.5; older releases ignore it. */
  memberList(fields?: Fields<{linearizable: boolean}>): Promise<MembersResponse>;
  /** Makes a learner a voting member; from 3.4. */
  memberPromote(fields?: Fields<{id: string}>): Promise<MembersResponse>;

  /** Lists, raises or disarms alarms. */
  alarm(
    fields?: Fields<{action: 'get' | 'activate' | 'deactivate'; memberId: string; alarm: AlarmType}>,
  ): Promise<AlarmResponse>;
  /** The state of the member that answers: release, database, leader, raft term and index. */
  status(): Promise<StatusResponse>;
  /** Releases the free space of the member's database. */
  defragment(): Promise<HeaderResponse>;
  /** Hash of the whole database; for tests of etcd itself. */
  hash(): Promise<HeaderResponse & {readonly hash: number}>;
  /** Hash of all keys up to a revision; from 3.3. */
  hashKV(fields?: Fields<{revision: number}>): Promise<HashKVResponse>;
  /** Transfers the leadership. Call it at the leader; from 3.3. */
  moveLeader(fields?: Fields<{targetId: string}>): Promise<HeaderResponse>;
  /** From 3.5. */
  downgrade(
    fields?: Fields<{action: 'validate' | 'enable' | 'cancel'; version: string}>,
  ): Promise<HeaderResponse & {readonly version: string}>;

  /** Turns authentication on. It needs a user root with the role root. */
  authEnable(): Promise<HeaderResponse>;
  /** Turns authentication off. */
  authDisable(): Promise<HeaderResponse>;
  /** From 3.5. */
  authStatus(): Promise<HeaderResponse & {readonly enabled: boolean; readonly authRevision: number}>;
  /** Returns a token for `cluster.client({token})`. */
  authenticate(fields?: Fields<{name: string; password: string}>): Promise<HeaderResponse & {readonly token: string}>;
  /** Creates a user. `options` are always sent, as clientv3 does from 3.4 on; `options: null` is the request of an older client. */
  userAdd(
    fields?: Fields<{
      name: string;
      password: string;
      options: {readonly noPassword: boolean};
      hashedPassword: string;
    }>,
  ): Promise<HeaderResponse>;
  /** The roles of a user. */
  userGet(fields?: Fields<{name: string}>): Promise<HeaderResponse & {readonly roles: readonly string[]}>;
  /** The names of all users. */
  userList(): Promise<HeaderResponse & {readonly users: readonly string[]}>;
  /** Deletes a user. */
  userDelete(fields?: Fields<{name: string}>): Promise<HeaderResponse>;
  /** Changes the password of a user. */
  userChangePassword(
    fields?: Fields<{name: string; password: string; hashedPassword: string}>,
  ): Promise<HeaderResponse>;
  /** Gives a role to a user. */
  userGrantRole(fields?: Fields<{user: string; role: string}>): Promise<HeaderResponse>;
  /** Takes a role from a user. */
  userRevokeRole(fields?: Fields<{name: string; role: string}>): Promise<HeaderResponse>;
  /** Creates a role without permissions. */
  roleAdd(fields?: Fields<{name: string}>): Promise<HeaderResponse>;
  /** The permissions of a role. */
  roleGet(fields?: Fields<{role: string}>): Promise<HeaderResponse & {readonly perm: readonly Permission[]}>;
  /** The names of all roles. */
  roleList(): Promise<HeaderResponse & {readonly roles: readonly string[]}>;
  /** Deletes a role, also from its users. */
  roleDelete(fields?: Fields<{role: string}>): Promise<HeaderResponse>;
  /** Adds a permission for a key or a range to a role: `{name: 'ops', perm: {type: 'readwrite', key: 'a', rangeEnd: 'b'}}`. */
  roleGrantPermission(fields?: Fields<{name: string; perm: Permission}>): Promise<HeaderResponse>;
  /** Removes a permission from a role. Key and range must be those that were granted. */
  roleRevokePermission(fields?: Fields<{role: string; key: string; rangeEnd: string}>): Promise<HeaderResponse>;

  /** The Election service of the server; `election()` is the recipe of clientv3. */
  campaign(
    fields?: Fields<{name: string; lease: string; value: string}>,
  ): Promise<HeaderResponse & {readonly leader: LeaderKey}>;
  /** Election/Proclaim: changes the value of the leader. */
  proclaim(fields?: Fields<{leader: LeaderKey; value: string}>): Promise<HeaderResponse>;
  /** Election/Leader. */
  electionLeader(fields?: Fields<{name: string}>): Promise<HeaderResponse & {readonly kv: KeyValue}>;
  /** Election/Resign. */
  resign(fields?: Fields<{leader: LeaderKey}>): Promise<HeaderResponse>;
  /** Lock/Lock, the Lock service of the server; `lock()` is the recipe of clientv3. */
  lockAcquire(fields?: Fields<{name: string; lease: string}>): Promise<HeaderResponse & {readonly key: string}>;
  /** Lock/Unlock, with the key from `lockAcquire()`. */
  unlock(fields?: Fields<{key: string}>): Promise<HeaderResponse>;

  /** Health/Check of gRPC, for probes; from 3.3. The error is `unknown service` unless `service` is ''. */
  healthCheck(fields?: Fields<{service: string}>): Promise<{readonly status: 'unknown' | 'serving' | 'not-serving'}>;
}
