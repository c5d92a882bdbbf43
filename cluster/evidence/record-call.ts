// cluster/evidence/record-call.ts: what one call adds to the history, for simulated clients and real ones.
// Calls that concern the key-value store become operations, also the writes that members make for locks and elections. Leases are recorded too.

import type {LeaseId} from '../../base/ids.ts';
import {rpcNameOf} from '../../base/rpcs.ts';
import type {CallOutcome} from '../../history/call-log.ts';
import type {KvRequest, Outcome} from '../../history/operation.ts';
import {INTERMEDIARY_CLIENT, type OwnKeyPackage, packageFor, packageMethod} from '../../history/package-calls.ts';
import {FIRST_PLANNED_CLIENT} from '../../history/program-log.ts';
import type {Call, CallResult} from '../../server-core/client/client.ts';
import {effectBehindProxy} from '../../server-core/client/effects.ts';
import type {LockRequest, ResignRequest} from '../../server-core/etcdserverpb/concurrency-messages.ts';
import {SESSION_TTL_S} from '../../server-core/etcdserverpb/concurrency-requests.ts';
import type {
  LeaseGrantRequest,
  LeaseGrantResponse,
  LeaseKeepAliveRequest,
  LeaseKeepAliveResponse,
} from '../../server-core/etcdserverpb/lease-messages.ts';
import type {Method} from '../../server-core/etcdserverpb/rpc.ts';
import {NO_LEASE} from '../../server-core/etcdserverpb/types.ts';
import {asReadBy} from '../../server-core/mvcc/known-fields.ts';
import {loggedFields} from './auth-calls.ts';
import type {Recorder} from './recorder.ts';
import {afterAnswer, whenCalled} from './server-writes.ts';
import {kvRequestOf, memberAt, outcomeOf} from './translate.ts';

/** Who makes a call, and where it is recorded. */
export interface Caller {
  readonly recorder: Recorder;
  /** Its number in the history. */
  readonly client: number;
  /** Undefined: it has none. */
  readonly user: string | undefined;
}

/** A write that a member made for the client: it may have taken effect at any time since the call. */
const BY_MEMBER: Outcome = {kind: 'error', error: 'written by the member for its client', effect: 'unknown'};

/** The outcome of a call as the record has it. */
export function callOutcomeOf(result: CallResult): CallOutcome {
  if (result.kind === 'ok') {
    const member = memberAt(result.endpoint);
    return {kind: 'ok', response: loggedFields(result.response), ...(member !== '' && {member})};
  }
  const {code, message, effect} = result;
  return {kind: 'error', error: `${code}: ${message}`, effect};
}

/** bcrypt repeats a password with a zero byte after each copy, so `a` and `a\0a` are one password, and so are none and `\0`. */
function asBcryptReads(password: string): string {
  const [first = '', ...others] = password.split('\0');
  return others.every((one) => one === first) ? first : password;
}

/** Records a call that is no operation on keys. Returns what records its result. */
export function logCall(
  {recorder, client, user}: Caller,
  method: string,
  request: object,
): (outcome: CallOutcome) => void {
  const password = asBcryptReads((request as {readonly password?: string}).password ?? '');
  const secret = password === '' ? {} : {passwordNumber: recorder.passwordNumber(password)};
  const call = {client, method, request: {...loggedFields(request), ...secret}};
  return recorder.log(user === undefined ? call : {...call, user});
}

/** Records a unary call that is sent now. Returns what records its result. */
export function recordCall(caller: Caller, {method, request}: Call, isStreamed = false): (result: CallResult) => void {
  const {recorder, client, user} = caller;
  // Options that a release does not support have no effect there.
  const {oldestRelease} = recorder;
  const readBy = (release: string | undefined): KvRequest | undefined => {
    const read = kvRequestOf(method, asReadBy(release, method, request));
    return read !== undefined && isStreamed ? {...read, streamed: true} : read;
  };
  const known = readBy(oldestRelease);
  const calledUs = recorder.now();
  const isOfCaller =
    client >= (recorder.through?.firstCaller ?? FIRST_PLANNED_CLIENT) &&
    client !== INTERMEDIARY_CLIENT &&
    user === undefined;
  const own = known !== undefined && isOfCaller ? packageFor(recorder.through?.package, known) : undefined;
  if (known !== undefined && own !== undefined) return recordPackageCall(caller, own, known);
  if (known !== undefined) {
    const id = recorder.call(client, known, calledUs, user);
    return (seen) => {
      const result = ofMember(recorder, method, seen);
      const release =
        (result.kind === 'ok' ? recorder.releaseOf(memberAt(result.endpoint)) : undefined) ?? oldestRelease;
      const read = release === oldestRelease ? known : (readBy(release) ?? known);
      recorder.returned(id, outcomeOf(read, ofMember(recorder, method, withHeader(recorder, method, seen))), read);
    };
  }
  const logged = logCall(caller, rpcNameOf(method), request);
  const byMember = whenCalled(method, request).map((write) => recorder.call(client, write));
  return (result) => {
    for (const write of byMember) recorder.returned(write, BY_MEMBER);
    // The member has a session of its own for the call, which may renew the lease once.
    if (byMember.length > 0) recorder.renewing(sessionOf(request));
    logged(callOutcomeOf(ofMember(recorder, method, result)));
    if (result.kind === 'ok') {
      const {writes, granted} = afterAnswer(method, request, result.response);
      recordMemberWrites(caller, writes, calledUs);
      if (granted !== undefined) recorder.lease({lease: granted, ttl: SESSION_TTL_S, calledUs});
    }
    if (method === '/etcdserverpb.Lease/LeaseGrant')
      recordGrant(recorder, request as LeaseGrantRequest, result, calledUs);
  };
}

