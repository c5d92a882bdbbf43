// server-core/rpctypes/errors.ts: every error of etcd's services, once. Sources: api/v3rpc/rpctypes/error.go (codes and
// texts for clients), v3rpc/util.go (togRPCError: which errors of the server are mapped to them).
// An error that is returned from several places is one object, so it can be compared with ===.
import {type RpcError, rpcError, unmapped} from './error.ts';

// KV
export const ERR_EMPTY_KEY = rpcError('InvalidArgument', 'etcdserver: key is not provided');
export const ERR_KEY_NOT_FOUND = rpcError('InvalidArgument', 'etcdserver: key not found');
export const ERR_VALUE_PROVIDED = rpcError('InvalidArgument', 'etcdserver: value is provided');
export const ERR_LEASE_PROVIDED = rpcError('InvalidArgument', 'etcdserver: lease is provided');
export const ERR_TOO_MANY_OPS = rpcError('InvalidArgument', 'etcdserver: too many operations in txn request');
export const ERR_DUPLICATE_KEY = rpcError('InvalidArgument', 'etcdserver: duplicate key given in txn request');
export const ERR_INVALID_SORT_OPTION = rpcError('InvalidArgument', 'etcdserver: invalid sort option');
export const ERR_COMPACTED = rpcError('OutOfRange', 'etcdserver: mvcc: required revision has been compacted');
export const ERR_FUTURE_REVISION = rpcError('OutOfRange', 'etcdserver: mvcc: required revision is a future revision');
/** A member whose quota is used up also answers this after it has applied the request (quotaApplierV3). */
export const ERR_NO_SPACE = rpcError('ResourceExhausted', 'etcdserver: mvcc: database space exceeded');
export const ERR_STREAM_SORT = rpcError('Unimplemented', 'RangeStream does not support custom sort orders');
export const ERR_STREAM_FILTER = rpcError('Unimplemented', 'RangeStream does not support revision filters');

// Leases
export const ERR_LEASE_NOT_FOUND = rpcError('NotFound', 'etcdserver: requested lease not found');
export const ERR_LEASE_EXISTS = rpcError('FailedPrecondition', 'etcdserver: lease already exists');
export const ERR_LEASE_TTL_TOO_LARGE = rpcError('OutOfRange', 'etcdserver: too large lease TTL');
/** lease.ErrNotPrimary. */
export const ERR_NOT_PRIMARY = unmapped('not a primary lessor');

// Watches
export const ERR_WATCH_CANCELED = rpcError('Canceled', 'etcdserver: watch canceled');

// Members and versions
export const ERR_MEMBER_EXISTS = rpcError('FailedPrecondition', 'etcdserver: member ID already exist');
export const ERR_PEER_URL_EXISTS = rpcError('FailedPrecondition', 'etcdserver: Peer URLs already exists');
export const ERR_MEMBER_BAD_URLS = rpcError('InvalidArgument', 'etcdserver: given member URLs are invalid');
export const ERR_MEMBER_NOT_FOUND = rpcError('NotFound', 'etcdserver: member not found');
export const ERR_MEMBER_NOT_LEARNER = rpcError('FailedPrecondition', 'etcdserver: can only promote a learner member');
export const ERR_LEARNER_NOT_READY = rpcError(
  'FailedPrecondition',
  'etcdserver: can only promote a learner member which is in sync with leader',
);
export const ERR_TOO_MANY_LEARNERS = rpcError('FailedPrecondition', 'etcdserver: too many learner members in cluster');
/** Unknown: util.go maps it to the client's form of the error, which has no code (seen on 3.3.25, 3.4.23, 3.5.16). */
export const ERR_NOT_ENOUGH_STARTED = unmapped('etcdserver: re-configuration failed due to not enough started members');
export const ERR_UNHEALTHY = rpcError('Unavailable', 'etcdserver: unhealthy cluster');
export const ERR_WRONG_DOWNGRADE_FORMAT = rpcError(
  'InvalidArgument',
  'etcdserver: wrong downgrade target version format',
);
export const ERR_INVALID_DOWNGRADE_TARGET = rpcError('InvalidArgument', 'etcdserver: invalid downgrade target version');
export const ERR_DOWNGRADE_IN_PROCESS = rpcError(
  'FailedPrecondition',
  'etcdserver: cluster has a downgrade job in progress',
);
export const ERR_NO_INFLIGHT_DOWNGRADE = rpcError('FailedPrecondition', 'etcdserver: no inflight downgrade job');
export const ERR_UNKNOWN_ACTION = unmapped('etcdserver: unknown method');

