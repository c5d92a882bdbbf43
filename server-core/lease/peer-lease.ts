// server-core/lease/peer-lease.ts: lease requests between members: other members forward them to the leader over the
// peer port.
// etcd: lease/leasehttp/http.go. Both ends are here. Requests are POSTs; other methods do not occur.
// Not modelled: a request without its inner message, which crashes the real handler; no member sends one.
import {toBytes} from '../../base/byte-string.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {LeaseId} from '../../base/ids.ts';
import {WireError} from '../../base/wire.ts';
import type {LeaseTimeToLiveRequest, LeaseTimeToLiveResponse} from '../etcdserverpb/lease-messages.ts';
import {
  leaseInternalRequest,
  leaseInternalResponse,
  leaseKeepAliveRequest,
  leaseKeepAliveResponse,
  leaseTimeToLiveRequest,
  leaseTimeToLiveResponse,
} from '../etcdserverpb/lease-messages.ts';
import type {Message} from '../etcdserverpb/message.ts';
import {revisionHeader} from '../etcdserverpb/types.ts';
import {type Answer, ok} from '../rpctypes/error.ts';
import {ERR_LEASE_NOT_FOUND, ERR_NOT_PRIMARY, ownText} from '../rpctypes/errors.ts';
import type {Lease} from './lease.ts';
import type {LeaseHost, PeerAnswer} from './ports.ts';
import {LEASE_INTERNAL_PATH, LEASE_PATH} from './ports.ts';

/** Bytes that a request may have. */
const REQUEST_SIZE_MAX = 64 * 1024;
const STATUS_OK = 200;
const STATUS_BAD_REQUEST = 400;
const STATUS_NOT_FOUND = 404;
const STATUS_REQUEST_TIMEOUT = 408;
const STATUS_TOO_LARGE = 413;
const STATUS_INTERNAL = 500;
const NOT_FOUND_TEXT = ownText(ERR_LEASE_NOT_FOUND);

/** Go's http.Error: the text and a line feed. */
function failure(status: number, text: string): PeerAnswer {
  return {status, body: toBytes(`${text}\n`)};
}

/** Answers another member's question. Paths are LEASE_PATH and LEASE_INTERNAL_PATH. etcd: leaseHandler.ServeHTTP. */
export function* handlePeerLease<Caller>(host: LeaseHost<Caller>, path: string, body: Uint8Array): Fiber<PeerAnswer> {
  if (host.behaviours.limitsPeerRequests && body.length > REQUEST_SIZE_MAX) {
    return failure(STATUS_TOO_LARGE, 'request body too large');
  }
  if (path === LEASE_PATH) return yield* handleRenew(host, body);
  if (path === LEASE_INTERNAL_PATH) return yield* handleTimeToLive(host, body);
  return failure(STATUS_BAD_REQUEST, `unknown request path "${path}"`);
}

function* handleRenew<Caller>(host: LeaseHost<Caller>, body: Uint8Array): Fiber<PeerAnswer> {
  const request = decodeOr(leaseKeepAliveRequest, body);
  if (request === undefined) return failure(STATUS_BAD_REQUEST, 'error unmarshalling request');
  const late = yield* waitForApply(host);
  if (late !== undefined) return late;
  const {failpoints} = host.env;
  if (failpoints.armed) yield* failpoints.hit('beforeServeHTTPLeaseRenew');
  const renewed = yield* host.lessor.renew(request.id);
  if (renewed === ERR_LEASE_NOT_FOUND) return failure(STATUS_NOT_FOUND, NOT_FOUND_TEXT);
  if (renewed.kind === 'error') return failure(STATUS_BAD_REQUEST, renewed.message);
  const response = leaseKeepAliveResponse.make({id: request.id, ttl: renewed.response});
  return {status: STATUS_OK, body: leaseKeepAliveResponse.encode(response)};
}

