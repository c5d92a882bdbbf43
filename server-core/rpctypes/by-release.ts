// server-core/rpctypes/by-release.ts: errors whose code or text depends on the release, and the errors of 3.0.
import {switchesOf} from '../release/ledger/change.ts';
import {GRPC_CHANGES} from '../release/ledger/grpc.ts';
import {type RpcError, rpcError, unmapped} from './error.ts';
import {
  ERR_AUTH_OLD_REVISION,
  ERR_INVALID_AUTH_TOKEN,
  ERR_LEASE_EXISTS,
  ERR_NO_LEADER,
  ERR_NO_SPACE,
  ERR_NOT_ENOUGH_STARTED,
  ERR_PERMISSION_DENIED,
  ERR_STOPPED,
  ERR_TIMEOUT,
  ERR_TIMEOUT_CONNECTION_LOST,
  ERR_TIMEOUT_LEADER_FAIL,
  ownText,
} from './errors.ts';

export interface ReleaseErrors {
  /** The cluster's version does not allow the API yet. */
  readonly notCapable: RpcError;
  readonly notForLearner: RpcError;
  readonly versionUnavailable: RpcError;
  /** v3rpc/util.go does not map it before 3.4.19 and 3.5.2. */
  readonly authOldRevision: RpcError;
}

export const NOT_FOR_LEARNER = 'etcdserver: rpc not supported for learner';

const AUTH_OLD_REVISION_UNMAPPED = unmapped(ownText(ERR_AUTH_OLD_REVISION));

/** 3.6 changed the code of the first three from Unavailable to FailedPrecondition (#12985). */
function makeErrors(code: 'Unavailable' | 'FailedPrecondition', authOldRevision: RpcError): ReleaseErrors {
  return Object.freeze({
    notCapable: rpcError(code, 'etcdserver: not capable'),
    notForLearner: rpcError(code, NOT_FOR_LEARNER),
    versionUnavailable: rpcError(code, 'etcdserver: cluster version not found during downgrade'),
    authOldRevision,
  });
}

const SINCE_36 = makeErrors('FailedPrecondition', ERR_AUTH_OLD_REVISION);
const BEFORE_36 = makeErrors('Unavailable', ERR_AUTH_OLD_REVISION);
const BEFORE_MAPPING = makeErrors('Unavailable', AUTH_OLD_REVISION_UNMAPPED);

/** The errors of a server's release, and those in the table of a client of this release. */
export function errorsOf(release: string): ReleaseErrors {
  const {refusalsAreFailedPrecondition, mapsOldAuthRevision} = switchesOf(GRPC_CHANGES, release);
  if (refusalsAreFailedPrecondition) return SINCE_36;
  return mapsOldAuthRevision ? BEFORE_36 : BEFORE_MAPPING;
}

/** The server's own words in 3.0 for what clients read otherwise. */
const OWN_WORDS_30: ReadonlyMap<string, string> = new Map([
  [ERR_NO_SPACE.message, 'etcdserver: no space'],
  [ownText(ERR_INVALID_AUTH_TOKEN), ERR_INVALID_AUTH_TOKEN.message],
]);
/** Errors that the table of 3.0 has from 3.0.16 on. */
const UNAVAILABLE_FROM_3016: ReadonlySet<string> = new Set([
  ERR_NO_LEADER.message,
  ERR_STOPPED.message,
  ERR_TIMEOUT.message,
  ERR_TIMEOUT_LEADER_FAIL.message,
  ERR_TIMEOUT_CONNECTION_LOST.message,
]);
/** Errors that are in no table of 3.0 become Internal. */
const UNMAPPED_30: ReadonlySet<string> = new Set([ERR_INVALID_AUTH_TOKEN.message, ERR_NOT_ENOUGH_STARTED.message]);

/**
 * The error as 3.0 sends it. `isMapped`: the call goes through its table; others forward the error of the server, which
 * gRPC sends as Unknown. etcd 3.0: v3rpc/util.go (togRPCError), rpctypes/error.go.
 */
export function errorIn30(error: RpcError, isMapped: boolean, timeoutsAreUnavailable: boolean): RpcError {
  const {code, message} = error;
  if (isMapped && !timeoutsAreUnavailable && UNAVAILABLE_FROM_3016.has(message)) return rpcError('Internal', message);
  if (!isMapped && message !== ERR_LEASE_EXISTS.message) return unmapped(OWN_WORDS_30.get(message) ?? message);
  if (message === ERR_PERMISSION_DENIED.message) return rpcError('FailedPrecondition', message);
  return code === 'Unknown' || UNMAPPED_30.has(message) ? rpcError('Internal', message) : error;
}
