// cluster/evidence/specification/expectations.ts: how the model answers each RPC in a given state. A request is first admitted or
// rejected, and then answered by its entry or from the state. What depends on clocks, connections or files is left out.
import {assert} from '../../../base/assert.ts';
import {crc32c} from '../../../base/crc32c.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {GuardedCall} from '../../../server-core/auth/behaviours.ts';
import {checkRead, isAuthError, watchRefusal} from '../../../server-core/auth/call-checks.ts';
import type {AuthenticateRequest} from '../../../server-core/etcdserverpb/auth-messages.ts';
import type {
  LeaseGrantRequest,
  LeaseKeepAliveRequest,
  LeaseTimeToLiveRequest,
} from '../../../server-core/etcdserverpb/lease-messages.ts';
import type {
  AlarmRequest,
  DowngradeRequest,
  HashKvRequest,
  MoveLeaderRequest,
  StatusResponse,
} from '../../../server-core/etcdserverpb/maintenance-messages.ts';
import type {TABLE_BODIES} from '../../../server-core/etcdserverpb/raft-bodies.ts';
import {
  encodeInternalRaftRequest,
  type RaftRequestBody,
  raftRequest,
} from '../../../server-core/etcdserverpb/raft-request.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {
  type DeleteRangeRequest,
  NO_LEASE,
  type PutRequest,
  type RangeRequest,
  type TxnRequest,
} from '../../../server-core/etcdserverpb/types.ts';
import type {WatchCreateRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {checkListing, checkRenewal, checkTimeToLive, requireUser} from '../../../server-core/lease/auth-checks.ts';
import {leaseBehavioursOf} from '../../../server-core/lease/behaviours.ts';
import type {Member} from '../../../server-core/membership/member.ts';
import {parsePeerUrls} from '../../../server-core/membership/peer-urls.ts';
import {mvccBehaviours} from '../../../server-core/mvcc/behaviours.ts';
import {knownBody} from '../../../server-core/mvcc/known-fields.ts';
import {validateDeleteRange, validatePut, validateRange, validateTxn} from '../../../server-core/mvcc/validate.ts';
import {switchesOf} from '../../../server-core/release/ledger/change.ts';
import {MAINTENANCE_CHANGES} from '../../../server-core/release/ledger/maintenance.ts';
import {type Answer, isRpcError, ok, type RpcError} from '../../../server-core/rpctypes/error.ts';
import {
  ERR_BAD_LEADER_TRANSFEREE,
  ERR_LEASE_NOT_FOUND,
  ERR_MEMBER_BAD_URLS,
  ERR_WRONG_DOWNGRADE_FORMAT,
} from '../../../server-core/rpctypes/errors.ts';
import {targetRefusal} from '../../../server-core/server/downgrade-api.ts';
import {leaseAuth} from '../../../server-core/server/lease-host.ts';
import {isTxnReadOnly, isTxnSerializable} from '../../../server-core/server/read-only.ts';
import {targetVersionOf} from '../../../server-core/version/decide.ts';
import {watchBehaviours} from '../../../server-core/watch/behaviours.ts';
import {isEmptyRange} from '../../../server-core/watch/watch-stream.ts';
import type {ModelState, Proposal} from './model-state.ts';

/** The functions read the state that the model has when they are called. */
export interface Expectation {
  /** Why the request is rejected before it is proposed or answered. */
  readonly refusal?: () => RpcError | undefined;
  /** It is answered by such an entry. */
  readonly proposal?: Proposal;
  /** It is answered from the state. Undefined: the state does not decide the response. */
  readonly read?: () => Answer<object> | undefined;
  /** Whose state: by default the member's own. `committed`: it is linearizable. `leader`: it may be forwarded. */
  readonly from?: 'committed' | 'leader';
  /** The fields of a response that are compared; by default all but the header. */
  readonly view?: (response: never) => object;
  /** The header has the revision of the state that gave the response. */
  readonly hasRevision?: boolean;
  /** Only its successes are compared, because its errors depend on the health of the members. */
  readonly failsFreely?: boolean;
}

/** `token` names the user directly, as a certificate does. */
type Expect<Request> = (request: Request, state: ModelState, token: string | undefined) => Expectation;

function immediately<T>(fiber: Fiber<T>): T {
  const step = fiber.next();
  assert(step.done === true, 'a check of permissions waits although it has no token');
  return step.value;
}

const guard =
  ({parts}: ModelState, call: GuardedCall, token: string | undefined) =>
  (): RpcError | undefined =>
    immediately(parts.permit(call, token));

const mvccOf = ({config}: ModelState) => mvccBehaviours(config.release);

/** Without the fields that the release does not have. */
function known<Kind extends 'range' | 'put' | 'delete-range' | 'txn'>(state: ModelState, kind: Kind, request: object) {
  const body = knownBody(mvccOf(state).knownFields, {kind, request} as RaftRequestBody);
  return body as Extract<RaftRequestBody, {readonly kind: Kind}>;
}

function readRefusal({parts}: ModelState, body: Parameters<typeof checkRead>[2], token?: string): RpcError | undefined {
  const caller = parts.auth.authInfoFromToken(token);
  return isAuthError(caller) ? caller : checkRead(parts.auth, caller, body, parts);
}

const leaseHostOf = ({env, parts, config}: ModelState) => ({
  env,
  lessor: parts.lessor,
  auth: leaseAuth(parts.auth),
  behaviours: leaseBehavioursOf(config.release),
});

const sortedBy = <T>(things: readonly T[], key: (thing: T) => string): T[] =>
  things.toSorted((a, b) => (key(a) < key(b) ? -1 : 1));

const memberView = ({id, name, peerUrls, clientUrls, isLearner}: Member): Member => ({
  id,
  name,
  peerUrls,
  clientUrls,
  isLearner,
});

const membersView = ({members}: {readonly members: readonly Member[]}) => ({members: members.map(memberView)});

const memberChange =
  (kind: 'member-remove' | 'member-update' | 'member-promote'): Expect<object> =>
  (request, state, token) => ({
    refusal: guard(state, 'member-change', token),
    proposal: {kind, request},
    view: membersView,
    failsFreely: kind === 'member-promote',
  });

const proposed =
  (kind: keyof typeof TABLE_BODIES): Expect<object> =>
  (request) => ({proposal: {kind, request} as Proposal, hasRevision: true});

const guarded =
  (call: GuardedCall): Expect<object> =>
  (_request, state, token) => ({refusal: guard(state, call, token), read: () => ok({}), view: () => ({})});

/** Checking a password is the most expensive step of the model. */
const checkedPasswords = new WeakMap<ModelState, Map<string, RpcError | undefined>>();

function loginRefusal(state: ModelState, {name, password}: AuthenticateRequest): RpcError | undefined {
  const {auth} = state.parts;
  const checked = checkedPasswords.getOrInsertComputed(state, () => new Map<string, RpcError | undefined>());
  const key = JSON.stringify([auth.enabled, auth.state.records.userOf(name), password]);
  if (!checked.has(key)) {
    const outcome = auth.checkPassword(name, password);
    checked.set(key, outcome.kind === 'error' ? outcome : undefined);
  }
  return checked.get(key);
}

/** Releases differ in their answer to a cancellation without a job. The version of a restored cluster is not in its log. */
function downgradeAnswer({cluster}: ModelState, {action, version}: DowngradeRequest): Answer<object> | undefined {
  if ((action !== 'validate' && action !== 'enable') || cluster.version === undefined) return undefined;
  const target = targetVersionOf(version);
  if (target === undefined) return ERR_WRONG_DOWNGRADE_FORMAT;
  return targetRefusal(target, cluster.version, cluster.downgrade.enabled) ?? ok({});
}

const reportsDowngrade = ({config, cluster}: ModelState): boolean =>
  switchesOf(MAINTENANCE_CHANGES, config.release).reportsStorage && cluster.version !== undefined;

export const EXPECTATIONS: Readonly<Partial<Record<Method, Expect<never>>>> = {
  '/etcdserverpb.KV/Range': (asked: RangeRequest, state, token) => {
    const body = known(state, 'range', asked);
    return {
      refusal: () => validateRange(body.request, mvccOf(state)) ?? readRefusal(state, body, token),
      read: () => state.applier.range(body.request),
      hasRevision: true,
      ...(asked.serializable ? {} : {from: 'committed'}),
    };
  },
  '/etcdserverpb.KV/Put': (asked: PutRequest, state) => {
    const proposal = known(state, 'put', asked);
    return {refusal: () => validatePut(proposal.request), proposal, hasRevision: true};
  },
  '/etcdserverpb.KV/DeleteRange': (asked: DeleteRangeRequest, state) => {
    const proposal = known(state, 'delete-range', asked);
    return {refusal: () => validateDeleteRange(proposal.request), proposal, hasRevision: true};
  },
  '/etcdserverpb.KV/Txn': (asked: TxnRequest, state, token) => {
    const body = known(state, 'txn', asked);
    const invalid = validateTxn(body.request, state.config.maxTxnOps, mvccOf(state));
    if (!isTxnReadOnly(body.request)) return {refusal: () => invalid, proposal: body, hasRevision: true};
    return {
      refusal: () => invalid ?? readRefusal(state, body, token),
      read: () => state.applier.readOnlyTxn(body.request),
      hasRevision: true,
      ...(isTxnSerializable(body.request) ? {} : {from: 'committed'}),
    };
  },
  '/etcdserverpb.KV/Compact': (request: object, state, token) => ({
    refusal: guard(state, 'compact', token),
    proposal: {kind: 'compaction', request} as Proposal,
  }),
  // One request of a stream, which creates a watch.
  '/etcdserverpb.Watch/Watch': ({key: given, rangeEnd, startRevision}: WatchCreateRequest, {config, parts}, token) => {
    const {checksWatchPermission, acceptsEmptyRange, refusesNegativeStart} = watchBehaviours(config.release);
    const key = given === '' ? '\0' : given;
    const isInvalid =
      (isEmptyRange(key, rangeEnd) && !acceptsEmptyRange) || (startRevision < 0 && refusesNegativeStart);
    const isDenied = (): boolean =>
      checksWatchPermission &&
      watchRefusal(parts.auth, parts.auth.authInfoFromToken(token), key, rangeEnd) !== undefined;
    return {
      read: () => ok({canceled: isInvalid || isDenied()}),
      view: ({canceled}: {readonly canceled: boolean}) => ({canceled}),
    };
  },
  '/etcdserverpb.Lease/LeaseGrant': (request: LeaseGrantRequest, state, token) => ({
    refusal: () => requireUser(leaseHostOf(state), {token}),
    proposal: {kind: 'lease-grant', request},
    hasRevision: true,
  }),
  '/etcdserverpb.Lease/LeaseRevoke': (request: object, state, token) => ({
    refusal: () => requireUser(leaseHostOf(state), {token}),
    proposal: {kind: 'lease-revoke', request} as Proposal,
    hasRevision: true,
  }),
  '/etcdserverpb.Lease/LeaseKeepAlive': ({id}: LeaseKeepAliveRequest, state, token) => ({
    refusal: () => checkRenewal(leaseHostOf(state), id, {token}),
    read: () => ok({id, ttl: state.parts.lessor.lookup(id)?.ttl ?? 0}),
    from: 'leader',
  }),
  '/etcdserverpb.Lease/LeaseTimeToLive': (request: LeaseTimeToLiveRequest, state, token) => {
    const host = leaseHostOf(state);
    return {
      refusal: () => requireUser(host, {token}) ?? checkTimeToLive(host, request, {token}),
      read: () => {
        const lease = host.lessor.lookup(request.id);
        if (lease === undefined && !host.behaviours.answersMissingTtl) return ERR_LEASE_NOT_FOUND;
        return ok({id: request.id, grantedTtl: lease?.ttl ?? 0, keys: (request.keys && lease?.keys()) || []});
      },
      from: 'leader',
      view: ({id, grantedTtl, keys}: {id: string; grantedTtl: number; keys: string[]}) => ({
        id,
        grantedTtl,
        keys: keys.toSorted(),
      }),
    };
  },
  '/etcdserverpb.Lease/LeaseLeases': (_request: object, state, token) => ({
    refusal: () => checkListing(leaseHostOf(state), state.parts.lessor.list(), {token}),
    read: () => ok({leases: state.parts.lessor.list()}),
    view: ({leases}: {leases: {id: string}[]}) => ({leases: leases.map(({id}) => id).sort()}),
  }),
  '/etcdserverpb.Cluster/MemberAdd': (request: Pick<Member, 'peerUrls' | 'isLearner'>, state, token) => {
    const peerUrls = parsePeerUrls(request.peerUrls);
    const isLearner = request.isLearner && state.cluster.behaviours.knowsLearners;
    return {
      refusal: peerUrls === undefined ? () => ERR_MEMBER_BAD_URLS : guard(state, 'member-change', token),
      proposal: {kind: 'member-add', request: {peerUrls, isLearner}},
      view: (response: {member?: Member; members: Member[]}) => ({
        member: response.member && memberView(response.member),
        ...membersView(response),
      }),
    };
  },
  '/etcdserverpb.Cluster/MemberRemove': memberChange('member-remove'),
  '/etcdserverpb.Cluster/MemberUpdate': memberChange('member-update'),
  '/etcdserverpb.Cluster/MemberPromote': memberChange('member-promote'),
  '/etcdserverpb.Cluster/MemberList': ({linearizable}: {linearizable: boolean}, state, token) => ({
    refusal: guard(state, 'member-list', token),
    read: () => ok({members: state.cluster.members()}),
    view: membersView,
    ...(linearizable && state.cluster.behaviours.listsLinearizably ? {from: 'committed'} : {}),
  }),
  '/etcdserverpb.Maintenance/Alarm': (request: AlarmRequest, state, token) => ({
    refusal: guard(state, request.action === 'get' ? 'alarm-get' : 'alarm-change', token),
    proposal: {kind: 'alarm', request},
    view: ({alarms}: {alarms: AlarmRequest[]}) => ({
      alarms: sortedBy(alarms, ({memberId, alarm}) => `${memberId} ${alarm}`),
    }),
  }),
  '/etcdserverpb.Maintenance/HashKV': ({revision}: HashKvRequest, state, token) => ({
    refusal: guard(state, 'hash-kv', token),
    read: () => {
      const {store} = state.applier;
      // A process remembers the hashes of its own compactions.
      if (state.compactions.some((one) => one.revision === revision)) return undefined;
      const hashed = store.hashKv(revision);
      return isRpcError(hashed) ? hashed : ok(hashed);
    },
    view: ({hash, compactRevision}: {hash: number; compactRevision: number}) => ({compactRevision, hash}),
  }),
  '/etcdserverpb.Maintenance/MoveLeader': ({targetId}: MoveLeaderRequest, state, token) => ({
    refusal: guard(state, 'move-leader', token),
    read: () => (state.cluster.member(targetId)?.isLearner === false ? ok({}) : ERR_BAD_LEADER_TRANSFEREE),
    view: () => ({}),
  }),
  '/etcdserverpb.Maintenance/Downgrade': (request: DowngradeRequest, state, token) => ({
    refusal: guard(state, 'downgrade', token),
    read: () => downgradeAnswer(state, request),
    view: () => ({}),
  }),
  '/etcdserverpb.Maintenance/Status': (_request: object, state, token) => ({
    refusal: guard(state, 'status', token),
    read: () => ok({downgradeInfo: state.cluster.downgrade}),
    // Only some releases report the job, and a restored cluster has one that is not in its log.
    view: ({downgradeInfo}: Partial<StatusResponse>) =>
      reportsDowngrade(state) ? {downgradeEnabled: downgradeInfo?.enabled === true} : {},
  }),
  '/etcdserverpb.Maintenance/Defragment': guarded('defragment'),
  '/etcdserverpb.Maintenance/Hash': guarded('hash'),
  '/etcdserverpb.Maintenance/Snapshot': guarded('snapshot'),
  '/etcdserverpb.Auth/Authenticate': (request: AuthenticateRequest, state) => ({
    refusal: () => loginRefusal(state, request),
    proposal: {kind: 'authenticate', request: {...request, simpleToken: ''}},
    view: () => ({}),
  }),
  '/etcdserverpb.Auth/AuthEnable': proposed('auth-enable'),
  '/etcdserverpb.Auth/AuthDisable': proposed('auth-disable'),
  '/etcdserverpb.Auth/AuthStatus': proposed('auth-status'),
  '/etcdserverpb.Auth/UserAdd': proposed('auth-user-add'),
  '/etcdserverpb.Auth/UserGet': proposed('auth-user-get'),
  '/etcdserverpb.Auth/UserList': proposed('auth-user-list'),
  '/etcdserverpb.Auth/UserDelete': proposed('auth-user-delete'),
  '/etcdserverpb.Auth/UserChangePassword': proposed('auth-user-change-password'),
  '/etcdserverpb.Auth/UserGrantRole': proposed('auth-user-grant-role'),
  '/etcdserverpb.Auth/UserRevokeRole': proposed('auth-user-revoke-role'),
  '/etcdserverpb.Auth/RoleAdd': proposed('auth-role-add'),
  '/etcdserverpb.Auth/RoleGet': proposed('auth-role-get'),
  '/etcdserverpb.Auth/RoleList': proposed('auth-role-list'),
  '/etcdserverpb.Auth/RoleDelete': proposed('auth-role-delete'),
  '/etcdserverpb.Auth/RoleGrantPermission': proposed('auth-role-grant-permission'),
  '/etcdserverpb.Auth/RoleRevokePermission': proposed('auth-role-revoke-permission'),
};

const NO_HEADER = {id: NO_LEASE, username: '', authRevision: 0};

/** Equal for a request and its entry, so without what the server has replaced or added: hashes, tokens, ids of members. */
export function keyOfProposal(proposal: Proposal): string {
  const {kind} = proposal;
  switch (kind) {
    case 'authenticate':
    case 'auth-user-change-password':
      return `${kind} ${proposal.request.name}`;
    case 'auth-user-add':
      return `${kind} ${proposal.request.options?.noPassword === true} ${proposal.request.name}`;
    case 'lease-grant':
      return `${kind} ${proposal.request.ttl} ${proposal.request.id}`;
    case 'member-add':
    case 'member-remove':
    case 'member-update':
    case 'member-promote': {
      const {id, peerUrls, isLearner} = proposal.request as Partial<Member>;
      return JSON.stringify([kind, kind === 'member-add' ? isLearner : id, peerUrls]);
    }
    default: {
      const bytes = encodeInternalRaftRequest(raftRequest(NO_HEADER, proposal));
      return `${kind} ${bytes.length} ${crc32c(0, bytes)}`;
    }
  }
}

/** The keys of the requests that can have led to the entry. A server chooses the id of a lease that has none. */
export const keysOfEntry = (proposal: Proposal): string[] =>
  (proposal.kind === 'lease-grant'
    ? [proposal, {...proposal, request: {...proposal.request, id: NO_LEASE}}]
    : [proposal]
  ).map(keyOfProposal);