function* handleTimeToLive<Caller>(host: LeaseHost<Caller>, body: Uint8Array): Fiber<PeerAnswer> {
  const request = decodeOr(leaseInternalRequest, body)?.request;
  if (request === undefined) return failure(STATUS_BAD_REQUEST, 'error unmarshalling request');
  const late = yield* waitForApply(host);
  if (late !== undefined) return late;
  const {failpoints} = host.env;
  if (failpoints.armed) yield* failpoints.hit('beforeLookupWhenForwardLeaseTimeToLive');
  const lease = host.lessor.lookup(request.id);
  if (lease === undefined) return failure(STATUS_NOT_FOUND, NOT_FOUND_TEXT);
  if (lease.isDemoted) host.env.trace.mark('lease: TTL requested for a lease without expiry');
  if (host.behaviours.refusesDemotedTtl && lease.isDemoted) return failure(STATUS_INTERNAL, ERR_NOT_PRIMARY.message);
  if (lease.isDemoted && !host.behaviours.refusesDemotedTtl) host.env.trace.act('17506', {lease: lease.id});
  const response = describeLease(lease, request, host.env.clock.monotonicUs());
  return {status: STATUS_OK, body: leaseInternalResponse.encode({response})};
}

/** Every release waits here, even those that do not if a client contacts the leader directly. */
function* waitForApply<Caller>(host: LeaseHost<Caller>): Fiber<PeerAnswer | undefined> {
  if ((yield* host.waitAppliedIndex()) === undefined) return undefined;
  return failure(STATUS_REQUEST_TIMEOUT, 'waiting for node to catch up its applied index has timed out');
}

/** A lease as a time-to-live answer shows it; the header is empty. */
export function describeLease(lease: Lease, request: LeaseTimeToLiveRequest, nowUs: number): LeaseTimeToLiveResponse {
  return leaseTimeToLiveResponse.make({
    header: revisionHeader(0),
    id: lease.id,
    ttl: lease.remainingSeconds(nowUs),
    grantedTtl: lease.ttl,
    keys: request.keys ? lease.keys() : [],
  });
}

/** Requests a renewal from the leader; undefined if the request must be repeated. etcd: RenewHTTP. */
export function* renewAtLeader<Caller>(
  host: LeaseHost<Caller>,
  id: LeaseId,
  timeoutUs: number,
): Fiber<Answer<number> | undefined> {
  const body = leaseKeepAliveRequest.encode({id});
  const answer = yield* host.askLeader(LEASE_PATH, body, timeoutUs);
  if (answer?.status === STATUS_NOT_FOUND) return ERR_LEASE_NOT_FOUND;
  const response = decodeAnswer(leaseKeepAliveResponse, answer);
  return response?.id === id ? ok(response.ttl) : undefined;
}

/** Requests a time-to-live from the leader; undefined if the request must be repeated. etcd: TimeToLiveHTTP. */
export function* timeToLiveAtLeader<Caller>(
  host: LeaseHost<Caller>,
  request: LeaseTimeToLiveRequest,
  timeoutUs: number,
): Fiber<Answer<LeaseTimeToLiveResponse> | undefined> {
  const body = leaseInternalRequest.encode({request: leaseTimeToLiveRequest.make(request)});
  const answer = yield* host.askLeader(LEASE_INTERNAL_PATH, body, timeoutUs);
  if (answer?.status === STATUS_NOT_FOUND) return ERR_LEASE_NOT_FOUND;
  const response = decodeAnswer(leaseInternalResponse, answer)?.response;
  return response?.id === request.id ? ok(response) : undefined;
}

function decodeAnswer<T>(message: Message<T>, answer: PeerAnswer | undefined): T | undefined {
  return answer?.status === STATUS_OK ? decodeOr(message, answer.body) : undefined;
}

function decodeOr<T>(message: Message<T>, bytes: Uint8Array): T | undefined {
  try {
    return message.decode(bytes);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