/** It is no operation, because the history has what the package sends for it. */
function recordPackageCall(caller: Caller, name: OwnKeyPackage, request: KvRequest): (result: CallResult) => void {
  const logged = logCall(caller, packageMethod(name), request);
  return (result) => {
    const outcome = outcomeOf(request, result);
    logged(outcome.kind === 'ok' ? {kind: 'ok', response: loggedFields(outcome.response)} : outcome);
  };
}

/** The checks need the member that has answered, and not the client or proxy in between. */
export function ofMember({through}: Recorder, method: Method, result: CallResult): CallResult {
  if (result.kind === 'error') {
    const isOfProxy = through?.program === 'grpc-proxy' && result.code === 'Unknown';
    return isOfProxy ? {...result, effect: effectBehindProxy(result, method)} : result;
  }
  const endpoint = through?.memberBehind(result.endpoint, result.response);
  return endpoint === undefined ? result : {...result, endpoint};
}

/** The chunks of a RangeStream can lack it. Such a response has no revision, and so no place among the operations. */
function withHeader(recorder: Recorder, method: Method, result: CallResult): CallResult {
  if (result.kind === 'error' || Reflect.get(result.response, 'header') !== undefined) return result;
  recorder.unexpected(memberAt(result.endpoint), {method: rpcNameOf(method), problem: 'no-header'});
  return {kind: 'error', code: 'Internal', message: 'the response has no header', effect: 'unknown'};
}

/** Writes that a member has made for the client since `calledUs`. */
export function recordMemberWrites({recorder, client}: Caller, writes: readonly KvRequest[], calledUs: number): void {
  for (const write of writes) recorder.returned(recorder.call(client, write, calledUs), BY_MEMBER);
}

/** The lease of the session in a request of the Lock or Election service. */
function sessionOf(request: object): LeaseId {
  const {lease, leader} = request as Partial<LockRequest & ResignRequest>;
  return lease ?? leader?.lease ?? NO_LEASE;
}

function recordGrant(recorder: Recorder, {id, ttl}: LeaseGrantRequest, result: CallResult, calledUs: number): void {
  if (result.kind === 'ok') {
    const granted = result.response as LeaseGrantResponse;
    recorder.lease({lease: granted.id, ttl: granted.ttl, calledUs});
  } else if (result.effect === 'unknown' && id !== NO_LEASE)
    recorder.lease({lease: id, ttl: Math.max(0, ttl), calledUs}, false);
}

/** Records the messages of one stream of keep-alives. */
export class RecordedRenewals {
  /** A member answers in order, and grpc-proxy in order for each lease. */
  readonly unanswered: {readonly id: LeaseId; readonly sentUs: number}[] = [];
  private readonly recorder: Recorder;
  private readonly member: string;

  constructor(recorder: Recorder, member: string) {
    this.recorder = recorder;
    this.member = member;
  }

  sent(message: object): void {
    const {id} = message as LeaseKeepAliveRequest;
    this.recorder.renewing(id);
    this.unanswered.push({id, sentUs: this.recorder.now()});
  }

  received(message: object): void {
    const {id, ttl: sentTtl} = message as LeaseKeepAliveResponse;
    // For a lease that has ended, grpc-proxy answers with the -1 of TimeToLive. clientv3 takes that like a member's 0.
    const ttl = Math.max(0, sentTtl);
    const {recorder, unanswered} = this;
    const at = unanswered.findIndex((one) => one.id === id);
    const [request] = at < 0 ? [] : unanswered.splice(at, 1);
    if (request !== undefined) return recorder.renewed(id, {sentUs: request.sentUs, returnUs: recorder.now(), ttl});
    recorder.unexpected(this.member, {method: 'Lease/LeaseKeepAlive', problem: 'unrequested'});
  }
}
