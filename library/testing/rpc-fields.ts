// library/testing/rpc-fields.ts: compiles only if the published types of the RPCs have the fields of etcd's messages. Tests themselves are not compiled.
import type * as auth from '../../server-core/etcdserverpb/auth-messages.ts';
import type * as members from '../../server-core/etcdserverpb/cluster-messages.ts';
import type * as concurrency from '../../server-core/etcdserverpb/concurrency-messages.ts';
import type * as health from '../../server-core/etcdserverpb/health-messages.ts';
import type * as lease from '../../server-core/etcdserverpb/lease-messages.ts';
import type * as maintenance from '../../server-core/etcdserverpb/maintenance-messages.ts';
import type {MessageOf} from '../../server-core/etcdserverpb/message.ts';
import type * as kv from '../../server-core/etcdserverpb/types.ts';
import type {Rpcs} from '../api/rpcs.ts';

type Auth = typeof auth;
type Members = typeof members;
type Concurrency = typeof concurrency;
type Health = typeof health;
type Lease = typeof lease;
type Maintenance = typeof maintenance;

interface Raw<Request, Response> {
  readonly request: Request;
  readonly response: Response;
}
type Rpc<Request, Response> = Raw<MessageOf<Request>, MessageOf<Response>>;

/** The messages of each RPC. */
interface Table {
  range: Raw<kv.RangeRequest, kv.RangeResponse>;
  deleteRange: Raw<kv.DeleteRangeRequest, kv.DeleteRangeResponse>;
  compact: Raw<kv.CompactionRequest, kv.CompactionResponse>;
  leaseGrant: Rpc<Lease['leaseGrantRequest'], Lease['leaseGrantResponse']>;
  leaseRevoke: Rpc<Lease['leaseRevokeRequest'], Lease['leaseRevokeResponse']>;
  leaseTimeToLive: Rpc<Lease['leaseTimeToLiveRequest'], Lease['leaseTimeToLiveResponse']>;
  leaseLeases: Rpc<Lease['leaseLeasesRequest'], Lease['leaseLeasesResponse']>;
  memberAdd: Rpc<Members['memberAddRequest'], Members['memberAddResponse']>;
  memberRemove: Rpc<Members['memberRemoveRequest'], Members['membersResponse']>;
  memberUpdate: Rpc<Members['memberUpdateRequest'], Members['membersResponse']>;
  memberList: Rpc<Members['memberListRequest'], Members['membersResponse']>;
  memberPromote: Rpc<Members['memberPromoteRequest'], Members['membersResponse']>;
  alarm: Rpc<Maintenance['alarmRequest'], Maintenance['alarmResponse']>;
  status: Rpc<Maintenance['statusRequest'], Maintenance['statusResponse']>;
  defragment: Rpc<Maintenance['defragmentRequest'], Maintenance['maintenanceHeaderResponse']>;
  hash: Rpc<Maintenance['hashRequest'], Maintenance['hashResponse']>;
  hashKV: Rpc<Maintenance['hashKvRequest'], Maintenance['hashKvResponse']>;
  moveLeader: Rpc<Maintenance['moveLeaderRequest'], Maintenance['maintenanceHeaderResponse']>;
  downgrade: Rpc<Maintenance['downgradeRequest'], Maintenance['downgradeResponse']>;
  authEnable: Rpc<Auth['authEnableRequest'], Auth['authHeaderResponse']>;
  authDisable: Rpc<Auth['authDisableRequest'], Auth['authHeaderResponse']>;
  authStatus: Rpc<Auth['authStatusRequest'], Auth['authStatusResponse']>;
  authenticate: Rpc<Auth['authenticateRequest'], Auth['authenticateResponse']>;
  userAdd: Rpc<Auth['authUserAddRequest'], Auth['authHeaderResponse']>;
  userGet: Rpc<Auth['authUserGetRequest'], Auth['authUserGetResponse']>;
  userList: Rpc<Auth['authUserListRequest'], Auth['authUserListResponse']>;
  userDelete: Rpc<Auth['authUserDeleteRequest'], Auth['authHeaderResponse']>;
  userChangePassword: Rpc<Auth['authUserChangePasswordRequest'], Auth['authHeaderResponse']>;
  userGrantRole: Rpc<Auth['authUserGrantRoleRequest'], Auth['authHeaderResponse']>;
  userRevokeRole: Rpc<Auth['authUserRevokeRoleRequest'], Auth['authHeaderResponse']>;
  roleAdd: Rpc<Auth['authRoleAddRequest'], Auth['authHeaderResponse']>;
  roleGet: Rpc<Auth['authRoleGetRequest'], Auth['authRoleGetResponse']>;
  roleList: Rpc<Auth['authRoleListRequest'], Auth['authRoleListResponse']>;
  roleDelete: Rpc<Auth['authRoleDeleteRequest'], Auth['authHeaderResponse']>;
  roleGrantPermission: Rpc<Auth['authRoleGrantPermissionRequest'], Auth['authHeaderResponse']>;
  roleRevokePermission: Rpc<Auth['authRoleRevokePermissionRequest'], Auth['authHeaderResponse']>;
  campaign: Rpc<Concurrency['campaignRequest'], Concurrency['campaignResponse']>;
  proclaim: Rpc<Concurrency['proclaimRequest'], Concurrency['concurrencyHeaderResponse']>;
  electionLeader: Rpc<Concurrency['leaderRequest'], Concurrency['leaderResponse']>;
  resign: Rpc<Concurrency['resignRequest'], Concurrency['concurrencyHeaderResponse']>;
  lockAcquire: Rpc<Concurrency['lockRequest'], Concurrency['lockResponse']>;
  unlock: Rpc<Concurrency['unlockRequest'], Concurrency['concurrencyHeaderResponse']>;
  /** Only Health/Watch sends `service-unknown`. */
  healthCheck: Raw<
    MessageOf<Health['healthCheckRequest']>,
    {readonly status: Exclude<MessageOf<Health['healthCheckResponse']>['status'], 'service-unknown'>}
  >;
}

