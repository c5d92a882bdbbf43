// server-core/etcdserverpb/rpc.ts: every RPC of the client port by its full gRPC name, with the codecs of its messages.
// Which of them a release serves is the API layer's to say.
import * as auth from './auth-messages.ts';
import * as cluster from './cluster-messages.ts';
import * as concurrency from './concurrency-messages.ts';
import {emptyRequest, headerOnly} from './header-message.ts';
import {healthCheckRequest, healthCheckResponse, healthListResponse} from './health-messages.ts';
import * as kv from './kv-messages.ts';
import * as lease from './lease-messages.ts';
import * as maintenance from './maintenance-messages.ts';
import type {Message} from './message.ts';
import * as watch from './watch-messages.ts';

/** How requests and responses follow each other. */
export type RpcKind = 'unary' | 'server-stream' | 'bidirectional';

/**
 * The most that an RPC can do. A `write` changes the data that members replicate: keys, leases, users, members or alarms.
 * An `action` changes something else, such as the leader, a file, a token or the timer of a lease.
 */
type RpcEffect = 'read' | 'action' | 'write';

export interface Rpc {
  readonly kind: RpcKind;
  readonly effect: RpcEffect;
  readonly request: Message<object>;
  readonly response: Message<object>;
}

const unary =
  (effect: RpcEffect) =>
  (request: unknown, response: unknown): Rpc => ({
    kind: 'unary',
    effect,
    request: request as Message<object>,
    response: response as Message<object>,
  });
const read = unary('read');
const act = unary('action');
const write = unary('write');

