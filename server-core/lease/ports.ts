// server-core/lease/ports.ts: the functions of the server that the lease part uses. etcd: EtcdServer, as used by the
// lease calls in v3_server.go, revokeExpiredLeases and the checkpointer. `Caller` identifies the client for the host (a
// token, a user); this part only forwards it.
import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {LeaseId} from '../../base/ids.ts';
import type {LeaseCheckpointRequest, LeaseGrantRequest, LeaseRevokeRequest} from '../etcdserverpb/lease-messages.ts';
import type {ResponseHeader} from '../etcdserverpb/types.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import type {LeaseBehaviours} from './behaviours.ts';
import type {Lessor} from './lessor.ts';

/** What leases bring into the log; assignable to RaftRequestBody. */
export type LeaseProposal =
  | {readonly kind: 'lease-grant'; readonly request: LeaseGrantRequest}
  | {readonly kind: 'lease-revoke'; readonly request: LeaseRevokeRequest}
  | {readonly kind: 'lease-checkpoint'; readonly request: LeaseCheckpointRequest};

/** Peer paths of the leader. etcd: leasehttp.LeasePrefix, LeaseInternalPrefix. */
export type LeasePath = '/leases' | '/leases/internal';
export const LEASE_PATH: LeasePath = '/leases';
export const LEASE_INTERNAL_PATH: LeasePath = '/leases/internal';

/** An HTTP answer of a peer. */
export interface PeerAnswer {
  readonly status: number;
  readonly body: Uint8Array;
}

/** What one caller may do; each question answers undefined for yes. etcd: AuthStore's Is…Permitted with an AuthInfo. */
export interface CallerPermissions {
  readonly kind: 'permissions';
  admin(): RpcError | undefined;
  /** Reading this one key. */
  range(key: ByteString): RpcError | undefined;
  put(key: ByteString): RpcError | undefined;
}

/** The auth store as the lease calls need it. */
export interface LeaseAuth<Caller> {
  isEnabled(): boolean;
  /** auth revision: changes with every change of users and roles. */
  revision(): number;
  /** Only while enabled: who the caller is. An error for a bad token or none. etcd: AuthInfoFromCtx, ErrUserEmpty. */
  permissionsOf(caller: Caller): CallerPermissions | RpcError;
  /** For reports of acts, because it renews no token: the caller's user ('' for none), and what the stored roles allow it. */
  peek?(caller: Caller): {readonly user: ByteString; may(access: 'read' | 'write', key: ByteString): boolean};
}

export interface LeaseHost<Caller> {
  readonly env: Env;
  readonly lessor: Lessor;
  readonly behaviours: LeaseBehaviours;
  readonly auth: LeaseAuth<Caller>;
  /** etcd: ReqTimeout, 5 s and two election timeouts. */
  readonly requestTimeoutUs: number;
  /** Feature FastLeaseKeepAlive; where the release has none it means nothing. */
  readonly fastKeepAlive: boolean;
  /**
   * Brings a request into the log and waits for the response of its apply, whose header the host completes; undefined: without
   * credentials. etcd: raftRequestOnce.
   */
  propose<Response>(body: LeaseProposal, caller: Caller | undefined): Fiber<Answer<Response>>;
  /** Who the server itself is. etcd: AuthStore.WithRoot. */
  asRoot(): Caller;
  /** For an observer: the revocation of an expired lease is proposed now. */
  expired?(lease: LeaseId): void;
  /** According to this member. */
  isLeader(): boolean;
  /** Until a leader with a peer URL is known, looking again each election timeout; an error at that monotonic time. etcd: waitLeader. */
  waitLeader(untilUs: number): Fiber<RpcError | undefined>;
  /** Until this member has applied what is committed now, at most a second. etcd: waitAppliedIndex. */
  waitAppliedIndex(): Fiber<RpcError | undefined>;
  /**
   * A read-index round within the request timeout, after which this member is still the leader. etcd: ensureLeadership.
   */
  confirmLeadership(): Fiber<boolean>;
  /** This member has not applied all entries up to its commit index. */
  lags?(): boolean;
  /** The raft tick is younger than three ticks. etcd: isActive. */
  hasTicked(): boolean;
  /** POSTs to the peer URLs of the leader, one after the other until one is answered; undefined: none was. */
  askLeader(path: LeasePath, body: Uint8Array, timeoutUs: number): Fiber<PeerAnswer | undefined>;
  /** The header of an answer given now. */
  header(): ResponseHeader;
  /** A fresh positive id. etcd: the request id generator without its top bit. */
  drawId(): LeaseId;
}

/** Does this member trust its leadership where the fix of issue 15247 would wait for a quorum? */
export const skipsConfirmation = <Caller>(host: LeaseHost<Caller>): boolean =>
  !host.behaviours.confirmsLeadership && !host.hasTicked();

/** Does this member lead, as surely as its release wants to know? Issue 15247. */
export function* ensureLeadership<Caller>(host: LeaseHost<Caller>): Fiber<boolean> {
  const {confirmsLeadership, renewsThroughQuorum} = host.behaviours;
  if (!confirmsLeadership || (!renewsThroughQuorum && host.hasTicked())) return true;
  return yield* host.confirmLeadership();
}
