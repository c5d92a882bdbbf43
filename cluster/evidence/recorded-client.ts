// cluster/evidence/recorded-client.ts: a client whose calls that concern the key-value store become operations of the history: those of a case,
// and those of the locks and elections that it uses. Leases and their renewals are recorded too.

import type {LeaseId} from '../../base/ids.ts';
import type {Env} from '../../env/env.ts';
import type {Fiber} from '../../env/fiber.ts';
import {sleepUs} from '../../env/fiber.ts';
import {type CallOutcome, TOKEN_OWNER} from '../../history/call-log.ts';
import {describeStepFailure} from '../../history/findings/step-failure.ts';
import type {Outcome} from '../../history/operation.ts';
import type {CallContext} from '../../server-core/client/call-context.ts';
import type {Call, CallResult, ClientOptions} from '../../server-core/client/client.ts';
import {Client} from '../../server-core/client/client.ts';
import {ClientStream} from '../../server-core/client/client-stream.ts';
import type {User} from '../../server-core/client/credentials.ts';
import type {AuthenticateRequest} from '../../server-core/etcdserverpb/auth-messages.ts';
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
import type {RpcError} from '../../server-core/rpctypes/error.ts';
import {readSnapshot} from '../etcdctl/commands.ts';
import {loggedFields} from './auth-calls.ts';
import {seenInSnapshot} from './received-snapshot.ts';
import type {Recorder} from './recorder.ts';
import type {LateWrites} from './server-writes.ts';
import {afterAnswer, whenCalled} from './server-writes.ts';
import {kvRequestOf, memberAt, outcomeOf} from './translate.ts';

/** Calls that contain the password of a user, and succeed only if it is the current one from then on. */
const WITH_PASSWORD: readonly Method[] = [
  '/etcdserverpb.Auth/UserAdd',
  '/etcdserverpb.Auth/UserChangePassword',
  '/etcdserverpb.Auth/Authenticate',
];

/** A write that a member made for the client: it may have taken effect at any time since the call. */
const BY_MEMBER: Outcome = {kind: 'error', error: 'written by the member for its client', effect: 'unknown'};

/** How often a held call looks whether it can start. */
const HELD_US = 50_000;

/** The lease of the session in a request of the Lock or Election service. */
function sessionOf(request: object): LeaseId {
  const {lease, leader} = request as Partial<LockRequest & ResignRequest>;
  return lease ?? leader?.lease ?? NO_LEASE;
}

/** The outcome of a call as the record has it. */
export function callOutcomeOf(result: CallResult): CallOutcome {
  if (result.kind === 'ok') {
    return {kind: 'ok', response: loggedFields(result.response), member: memberAt(result.endpoint)};
  }
  const {code, message, effect} = result;
  return {kind: 'error', error: `${code}: ${message}`, effect};
}

/** As the history names the user of a client; undefined: it has none. */
export const userNameOf = ({user, token}: Pick<ClientOptions, 'user' | 'token'>): string | undefined =>
  user?.name ?? (token === undefined ? undefined : TOKEN_OWNER);

export class RecordedClient extends Client {
  private readonly recorder: Recorder;
  private readonly index: number;
  private readonly isHeld: () => boolean;

  /** `index`: the client's number in the history. While `isHeld`, calls wait before they are sent. */
  constructor(
    env: Env,
    options: ClientOptions,
    recorder: Recorder,
    index: number,
    isHeld: () => boolean = () => false,
  ) {
    super(env, options);
    this.recorder = recorder;
    this.index = index;
    this.isHeld = isHeld;
  }

  override *login(): Fiber<RpcError | undefined> {
    const failure = yield* super.login();
    // While authentication is disabled, any password succeeds.
    if (failure === undefined && this.options.user?.name === 'root') this.recorder.root ??= this.options.user;
    return failure;
  }

  protected override *authenticate(request: AuthenticateRequest, context: CallContext): Fiber<CallResult> {
    const logged = this.log('Auth/Authenticate', request);
    const result = yield* super.authenticate(request, context);
    logged(callOutcomeOf(result));
    return result;
  }

