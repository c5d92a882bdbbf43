// server-core/client/effects.ts: what an error shows about a write: did it certainly not take place, or may it have?
// The checkers rely on `none`, so each case has a proof in the servers' source (v3.3.25 to v3.6.0), and everything else
// is `unknown`. The cases of `none`:
// - Rejected before a proposal: validation (api/v3rpc key.go), interceptors (no leader, not capable, learner), the
//   token, request size and apply backlog in processInternalRaftRequestOnce, which all come before raft's Propose.
// - raft dropped the proposal: node.stepWait returns ErrProposalDropped if the member's own raft did not append or
//   forward it.
// - Rejected when applied. Appliers check permission, lease, revision and ignore flags before they write (apply.go,
//   txn.go: a failure after the first write of a transaction panics), and every member returns the same error.
// Not a proof: "database space exceeded". Without an alarm quotaApplierV3 applies the request and then returns this
// error.
// Not a proof: an error of the lock and election services; their calls are several writes and any one may have failed.
import type {Method} from '../api/payloads.ts';
import {errorsOf} from '../rpctypes/by-release.ts';
import type {GrpcCode} from '../rpctypes/code.ts';
import type {RpcError} from '../rpctypes/error.ts';
import * as errors from '../rpctypes/errors.ts';
import {
  ERR_CORRUPT,
  ERR_NO_LEADER,
  ERR_PROPOSAL_DROPPED,
  ERR_TOO_MANY_REQUESTS,
  ERR_UNHEALTHY,
} from '../rpctypes/errors.ts';
import {isSizeError} from '../rpctypes/grpc-errors.ts';

export type Effect = 'none' | 'unknown';

/** Codes that only validations, lookups and permission checks give, whatever the message. */
const REFUSAL_CODES: ReadonlySet<string> = new Set<GrpcCode>([
  'InvalidArgument',
  'NotFound',
  'AlreadyExists',
  'PermissionDenied',
  'Unauthenticated',
  'FailedPrecondition',
  'OutOfRange',
  'Unimplemented',
]);

const keyOf = ({code, message}: RpcError): string => `${code} ${message}`;

/** From 3.6 on their code alone is a proof. */
const {notCapable, notForLearner} = errorsOf('3.5.2');
/** Errors whose code is also used for failures with an unknown result. */
const REFUSALS: ReadonlySet<string> = new Set(
  [
    ERR_NO_LEADER, // interceptor.go: before the handler; waitLeader: before a lease is renewed
    notCapable, // interceptor.go
    notForLearner, // interceptor.go
    ERR_UNHEALTHY, // server.go mayAddMember, mayRemoveMember: before the proposal
    ERR_TOO_MANY_REQUESTS, // processInternalRaftRequestOnce: before the proposal
    ERR_CORRUPT, // applierV3Corrupt: instead of applying
    ERR_PROPOSAL_DROPPED,
  ].map(keyOf),
);

/** A call that is several writes on the server's side. */
const isComposite = (method: Method | undefined): boolean =>
  method !== undefined && (method.startsWith('/v3lockpb.') || method.startsWith('/v3electionpb.'));

/** The effect that a write may have had when a server answered this to it. */
export function effectOf(error: RpcError, method?: Method): Effect {
  const {code} = error;
  if (isComposite(method)) return code === 'Unimplemented' ? 'none' : 'unknown';
  if (REFUSAL_CODES.has(code) || REFUSALS.has(keyOf(error))) return 'none';
  if (code !== 'ResourceExhausted') return 'unknown';
  return isSizeError(error) ? 'none' : 'unknown';
}

const BY_MESSAGE: ReadonlyMap<string, RpcError> = new Map(
  Object.values(errors).flatMap((one) => (typeof one === 'object' && 'message' in one ? [[one.message, one]] : [])),
);

/**
 * The same for an error with the code Unknown from grpc-proxy, which may have the message of a member. Its client repeats a revocation,
 * so the error may be that of a second attempt.
 */
export function effectBehindProxy(error: RpcError, method: Method): Effect {
  if (method === '/etcdserverpb.Lease/LeaseRevoke') return 'unknown';
  return effectOf(BY_MESSAGE.get(error.message) ?? error, method);
}