// Raft and the leader
export const ERR_STOPPED = rpcError('Unavailable', 'etcdserver: server stopped');
export const ERR_TIMEOUT = rpcError('Unavailable', 'etcdserver: request timed out');
export const ERR_TIMEOUT_LEADER_FAIL = rpcError(
  'Unavailable',
  'etcdserver: request timed out, possibly due to previous leader failure',
);
export const ERR_TIMEOUT_CONNECTION_LOST = rpcError(
  'Unavailable',
  'etcdserver: request timed out, possibly due to connection lost',
);
export const ERR_TIMEOUT_WAIT_APPLIED = rpcError(
  'Unavailable',
  'etcdserver: request timed out, waiting for the applied index took too long',
);
export const ERR_TIMEOUT_LEADER_TRANSFER = unmapped('etcdserver: request timed out, leader transfer took too long');
export const ERR_LEADER_CHANGED = rpcError('Unavailable', 'etcdserver: leader changed');
export const ERR_NO_LEADER = rpcError('Unavailable', 'etcdserver: no leader');
export const ERR_NOT_LEADER = rpcError('FailedPrecondition', 'etcdserver: not leader');
export const ERR_BAD_LEADER_TRANSFEREE = rpcError('FailedPrecondition', 'etcdserver: bad leader transferee');
export const ERR_TOO_MANY_REQUESTS = rpcError('ResourceExhausted', 'etcdserver: too many requests');
export const ERR_REQUEST_TOO_LARGE = rpcError('InvalidArgument', 'etcdserver: request is too large');
export const ERR_CORRUPT = rpcError('DataLoss', 'etcdserver: corrupt cluster');
/** raft.ErrProposalDropped. */
export const ERR_PROPOSAL_DROPPED = unmapped('raft proposal dropped');

// Users and roles
export const ERR_ROOT_USER_NOT_EXIST = rpcError('FailedPrecondition', 'etcdserver: root user does not exist');
export const ERR_ROOT_ROLE_NOT_EXIST = rpcError('FailedPrecondition', 'etcdserver: root user does not have root role');
export const ERR_USER_ALREADY_EXIST = rpcError('FailedPrecondition', 'etcdserver: user name already exists');
export const ERR_USER_EMPTY = rpcError('InvalidArgument', 'etcdserver: user name is empty');
export const ERR_USER_NOT_FOUND = rpcError('FailedPrecondition', 'etcdserver: user name not found');
export const ERR_ROLE_ALREADY_EXIST = rpcError('FailedPrecondition', 'etcdserver: role name already exists');
export const ERR_ROLE_NOT_FOUND = rpcError('FailedPrecondition', 'etcdserver: role name not found');
export const ERR_ROLE_EMPTY = rpcError('InvalidArgument', 'etcdserver: role name is empty');
export const ERR_PERMISSION_NOT_GIVEN = rpcError('InvalidArgument', 'etcdserver: permission not given');
export const ERR_AUTH_FAILED = rpcError(
  'InvalidArgument',
  'etcdserver: authentication failed, invalid user ID or password',
);
export const ERR_PERMISSION_DENIED = rpcError('PermissionDenied', 'etcdserver: permission denied');
export const ERR_ROLE_NOT_GRANTED = rpcError('FailedPrecondition', 'etcdserver: role is not granted to the user');
export const ERR_PERMISSION_NOT_GRANTED = rpcError(
  'FailedPrecondition',
  'etcdserver: permission is not granted to the role',
);
export const ERR_AUTH_NOT_ENABLED = rpcError('FailedPrecondition', 'etcdserver: authentication is not enabled');
export const ERR_INVALID_AUTH_TOKEN = rpcError('Unauthenticated', 'etcdserver: invalid auth token');
export const ERR_INVALID_AUTH_MGMT = rpcError('InvalidArgument', 'etcdserver: invalid auth management');
export const ERR_AUTH_OLD_REVISION = rpcError('InvalidArgument', 'etcdserver: revision of auth store is old');
export const ERR_NO_PASSWORD_USER = unmapped('auth: authentication failed, password was given for no password user');
/** bcrypt.ErrPasswordTooLong. */
export const ERR_PASSWORD_TOO_LONG = unmapped('bcrypt: password length exceeds 72 bytes');
export const ERR_VERIFY_ONLY = unmapped('auth: token signing attempted with verify-only key');

