// server-core/client/retry-policy.ts: which calls clientv3 makes again after which errors, and how long it waits in between.
// etcd: client/v3 retry.go, retry_interceptor.go (isSafeRetry), options.go, client.go (roundRobinQuorumBackoff).
import type {Random} from '../../base/random.ts';
import type {RpcError} from '../rpctypes/error.ts';
import type {ClientBehaviours} from './behaviours.ts';
import {asToldToUser, isContextError} from './call-errors.ts';

/** defaultUnaryMaxRetries: tries of one call, the first one included. */
export const TRIES_MAX = 100;
/** defaultBackoffWaitBetween, ± defaultBackoffJitterFraction of it. */
const WAIT_US = 25_000;
const WAIT_JITTER_US = 2_500;

/** What the old balancer said when nothing had been sent. The only errors after which a write is made again. */
const NOTHING_SENT: ReadonlySet<string> = new Set([
  'there is no address available',
  'there is no connection available',
]);

export interface RetryQuestion {
  readonly failure: RpcError;
  readonly isRepeatable: boolean;
  readonly endpointCount: number;
}

/** May the call be made again after this answer? The context's own end is the caller's to see. etcd: isSafeRetry. */
export function isSafeRetry(
  {failure, isRepeatable, endpointCount}: RetryQuestion,
  behaviours: ClientBehaviours,
): boolean {
  if (isContextError(failure)) return false;
  if (endpointCount > 1 && isKnownLearnerRefusal(failure, behaviours)) return true;
  if (failure.code !== 'Unavailable') return false;
  // The code on the wire and the one in the client's own table must both say so.
  if (isRepeatable) return asToldToUser(failure, behaviours).code === 'Unavailable';
  return NOTHING_SENT.has(failure.message);
}

/** Only in the form of the client's own release: 3.6 changed the code (#12985). */
function isKnownLearnerRefusal({code, message}: RpcError, {errors, triesAfterLearner}: ClientBehaviours): boolean {
  const {notForLearner} = errors;
  return triesAfterLearner && message === notForLearner.message && code === notForLearner.code;
}

/**
 * Microseconds to wait before the attempt (counted from 0): none until a quorum of endpoints was tried since the last
 * wait. etcd: roundRobinQuorumBackoff.
 */
export function backoffUs(random: Random, attempt: number, endpointCount: number): number {
  const quorum = Math.floor(endpointCount / 2) + 1;
  if (attempt === 0 || attempt % quorum !== 0) return 0;
  return WAIT_US - WAIT_JITTER_US + random.below(2 * WAIT_JITTER_US + 1);
}