/** What a server of a known release sends: no missing messages (`undefined`) and no unknown values of an enum (numbers), however deep. */
type Sent<T> = [Extract<T, string>] extends [never]
  ? T extends object
    ? {[Name in keyof T]-?: Sent<NonNullable<T[Name]>>}
    : T
  : Extract<T, string>;

/** Do both have the same fields, and does every value of the first fit into the second? */
type Fits<Inner, Public> = [keyof Inner, keyof Public] extends [keyof Public, keyof Inner]
  ? Sent<Inner> extends Sent<Public>
    ? true
    : false
  : false;
type PublicRequest<Name extends keyof Rpcs> =
  Parameters<Rpcs[Name]> extends [] ? object : NonNullable<Parameters<Rpcs[Name]>[0]>;
type RequestFits<Name extends keyof Rpcs> = Fits<Table[Name]['request'], PublicRequest<Name>>;
type ResponseFits<Name extends keyof Rpcs> = Fits<Table[Name]['response'], Awaited<ReturnType<Rpcs[Name]>>>;

/** Compiles only if the public types fit the messages. */
export const FIELDS_FIT: {readonly [Name in keyof Rpcs]: [RequestFits<Name>, ResponseFits<Name>]} = {
  range: [true, true],
  deleteRange: [true, true],
  compact: [true, true],
  leaseGrant: [true, true],
  leaseRevoke: [true, true],
  leaseTimeToLive: [true, true],
  leaseLeases: [true, true],
  memberAdd: [true, true],
  memberRemove: [true, true],
  memberUpdate: [true, true],
  memberList: [true, true],
  memberPromote: [true, true],
  alarm: [true, true],
  status: [true, true],
  defragment: [true, true],
  hash: [true, true],
  hashKV: [true, true],
  moveLeader: [true, true],
  downgrade: [true, true],
  authEnable: [true, true],
  authDisable: [true, true],
  authStatus: [true, true],
  authenticate: [true, true],
  userAdd: [true, true],
  userGet: [true, true],
  userList: [true, true],
  userDelete: [true, true],
  userChangePassword: [true, true],
  userGrantRole: [true, true],
  userRevokeRole: [true, true],
  roleAdd: [true, true],
  roleGet: [true, true],
  roleList: [true, true],
  roleDelete: [true, true],
  roleGrantPermission: [true, true],
  roleRevokePermission: [true, true],
  campaign: [true, true],
  proclaim: [true, true],
  electionLeader: [true, true],
  resign: [true, true],
  lockAcquire: [true, true],
  unlock: [true, true],
  healthCheck: [true, true],
};
