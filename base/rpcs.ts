// base/rpcs.ts: what each RPC of etcd's client port can change, and whether clientv3 repeats it. Code that treats RPCs
// differently for such a reason asks this table. The model has their messages, in server-core/etcdserverpb/rpc.ts.

/** The parts of the data that members replicate. `history`: the old revisions of keys. `permissions`: users and roles. */
const DATA = ['keys', 'history', 'leases', 'members', 'alarms', 'version', 'permissions', 'passwords'] as const;

/** `timers`: those of leases. `file`: the database of one member. */
type Part = (typeof DATA)[number] | 'leader' | 'timers' | 'tokens' | 'file';

/**
 * What clientv3 does after an attempt that may have been executed.
 * - `repeated`: it tries again after Unavailable. etcd: withRepeatable in client/v3/retry.go.
 * - `forbidden`: it must not, because a second execution changes something again, or fails because of the first.
 * - `unspecified`: it promises neither.
 */
type Retry = 'repeated' | 'forbidden' | 'unspecified';

interface RpcFacts {
  /** The most that a request can change; a transaction, for example, may only read. */
  readonly changes: readonly Part[];
  readonly retry: Retry;
}

const RPC_FACTS = {
  'KV/Range': {changes: [], retry: 'repeated'},
  'KV/RangeStream': {changes: [], retry: 'unspecified'},
  'KV/Put': {changes: ['keys'], retry: 'forbidden'},
  'KV/DeleteRange': {changes: ['keys'], retry: 'forbidden'},
  'KV/Txn': {changes: ['keys'], retry: 'forbidden'},
  'KV/Compact': {changes: ['history'], retry: 'forbidden'},

  'Watch/Watch': {changes: [], retry: 'unspecified'},

  'Lease/LeaseGrant': {changes: ['leases'], retry: 'repeated'},
  'Lease/LeaseRevoke': {changes: ['leases', 'keys'], retry: 'repeated'},
  'Lease/LeaseKeepAlive': {changes: ['timers'], retry: 'repeated'},
  'Lease/LeaseTimeToLive': {changes: [], retry: 'repeated'},
  'Lease/LeaseLeases': {changes: [], retry: 'repeated'},

  'Cluster/MemberAdd': {changes: ['members'], retry: 'forbidden'},
  'Cluster/MemberRemove': {changes: ['members'], retry: 'forbidden'},
  'Cluster/MemberUpdate': {changes: ['members'], retry: 'unspecified'},
  'Cluster/MemberPromote': {changes: ['members'], retry: 'forbidden'},
  'Cluster/MemberList': {changes: [], retry: 'repeated'},

  'Maintenance/Alarm': {changes: ['alarms'], retry: 'repeated'},
  'Maintenance/Status': {changes: [], retry: 'repeated'},
  'Maintenance/Defragment': {changes: ['file'], retry: 'unspecified'},
  'Maintenance/Hash': {changes: [], retry: 'repeated'},
  'Maintenance/HashKV': {changes: [], retry: 'repeated'},
  'Maintenance/Snapshot': {changes: [], retry: 'repeated'},
  'Maintenance/MoveLeader': {changes: ['leader'], retry: 'repeated'},
  'Maintenance/Downgrade': {changes: ['version'], retry: 'unspecified'},

  'Auth/AuthEnable': {changes: ['permissions'], retry: 'forbidden'},
  'Auth/AuthDisable': {changes: ['permissions'], retry: 'forbidden'},
  'Auth/AuthStatus': {changes: [], retry: 'unspecified'},
  'Auth/Authenticate': {changes: ['tokens'], retry: 'unspecified'},
  'Auth/UserAdd': {changes: ['permissions', 'passwords'], retry: 'forbidden'},
  'Auth/UserGet': {changes: [], retry: 'repeated'},
  'Auth/UserList': {changes: [], retry: 'repeated'},
  'Auth/UserDelete': {changes: ['permissions', 'passwords'], retry: 'forbidden'},
  'Auth/UserChangePassword': {changes: ['passwords'], retry: 'forbidden'},
  'Auth/UserGrantRole': {changes: ['permissions'], retry: 'forbidden'},
  'Auth/UserRevokeRole': {changes: ['permissions'], retry: 'forbidden'},
  'Auth/RoleAdd': {changes: ['permissions'], retry: 'forbidden'},
  'Auth/RoleGet': {changes: [], retry: 'repeated'},
  'Auth/RoleList': {changes: [], retry: 'repeated'},
  'Auth/RoleDelete': {changes: ['permissions'], retry: 'forbidden'},
  'Auth/RoleGrantPermission': {changes: ['permissions'], retry: 'forbidden'},
  'Auth/RoleRevokePermission': {changes: ['permissions'], retry: 'forbidden'},

  'Election/Campaign': {changes: ['keys'], retry: 'unspecified'},
  'Election/Proclaim': {changes: ['keys'], retry: 'unspecified'},
  'Election/Leader': {changes: [], retry: 'unspecified'},
  'Election/Observe': {changes: [], retry: 'unspecified'},
  'Election/Resign': {changes: ['keys'], retry: 'unspecified'},

  'Lock/Lock': {changes: ['keys'], retry: 'unspecified'},
  'Lock/Unlock': {changes: ['keys'], retry: 'unspecified'},

  'Health/Check': {changes: [], retry: 'unspecified'},
  'Health/List': {changes: [], retry: 'unspecified'},
  'Health/Watch': {changes: [], retry: 'unspecified'},
} as const satisfies Record<string, RpcFacts>;

/** As plans and records name it. */
export type RpcName = keyof typeof RPC_FACTS;

/** '/etcdserverpb.KV/Put' -> 'KV/Put' */
export const rpcNameOf = (method: string): string => method.slice(method.lastIndexOf('.') + 1);

/** 'KV/Put' -> 'KV' */
export const serviceOf = (rpc: string): string => rpc.split('/')[0] ?? rpc;

const BY_NAME: ReadonlyMap<string, RpcFacts> = new Map(Object.entries(RPC_FACTS));

/** `rpc` can also be the full name of gRPC. Records have calls that are no RPCs, such as `V2/GET`; they have no facts. */
const factsOf = (rpc: string): RpcFacts | undefined => BY_NAME.get(rpcNameOf(rpc));

/** Can the RPC change one of these parts? */
export const canChange = (rpc: string, ...parts: readonly Part[]): boolean =>
  factsOf(rpc)?.changes.some((part) => parts.includes(part)) === true;

/** Can it change the data that members replicate? */
export const canWrite = (rpc: string): boolean => canChange(rpc, ...DATA);

export const onlyReads = (rpc: string): boolean => factsOf(rpc)?.changes.length === 0;

export const retryOf = (rpc: string): Retry => factsOf(rpc)?.retry ?? 'unspecified';