  override *call(call: Call): Fiber<CallResult> {
    const {method, request} = call;
    const {recorder} = this;
    while (this.isHeld()) yield* sleepUs(this.env.clock, HELD_US);
    // Options that a release does not support have no effect there.
    const {oldestRelease} = recorder;
    const known = kvRequestOf(method, asReadBy(oldestRelease, method, request));
    const user = userNameOf(this.options);
    const id = known === undefined ? undefined : recorder.call(this.index, known, recorder.now(), user);
    const logged = known === undefined ? this.log(method.slice(method.lastIndexOf('.') + 1), request) : undefined;
    const calledUs = recorder.now();
    const byMember = whenCalled(method, request).map((write) => recorder.call(this.index, write));
    const result = yield* super.call(call);
    for (const write of byMember) recorder.returned(write, BY_MEMBER);
    // The member has a session of its own for the call, which may renew the lease once.
    if (byMember.length > 0) recorder.renewing(sessionOf(request));
    logged?.(callOutcomeOf(result));
    if (result.kind === 'ok') {
      this.writtenByMember(afterAnswer(method, request, result.response), calledUs);
      if (WITH_PASSWORD.includes(method)) this.seenPassword(request as User);
    }
    if (known !== undefined && id !== undefined) {
      const release =
        (result.kind === 'ok' ? recorder.releaseOf(memberAt(result.endpoint)) : undefined) ?? oldestRelease;
      const read =
        release === oldestRelease ? known : (kvRequestOf(method, asReadBy(release, method, request)) ?? known);
      recorder.returned(id, outcomeOf(read, result), read);
    } else if (method === '/etcdserverpb.Lease/LeaseGrant')
      this.granted(request as LeaseGrantRequest, result, calledUs);
    return result;
  }

  /** A token can become invalid while its owner waits for a lock. The member then writes the same again. */
  protected override repeatsWithNewToken({method, request}: Call): void {
    this.env.trace.mark(`client: ${method} repeated with a new token`);
    this.writtenByMember({writes: whenCalled(method, request)}, this.recorder.now());
  }

  /** Reads a snapshot and records what it holds. */
  *saveSnapshot(): Fiber<void> {
    const logged = this.log('Maintenance/Snapshot', {});
    const saved = yield* readSnapshot(this.env, this, this.contextOf({}));
    if ('kind' in saved) return logged({kind: 'error', error: describeStepFailure(saved), effect: 'none'});
    logged({kind: 'ok', response: seenInSnapshot(saved)});
  }

  /** Records a call that is no operation on keys. Returns what records its result. */
  log(method: string, request: object): (outcome: CallOutcome) => void {
    const user = userNameOf(this.options);
    const {password = ''} = request as {readonly password?: string};
    const secret = password === '' ? {} : {passwordNumber: this.recorder.passwordNumber(password)};
    const call = {client: this.index, method, request: {...loggedFields(request), ...secret}};
    return this.recorder.log(user === undefined ? call : {...call, user});
  }

  private seenPassword({name, password}: User): void {
    if (name === 'root' && password !== '') this.recorder.root = {name, password};
  }

  private writtenByMember({writes, granted}: LateWrites, calledUs: number): void {
    const {recorder} = this;
    for (const write of writes) recorder.returned(recorder.call(this.index, write, calledUs), BY_MEMBER);
    if (granted !== undefined) recorder.lease({lease: granted, ttl: SESSION_TTL_S, calledUs});
  }

  private granted({id, ttl}: LeaseGrantRequest, result: CallResult, calledUs: number): void {
    if (result.kind === 'ok') {
      const granted = result.response as LeaseGrantResponse;
      this.recorder.lease({lease: granted.id, ttl: granted.ttl, calledUs});
    } else if (result.effect === 'unknown' && id !== NO_LEASE) this.recorder.lease({lease: id, ttl, calledUs}, false);
  }

  override *openStream(method: Method, requiresLeader: boolean, context: CallContext): Fiber<ClientStream | RpcError> {
    const stream = yield* super.openStream(method, requiresLeader, context);
    if (method !== '/etcdserverpb.Lease/LeaseKeepAlive' || !(stream instanceof ClientStream)) return stream;
    const {recorder} = this;
    // Requests are answered in order.
    const sent: number[] = [];
    stream.observer = {
      sent: (message) => {
        recorder.renewing((message as LeaseKeepAliveRequest).id);
        sent.push(recorder.now());
      },
      received: (message) => {
        const {id, ttl} = message as LeaseKeepAliveResponse;
        const sentUs = sent.shift();
        if (sentUs !== undefined) recorder.renewed(id, {sentUs, returnUs: recorder.now(), ttl});
      },
    };
    return stream;
  }
}
