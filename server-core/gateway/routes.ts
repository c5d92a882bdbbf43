// server-core/gateway/routes.ts: the paths of the JSON gateway in each release, and the RPC of each. Source: the options `post` in rpc.proto,
// v3lock.proto and v3election.proto; embed/serve.go (createMux, accessController) for the prefixes.
import type {Method} from '../etcdserverpb/rpc.ts';
import type {Switches} from '../release/ledger/change.ts';
import type {HTTP_CHANGES} from '../release/ledger/http.ts';

export type GatewaySwitches = Switches<typeof HTTP_CHANGES>;

/** An RPC, with its messages as schema.ts names them. */
export interface Route {
  readonly method: Method;
  readonly request: string;
  readonly response: string;
}

type Row = readonly [path: string, method: Method, request: string, response?: string];

const ROWS: readonly Row[] = [
  ['kv/range', '/etcdserverpb.KV/Range', 'RangeRequest', 'RangeResponse'],
  ['kv/put', '/etcdserverpb.KV/Put', 'PutRequest', 'PutResponse'],
  ['kv/deleterange', '/etcdserverpb.KV/DeleteRange', 'DeleteRangeRequest', 'DeleteRangeResponse'],
  ['kv/txn', '/etcdserverpb.KV/Txn', 'TxnRequest', 'TxnResponse'],
  ['kv/compaction', '/etcdserverpb.KV/Compact', 'CompactionRequest'],
  ['watch', '/etcdserverpb.Watch/Watch', 'WatchRequest', 'WatchResponse'],
  ['lease/grant', '/etcdserverpb.Lease/LeaseGrant', 'LeaseGrantRequest', 'LeaseResponse'],
  ['lease/keepalive', '/etcdserverpb.Lease/LeaseKeepAlive', 'LeaseId', 'LeaseResponse'],
  ['kv/lease/revoke', '/etcdserverpb.Lease/LeaseRevoke', 'LeaseId'],
  ['kv/lease/timetolive', '/etcdserverpb.Lease/LeaseTimeToLive', 'TimeToLiveRequest', 'TimeToLiveResponse'],
  ['kv/lease/leases', '/etcdserverpb.Lease/LeaseLeases', 'Empty', 'LeasesResponse'],
  ['cluster/member/add', '/etcdserverpb.Cluster/MemberAdd', 'MemberAddRequest', 'MemberAddResponse'],
  ['cluster/member/remove', '/etcdserverpb.Cluster/MemberRemove', 'MemberId', 'MembersResponse'],
  ['cluster/member/update', '/etcdserverpb.Cluster/MemberUpdate', 'MemberUpdateRequest', 'MembersResponse'],
  ['cluster/member/list', '/etcdserverpb.Cluster/MemberList', 'MemberListRequest', 'MembersResponse'],
  ['cluster/member/promote', '/etcdserverpb.Cluster/MemberPromote', 'MemberId', 'MembersResponse'],
  ['maintenance/alarm', '/etcdserverpb.Maintenance/Alarm', 'AlarmRequest', 'AlarmResponse'],
  ['maintenance/status', '/etcdserverpb.Maintenance/Status', 'Empty', 'StatusResponse'],
  ['maintenance/defragment', '/etcdserverpb.Maintenance/Defragment', 'Empty'],
  ['maintenance/hash', '/etcdserverpb.Maintenance/Hash', 'Empty', 'HashResponse'],
  ['maintenance/hashkv', '/etcdserverpb.Maintenance/HashKV', 'HashKVRequest', 'HashResponse'],
  ['maintenance/snapshot', '/etcdserverpb.Maintenance/Snapshot', 'Empty', 'SnapshotResponse'],
  ['maintenance/transfer-leadership', '/etcdserverpb.Maintenance/MoveLeader', 'MoveLeaderRequest'],
  ['maintenance/downgrade', '/etcdserverpb.Maintenance/Downgrade', 'DowngradeRequest', 'DowngradeResponse'],
  ['auth/enable', '/etcdserverpb.Auth/AuthEnable', 'Empty'],
  ['auth/disable', '/etcdserverpb.Auth/AuthDisable', 'Empty'],
  ['auth/status', '/etcdserverpb.Auth/AuthStatus', 'Empty', 'AuthStatusResponse'],
  ['auth/authenticate', '/etcdserverpb.Auth/Authenticate', 'AuthenticateRequest', 'AuthenticateResponse'],
  ['auth/user/add', '/etcdserverpb.Auth/UserAdd', 'UserAddRequest'],
  ['auth/user/get', '/etcdserverpb.Auth/UserGet', 'Name', 'RolesResponse'],
  ['auth/user/list', '/etcdserverpb.Auth/UserList', 'Empty', 'UsersResponse'],
  ['auth/user/delete', '/etcdserverpb.Auth/UserDelete', 'Name'],
  ['auth/user/changepw', '/etcdserverpb.Auth/UserChangePassword', 'PasswordRequest'],
  ['auth/user/grant', '/etcdserverpb.Auth/UserGrantRole', 'GrantRoleRequest'],
  ['auth/user/revoke', '/etcdserverpb.Auth/UserRevokeRole', 'RevokeRoleRequest'],
  ['auth/role/add', '/etcdserverpb.Auth/RoleAdd', 'Name'],
  ['auth/role/get', '/etcdserverpb.Auth/RoleGet', 'Role', 'RoleGetResponse'],
  ['auth/role/list', '/etcdserverpb.Auth/RoleList', 'Empty', 'RolesResponse'],
  ['auth/role/delete', '/etcdserverpb.Auth/RoleDelete', 'Role'],
  ['auth/role/grant', '/etcdserverpb.Auth/RoleGrantPermission', 'GrantPermissionRequest'],
  ['auth/role/revoke', '/etcdserverpb.Auth/RoleRevokePermission', 'RevokePermissionRequest'],
  ['lock/lock', '/v3lockpb.Lock/Lock', 'LockRequest', 'LockResponse'],
  ['lock/unlock', '/v3lockpb.Lock/Unlock', 'UnlockRequest'],
  ['election/campaign', '/v3electionpb.Election/Campaign', 'CampaignRequest', 'CampaignResponse'],
  ['election/proclaim', '/v3electionpb.Election/Proclaim', 'ProclaimRequest'],
  ['election/leader', '/v3electionpb.Election/Leader', 'LeaderRequest', 'LeaderResponse'],
  ['election/observe', '/v3electionpb.Election/Observe', 'LeaderRequest', 'LeaderResponse'],
  ['election/resign', '/v3electionpb.Election/Resign', 'ResignRequest'],
];