// Locks and elections: api/v3lock, api/v3election, client/v3/concurrency.
export const ERR_LOCKED = unmapped('mutex: Locked by another session');
export const ERR_LOCK_RELEASED = unmapped('mutex: lock has already been released');
export const ERR_LOST_WATCHER = unmapped('lost watcher waiting for delete');
export const ERR_SESSION_EXPIRED = unmapped('mutex: session is expired');
export const ERR_ELECTION_NOT_LEADER = unmapped('election: not leader');
export const ERR_ELECTION_NO_LEADER = unmapped('election: no leader');
export const ERR_MISSING_LEADER_KEY = unmapped('"leader" field must be provided');

/** The server's own errors whose texts differ from those for clients. auth/store.go, mvcc/kvstore.go, membership/errors.go. */
const OWN_TEXTS: ReadonlyMap<string, string> = new Map(
  (
    [
      [ERR_COMPACTED, 'mvcc: required revision has been compacted'],
      [ERR_FUTURE_REVISION, 'mvcc: required revision is a future revision'],
      [ERR_LEASE_NOT_FOUND, 'lease not found'],
      [ERR_INVALID_DOWNGRADE_TARGET, 'invalid downgrade target'],
      [ERR_MEMBER_NOT_FOUND, 'membership: ID not found'],
      [ERR_MEMBER_NOT_LEARNER, 'membership: can only promote a learner member'],
      [ERR_TOO_MANY_LEARNERS, 'membership: too many learner members in cluster'],
      [ERR_ROOT_USER_NOT_EXIST, 'auth: root user does not exist'],
      [ERR_ROOT_ROLE_NOT_EXIST, 'auth: root user does not have root role'],
      [ERR_USER_ALREADY_EXIST, 'auth: user already exists'],
      [ERR_USER_EMPTY, 'auth: user name is empty'],
      [ERR_USER_NOT_FOUND, 'auth: user not found'],
      [ERR_ROLE_ALREADY_EXIST, 'auth: role already exists'],
      [ERR_ROLE_NOT_FOUND, 'auth: role not found'],
      [ERR_ROLE_EMPTY, 'auth: role name is empty'],
      [ERR_PERMISSION_NOT_GIVEN, 'auth: permission not given'],
      [ERR_AUTH_FAILED, 'auth: authentication failed, invalid user ID or password'],
      [ERR_PERMISSION_DENIED, 'auth: permission denied'],
      [ERR_ROLE_NOT_GRANTED, 'auth: role is not granted to the user'],
      [ERR_PERMISSION_NOT_GRANTED, 'auth: permission is not granted to the role'],
      [ERR_AUTH_NOT_ENABLED, 'auth: authentication is not enabled'],
      [ERR_INVALID_AUTH_TOKEN, 'auth: invalid auth token'],
      [ERR_INVALID_AUTH_MGMT, 'auth: invalid auth management'],
      [ERR_AUTH_OLD_REVISION, 'auth: revision in header is old'],
    ] as const
  ).map(([error, text]) => [error.message, text]),
);

/** The text of the server's own error, which some calls and the peer port send instead of the one for clients. */
export const ownText = ({message}: RpcError): string => OWN_TEXTS.get(message) ?? message;

/** The error as a call sends it that does not map errors. */
export const asOwn = (error: RpcError): RpcError => unmapped(ownText(error));