const TABLE = {
  '/etcdserverpb.KV/Range': read(kv.rangeRequestMessage, kv.rangeResponseMessage),
  '/etcdserverpb.KV/RangeStream': {...read(kv.rangeRequestMessage, kv.rangeStreamResponse), kind: 'server-stream'},
  '/etcdserverpb.KV/Put': write(kv.putRequestMessage, kv.putResponseMessage),
  '/etcdserverpb.KV/DeleteRange': write(kv.deleteRangeRequestMessage, kv.deleteRangeResponseMessage),
  '/etcdserverpb.KV/Txn': write(kv.txnRequestMessage, kv.txnResponseMessage),
  '/etcdserverpb.KV/Compact': write(kv.compactionRequestMessage, kv.compactionResponseMessage),
  '/etcdserverpb.Watch/Watch': {...read(watch.watchRequest, watch.watchResponse), kind: 'bidirectional'},
  '/etcdserverpb.Lease/LeaseGrant': write(lease.leaseGrantRequest, lease.leaseGrantResponse),
  '/etcdserverpb.Lease/LeaseRevoke': write(lease.leaseRevokeRequest, lease.leaseRevokeResponse),
  '/etcdserverpb.Lease/LeaseKeepAlive': {
    ...act(lease.leaseKeepAliveRequest, lease.leaseKeepAliveResponse),
    kind: 'bidirectional',
  },
  '/etcdserverpb.Lease/LeaseTimeToLive': read(lease.leaseTimeToLiveRequest, lease.leaseTimeToLiveResponse),
  '/etcdserverpb.Lease/LeaseLeases': read(lease.leaseLeasesRequest, lease.leaseLeasesResponse),
  '/etcdserverpb.Cluster/MemberAdd': write(cluster.memberAddRequest, cluster.memberAddResponse),
  '/etcdserverpb.Cluster/MemberRemove': write(cluster.memberRemoveRequest, cluster.membersResponse),
  '/etcdserverpb.Cluster/MemberUpdate': write(cluster.memberUpdateRequest, cluster.membersResponse),
  '/etcdserverpb.Cluster/MemberList': read(cluster.memberListRequest, cluster.membersResponse),
  '/etcdserverpb.Cluster/MemberPromote': write(cluster.memberPromoteRequest, cluster.membersResponse),
  '/etcdserverpb.Maintenance/Alarm': write(maintenance.alarmRequest, maintenance.alarmResponse),
  '/etcdserverpb.Maintenance/Status': read(maintenance.statusRequest, maintenance.statusResponse),
  '/etcdserverpb.Maintenance/Defragment': act(maintenance.defragmentRequest, headerOnly),
  '/etcdserverpb.Maintenance/Hash': read(maintenance.hashRequest, maintenance.hashResponse),
  '/etcdserverpb.Maintenance/HashKV': read(maintenance.hashKvRequest, maintenance.hashKvResponse),
  '/etcdserverpb.Maintenance/Snapshot': {
    ...read(maintenance.snapshotRequest, maintenance.snapshotResponse),
    kind: 'server-stream',
  },
  '/etcdserverpb.Maintenance/MoveLeader': act(maintenance.moveLeaderRequest, headerOnly),
  '/etcdserverpb.Maintenance/Downgrade': write(maintenance.downgradeRequest, maintenance.downgradeResponse),
  '/etcdserverpb.Auth/AuthEnable': write(auth.authEnableRequest, headerOnly),
  '/etcdserverpb.Auth/AuthDisable': write(auth.authDisableRequest, headerOnly),
  '/etcdserverpb.Auth/AuthStatus': read(auth.authStatusRequest, auth.authStatusResponse),
  '/etcdserverpb.Auth/Authenticate': act(auth.authenticateRequest, auth.authenticateResponse),
  '/etcdserverpb.Auth/UserAdd': write(auth.authUserAddRequest, headerOnly),
  '/etcdserverpb.Auth/UserGet': read(auth.authUserGetRequest, auth.authUserGetResponse),
  '/etcdserverpb.Auth/UserList': read(emptyRequest, auth.authUserListResponse),
  '/etcdserverpb.Auth/UserDelete': write(auth.authUserDeleteRequest, headerOnly),
  '/etcdserverpb.Auth/UserChangePassword': write(auth.authUserChangePasswordRequest, headerOnly),
  '/etcdserverpb.Auth/UserGrantRole': write(auth.authUserGrantRoleRequest, headerOnly),
  '/etcdserverpb.Auth/UserRevokeRole': write(auth.authUserRevokeRoleRequest, headerOnly),
  '/etcdserverpb.Auth/RoleAdd': write(auth.authRoleAddRequest, headerOnly),
  '/etcdserverpb.Auth/RoleGet': read(auth.authRoleGetRequest, auth.authRoleGetResponse),
  '/etcdserverpb.Auth/RoleList': read(emptyRequest, auth.authRoleListResponse),
  '/etcdserverpb.Auth/RoleDelete': write(auth.authRoleDeleteRequest, headerOnly),
  '/etcdserverpb.Auth/RoleGrantPermission': write(auth.authRoleGrantPermissionRequest, headerOnly),
  '/etcdserverpb.Auth/RoleRevokePermission': write(auth.authRoleRevokePermissionRequest, headerOnly),
  '/v3electionpb.Election/Campaign': write(concurrency.campaignRequest, concurrency.campaignResponse),
  '/v3electionpb.Election/Proclaim': write(concurrency.proclaimRequest, headerOnly),
  '/v3electionpb.Election/Leader': read(concurrency.leaderRequest, concurrency.leaderResponse),
  '/v3electionpb.Election/Observe': {
    ...read(concurrency.leaderRequest, concurrency.leaderResponse),
    kind: 'server-stream',
  },
  '/v3electionpb.Election/Resign': write(concurrency.resignRequest, headerOnly),
  '/v3lockpb.Lock/Lock': write(concurrency.lockRequest, concurrency.lockResponse),
  '/v3lockpb.Lock/Unlock': write(concurrency.unlockRequest, headerOnly),
  '/grpc.health.v1.Health/Check': read(healthCheckRequest, healthCheckResponse),
  '/grpc.health.v1.Health/List': read(emptyRequest, healthListResponse),
  '/grpc.health.v1.Health/Watch': {...read(healthCheckRequest, healthCheckResponse), kind: 'server-stream'},
} as const satisfies Record<string, Rpc>;

/** The full name of an RPC. */
export type Method = keyof typeof TABLE;

export const RPCS: Readonly<Record<Method, Rpc>> = TABLE;

/** Is there an RPC of that name in any release? */
export function isMethod(name: string): name is Method {
  return Object.hasOwn(TABLE, name);
}
