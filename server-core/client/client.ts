// server-core/client/client.ts: an etcd client: clientv3's handling of a call. Users: cluster/clients/traffic/traffic-client.ts and all
// other simulated clients; watches, leases and recipes are in watcher.ts, lease-client.ts and concurrency.ts, which use
// a Client. Sources: client/v3 client.go, retry_interceptor.go, options.go (3.3.25, 3.4.23, 3.5.16, 3.6.0). `release`
// is the client's own release; it may differ from the servers'.
// - Calls are distributed over the ready servers (balancer.ts). While none is ready a call waits, until its deadline
//   (WaitForReady); nothing has been sent then, so the effect is `none`.
// - A read, a grant and some others are repeated on Unavailable, immediately on the next server, and after each quorum
//   of servers with a pause of 25 ms ± 10 %, 100 attempts at most. A write is not, because it may have taken place
//   (retry-policy.ts).
// - If the *server* reports a cancellation or timeout, any call, a write too, is repeated until its own deadline.
// - An invalid token is replaced and the call repeated (credentials.ts).
// The `effect` of an error covers every attempt: it is `none` only if each one certainly had no effect (effects.ts).
import {addressOf} from '../../base/address.ts';
import {assert} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {after, select, sleepUs} from '../../base/env/fiber.ts';
import {Promised} from '../../base/env/sync.ts';
import {retryOf} from '../../base/rpcs.ts';
import type {CallMetadata, Method} from '../api/payloads.ts';
import type {AuthenticateRequest, AuthenticateResponse} from '../etcdserverpb/auth-messages.ts';
import type {MembersResponse} from '../etcdserverpb/cluster-messages.ts';
import {memberListRequest} from '../etcdserverpb/cluster-messages.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {CLIENT_CLOSING, CONNECTION_BROKEN} from '../rpctypes/grpc-errors.ts';
import {Balancer} from './balancer.ts';
import type {ClientBehaviours} from './behaviours.ts';
import {clientBehaviours} from './behaviours.ts';
import type {ContextOptions} from './call-context.ts';
import {CallContext} from './call-context.ts';
import {asToldToUser, isContextError} from './call-errors.ts';
import type {ClientStream} from './client-stream.ts';
import type {User} from './credentials.ts';
import {Credentials} from './credentials.ts';
import type {Effect} from './effects.ts';
import {effectOf} from './effects.ts';
import type {Endpoint, KeepAliveOptions} from './endpoint.ts';
import {backoffUs, isSafeRetry, TRIES_MAX} from './retry-policy.ts';

/** How often a full send buffer is checked again. */
const FULL_BUFFER_RETRY_US = 5_000;
/** autoSync: the time of one round. */
const SYNC_TIMEOUT_US = 5_000_000;
const DEFAULT_RELEASE = '3.6.0';

export interface ClientOptions {
  /** 'host:port' of servers. */
  readonly endpoints: readonly string[];
  /** The deadline that the application gives each call that brings none of its own. */
  readonly requestTimeoutUs: number;
  /** The client's own release. */
  readonly release?: string;
  /** Bounds the first authentication, and the wait for a lease's first keep-alive. Absent: unbounded, as DialTimeout 0. */
  readonly dialTimeoutUs?: number;
  readonly keepAlive?: KeepAliveOptions;
  readonly user?: User;
  /** A token that the application has already; for a client without a user. */
  readonly token?: string;
  /** Replaces the endpoints by those of the member list that often. */
  readonly autoSyncIntervalUs?: number;
}

/** One call as the application makes it. */
export interface Call {
  readonly method: Method;
  readonly request: object;
  /** Repeatable: it changes nothing, or changing twice is harmless. Absent: as clientv3 has it for the method. */
  readonly isRepeatable?: boolean;
  /** Absent: the client's own; 'none': no deadline. */
  readonly timeoutUs?: number | 'none';
  /** Ready once the application gives the call up. */
  readonly cancelled?: Waitable<unknown>;
  /** WithRequireLeader. */
  readonly requiresLeader?: boolean;
  /** Only this one of the client's endpoints, as Maintenance calls name one. They have a connection of their own in clientv3. */
  readonly endpoint?: string;
  /** Instead of `timeoutUs` and `cancelled`: the call is part of something that has its own end. */
  readonly within?: CallContext;
}

/** Options of a call, in addition to its request. */
export type CallOptions = Pick<Call, 'timeoutUs' | 'cancelled' | 'requiresLeader' | 'endpoint' | 'within'>;

/** `effect`: what the call may have changed. */
export interface CallError extends RpcError {
  readonly effect: Effect;
}

/** A response. `endpoint` is the server that gave it. */
export interface Success<T extends object> {
  readonly kind: 'ok';
  readonly response: T;
  readonly endpoint: string;
}

/** What the application gets. */
export type CallResult = Success<object> | CallError;

export class Client {
  readonly env: Env;
  readonly options: ClientOptions;
  readonly behaviours: ClientBehaviours;
  private readonly balancer: Balancer;
  private readonly credentials: Credentials;
  private readonly closing = new Promised<void>();