const ROUTES: ReadonlyMap<string, Route> = new Map(
  ROWS.map(([path, method, request, response = 'HeaderOnly']) => [path, {method, request, response}]),
);

/** Undefined: the RPC has no path. */
export const routeTo = (method: Method): Route | undefined =>
  [...ROUTES.values()].find((route) => route.method === method);

/** The prefix under which the gateway is registered, then the older one that is rewritten to it. */
export function prefixesOf({gatewayPaths, dropsAlphaGateway}: GatewaySwitches): readonly [string, ...string[]] {
  if (dropsAlphaGateway) return ['/v3/', '/v3beta/'];
  return gatewayPaths ? ['/v3beta/', '/v3alpha/'] : ['/v3alpha/'];
}

/** The route of a path without its prefix, if the release has the RPC. */
export function routeOf(switches: GatewaySwitches, path: string): Route | undefined {
  if (path === 'kv/deleterange' && !switches.gatewayDeletesRanges) return undefined;
  if (path === 'maintenance/hashkv' && switches.gatewayHidesHash) return undefined;
  const route = ROUTES.get(path) ?? (switches.gatewayLeasePaths ? leaseRouteOf(path) : undefined);
  const isByText = path === 'auth/role/revoke' && !switches.gatewayRevokesByBytes;
  return route && isByText ? {...route, request: 'RevokePermissionByText'} : route;
}

/** The route of a whole path, in any release. */
export function routeAt(target: string): Route | undefined {
  const path = /^\/v3(?:alpha|beta)?\/(.*)/.exec(target)?.[1] ?? '';
  return ROUTES.get(path) ?? leaseRouteOf(path);
}

const leaseRouteOf = (path: string): Route | undefined =>
  path.startsWith('lease/') ? ROUTES.get(`kv/${path}`) : undefined;