  constructor(env: Env, options: ClientOptions) {
    assert(options.endpoints.length > 0, 'a client needs an endpoint');
    this.env = env;
    this.options = options;
    this.behaviours = clientBehaviours(options.release ?? DEFAULT_RELEASE);
    this.balancer = new Balancer(env, options.keepAlive);
    this.balancer.setAddresses(options.endpoints);
    this.credentials = new Credentials(options.user, this.behaviours, options.token);
  }

  /** Ready once the client is closed. */
  get closed(): Waitable<void> {
    return this.closing;
  }

  /** Begins to connect to all endpoints. A client with a user calls login() next. */
  start(): void {
    this.balancer.start();
    const {autoSyncIntervalUs} = this.options;
    if (autoSyncIntervalUs !== undefined) this.env.spawn('auto sync', this.autoSync(autoSyncIntervalUs));
  }

  /** Gets the first token within the dial timeout; a failure means that there is no client. etcd: newClient. */
  *login(): Fiber<RpcError | undefined> {
    const context = new CallContext(this.env.clock, {timeoutUs: this.options.dialTimeoutUs, cancelled: this.closing});
    return yield* this.credentials.login(this.authenticator(context), this.endpointCount);
  }

  /** Ends all connections; calls that are open end as if theirs broke, waiting ones are cancelled. */
  close(): void {
    this.closing.resolve();
    this.balancer.close();
  }

  /** 'host:port' of the servers in use. */
  get endpoints(): readonly string[] {
    return this.balancer.addresses;
  }

  private get endpointCount(): number {
    return this.balancer.addresses.length;
  }

  /** Uses these servers from now on; what is open on others runs on to its end. */
  setEndpoints(addresses: readonly string[]): void {
    this.balancer.setAddresses(addresses);
  }

  /** Uses the servers of the member list. etcd: Sync. */
  *sync(options: CallOptions = {}): Fiber<CallError | undefined> {
    const linearizable = this.behaviours.listsMembersLinearizably;
    const request = memberListRequest.make({linearizable});
    const listed = yield* this.ask<MembersResponse>('/etcdserverpb.Cluster/MemberList', request, options);
    if (listed.kind === 'error') return listed;
    const {syncSkipsLearners} = this.behaviours;
    const used = listed.response.members.filter(
      ({name, isLearner}) => !syncSkipsLearners || (name.length > 0 && !isLearner),
    );
    const addresses = used.flatMap(({clientUrls}) => clientUrls.map(addressOf));
    if (addresses.length > 0) this.setEndpoints(addresses);
    return undefined;
  }

  private *autoSync(intervalUs: number): Fiber<void> {
    for (;;) {
      const woken = yield* select(this.env, {closed: this.closing, due: after(this.env.clock, intervalUs)});
      if (woken.kind === 'closed') return;
      yield* this.sync({timeoutUs: SYNC_TIMEOUT_US, cancelled: this.closing});
    }
  }

  /** Makes a call whose response is known to be a T. */
  ask<T extends object>(method: Method, request: object, options: CallOptions = {}): Fiber<Success<T> | CallError> {
    return this.call({...options, method, request}) as Fiber<Success<T> | CallError>;
  }

  /** Makes one call; it returns within its deadline, whatever the servers do. */
  call(call: Call): Fiber<CallResult> {
    return this.callWithin(call, this.contextOf(call));
  }

  /** How long a call with these options may take. */
  contextOf({timeoutUs = this.options.requestTimeoutUs, cancelled, within}: CallOptions): CallContext {
    if (within !== undefined) return within;
    const options: ContextOptions = {timeoutUs: timeoutUs === 'none' ? undefined : timeoutUs, cancelled};
    return new CallContext(this.env.clock, options);
  }

  /** etcd: unaryClientInterceptor. */
  private *callWithin(call: Call, context: CallContext): Fiber<CallResult> {
    const isRepeatable = call.isRepeatable ?? retryOf(call.method) === 'repeated';
    // An earlier attempt may still take effect although the last one was rejected.
    let effect: Effect = 'none';
    let last: CallError | undefined;
    for (let attempt = 0; attempt < TRIES_MAX; attempt++) {
      if (attempt > 0) {
        const ended = yield* this.backOff(attempt, context);
        if (ended !== undefined) return {...ended, effect};
        this.env.trace.mark(isRepeatable ? 'client: read retried' : 'client: write retried');
      }
      const result = yield* this.attempt(call, context);
      if (result.kind === 'ok') return result;
      if (result.effect === 'unknown') effect = 'unknown';
      last = this.told(result, effect);
      if (isContextError(result)) {
        if (context.ready() || this.closing.ready()) return last;
      } else if (this.needsNewToken(call, result)) {
        const failure = yield* this.credentials.refresh(this.authenticator(context), this.endpointCount);
        if (failure !== undefined) return this.told(failure, effect);
        this.repeatsWithNewToken(call);
      } else if (!isSafeRetry({failure: result, isRepeatable, endpointCount: this.endpointCount}, this.behaviours)) {
        return last;
      }
    }
    assert(last !== undefined, 'a call was tried at least once');
    return last;
  }

  /** The call is sent again. A call that consists of several requests of the member may have taken effect in part. */
  protected repeatsWithNewToken(_call: Call): void {}

  private needsNewToken({method}: Call, failure: RpcError): boolean {
    const {credentials} = this;
    return method === AUTHENTICATE
      ? credentials.callsForLoginWithoutToken(failure)
      : credentials.callsForRefresh(failure);
  }

  /** Waits before another attempt; returns what ended the call in the meantime. */
  private *backOff(attempt: number, context: CallContext): Fiber<RpcError | undefined> {
    const waitUs = backoffUs(this.env.random, attempt, this.endpointCount);
    if (waitUs === 0) return undefined;
    const woken = yield* select(this.env, {ended: context, waited: after(this.env.clock, waitUs)});
    return woken.kind === 'ended' || context.ready() ? context.failure : undefined;
  }

  private told(failure: RpcError, effect: Effect): CallError {
    return {...asToldToUser(failure, this.behaviours), effect};
  }

  private *attempt(call: Call, context: CallContext): Fiber<CallResult> {
    const metadata = this.credentials.metadata(call.requiresLeader ?? false, call.method === AUTHENTICATE);
    for (;;) {
      const endpoint = this.choose(call) ?? (yield* this.pick(context, call));
      if (endpoint === undefined) return {...this.whyEnded(context), effect: 'none'};
      const sent = endpoint.send(call.method, call.request, metadata);
      if (sent === undefined) {
        if (yield* this.waitForRoom(endpoint, context)) continue;
        return {...context.failure, effect: 'none'};
      }
      const outcome = yield* select(this.env, {end: sent.end, ended: context});
      if (outcome.kind === 'ended') {
        endpoint.forget(sent.id);
        return {...context.failure, effect: 'unknown'};
      }
      const end = outcome.value;
      switch (end.kind) {
        case 'reply':
          return {kind: 'ok', response: end.response, endpoint: endpoint.address};
        case 'unprocessed':
          continue;
        case 'broken':
          return {...CONNECTION_BROKEN, effect: 'unknown'};
        case 'http':
          return {
            kind: 'error',
            code: 'Internal',
            message: 'a call was answered as a plain request',
            effect: 'unknown',
          };
        case 'failure':
          return {...end.error, effect: effectOf(end.error, call.method)};
      }
    }
  }

  /** The next ready endpoint in turn, once there is one; undefined: the call's time is up. gRPC: WaitForReady. */
  private *pick(context: CallContext, call?: Call): Fiber<Endpoint | undefined> {
    for (;;) {
      const endpoint = this.choose(call);
      if (endpoint !== undefined) return endpoint;
      if (context.ready() || this.closing.ready()) return undefined;
      yield {
        park: (task) => {
          this.balancer.changed.park(task);
          this.closing.park(task);
          context.park(task);
        },
      };
    }
  }

  private choose(call?: Call): Endpoint | undefined {
    return call?.endpoint === undefined ? this.balancer.pick() : this.balancer.at(call.endpoint);
  }

  private whyEnded(context: CallContext): RpcError {
    return context.ready() ? context.failure : CLIENT_CLOSING;
  }

  /**
   * Nothing went out: the connection is full, or gone without the endpoint having noticed. gRPC's flow control blocks. False: the call's time
   * is up.
   */
  private *waitForRoom(endpoint: Endpoint, context: CallContext): Fiber<boolean> {
    if (endpoint.state === 'ready') yield* sleepUs(this.env.clock, FULL_BUFFER_RETRY_US);
    return !context.ready();
  }

  /**
   * Opens a stream to the next ready server; waits for one within the context. Errors arrive on the stream itself, as
   * in gRPC. etcd: streamClientInterceptor.
   */
  *openStream(
    method: Method,
    requiresLeader: boolean,
    context: CallContext,
    windowBytes?: number,
  ): Fiber<ClientStream | RpcError> {
    const failure = yield* this.credentials.beforeStream(this.authenticator(context), this.endpointCount);
    if (failure !== undefined) return failure;
    for (;;) {
      const endpoint = yield* this.pick(context);
      if (endpoint === undefined) return this.whyEnded(context);
      const metadata: CallMetadata | undefined = this.credentials.metadata(requiresLeader);
      const stream = endpoint.openStream(method, metadata, windowBytes);
      if (stream !== undefined) return stream;
      if (!(yield* this.waitForRoom(endpoint, context))) return context.failure;
    }
  }

  private authenticator(context: CallContext) {
    const client = this;
    return function* (request: AuthenticateRequest): Fiber<AuthenticateResponse | RpcError> {
      const result = yield* client.authenticate(request, context);
      return result.kind === 'ok' ? (result.response as AuthenticateResponse) : result;
    };
  }

  /** Every login by which the client gets a token for itself. */
  protected authenticate(request: AuthenticateRequest, context: CallContext): Fiber<CallResult> {
    return this.callWithin({method: AUTHENTICATE, request}, context);
  }
}

const AUTHENTICATE: Method = '/etcdserverpb.Auth/Authenticate';
