// server-core/api/discovery-service.ts: the discovery service's cluster as a starting member reaches it: gets, a put and a watch over its
// client port. Frames are sent from here, and not by client/, which stands above the servers. What clientv3 does for a member
// that starts is little: the next endpoint when one cannot be reached or does not answer a ping, another try while a get fails for a moment,
// a new token when the old one is rejected.
import type {ByteString} from '../../base/byte-string.ts';
import {prefixEnd} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Deadline, Fiber} from '../../base/env/fiber.ts';
import {after, select, sleepUs, until} from '../../base/env/fiber.ts';
import type {Connection, Frame} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import type {DiscoveryOptions, DiscoveryService, RegistryEntry} from '../discovery/discovery.ts';
import type {AuthenticateResponse} from '../etcdserverpb/auth-messages.ts';
import type {RangeResponse} from '../etcdserverpb/types.ts';
import {putRequest, rangeRequest} from '../etcdserverpb/types.ts';
import type {WatchResponse} from '../etcdserverpb/watch-messages.ts';
import {watchCreateRequest, watchRequest} from '../etcdserverpb/watch-messages.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {
  ERR_AUTH_NOT_ENABLED,
  ERR_AUTH_OLD_REVISION,
  ERR_INVALID_AUTH_TOKEN,
  ERR_USER_EMPTY,
} from '../rpctypes/errors.ts';
import {CONNECTION_CLOSED, DEADLINE_EXCEEDED} from '../rpctypes/grpc-errors.ts';
import type {CallMetadata, ClientPayload, Method} from './payloads.ts';
import {clientFrame, clientPayloadOf} from './payloads.ts';

/** --discovery-request-timeout. */
const REQUEST_TIMEOUT_MS = 5_000;
/** Between two tries of one call, and between two dials. */
const RETRY_US = 25_000;
const DIAL_TIMEOUT_US = 2_000_000;
const FRAME_SIZE = 100;
/** gRPC sends no pings more often. */
const PING_INTERVAL_MS_MIN = 10_000;
/** Stands for no limit. */
const YEAR_MS = 365 * 24 * 3_600_000;
const AUTHENTICATE = '/etcdserverpb.Auth/Authenticate';
/** etcd: shouldRefreshToken. */
const NEEDS_NEW_TOKEN = [ERR_USER_EMPTY, ERR_INVALID_AUTH_TOKEN, ERR_AUTH_OLD_REVISION].map(({message}) => message);

type Outcome = {readonly kind: 'reply'; readonly response: object} | RpcError;

export class FrameDiscoveryService implements DiscoveryService {
  private readonly env: Env;
  private readonly addresses: readonly string[];
  private readonly timeoutUs: number;
  private readonly options: DiscoveryOptions;
  private metadata: CallMetadata = {};
  private connection: Connection | undefined;
  private nextEndpoint = 0;
  private callCount = 0;

  constructor(env: Env, options: DiscoveryOptions) {
    const {endpoints, requestTimeoutMs = REQUEST_TIMEOUT_MS} = options;
    this.options = options;
    this.env = env;
    this.addresses = endpoints.map((url) => url.replace(/^https?:\/\//, ''));
    this.timeoutUs = requestTimeoutMs * 1000;
  }

  *open(): Fiber<string | undefined> {
    const {user, dialTimeoutMs = DIAL_TIMEOUT_US / 1000} = this.options;
    if (user === undefined) return undefined;
    return (yield* this.authenticate(after(this.env.clock, (dialTimeoutMs || YEAR_MS) * 1000)))?.message;
  }

  /** A service without authentication is used without a token. etcd: Client.getToken. */
  private *authenticate(deadline: Deadline): Fiber<RpcError | undefined> {
    const {user} = this.options;
    if (user === undefined) return undefined;
    this.metadata = {};
    const outcome = yield* this.repeat(AUTHENTICATE, user, deadline);
    if (outcome.kind === 'error') return outcome.message === ERR_AUTH_NOT_ENABLED.message ? undefined : outcome;
    this.metadata = {token: (outcome.response as AuthenticateResponse).token};
    return undefined;
  }

  *get(
    key: ByteString,
    isPrefix: boolean,
  ): Fiber<{readonly entries: readonly RegistryEntry[]; readonly revision: number} | undefined> {
    const request = rangeRequest(key, isPrefix ? {rangeEnd: prefixEnd(key)} : {});
    const response = (yield* this.call('/etcdserverpb.KV/Range', request)) as RangeResponse | undefined;
    return response === undefined ? undefined : {entries: response.kvs, revision: response.header?.revision ?? 0};
  }

  *put(key: ByteString, value: ByteString): Fiber<boolean> {
    return (yield* this.call('/etcdserverpb.KV/Put', putRequest(key, value))) !== undefined;
  }

  *watch(prefix: ByteString, revision: number, seen: (entry: RegistryEntry) => boolean): Fiber<void> {
    let nextRevision = revision;
    for (;;) {
      const deadline = after(this.env.clock, this.timeoutUs);
      // Each stream gets a new token. etcd: streamClientInterceptor.
      if ((yield* this.authenticate(deadline)) !== undefined) return;
      const connection = yield* this.connect(deadline);
      if (connection === undefined) continue;
      const id = ++this.callCount;
      const create = watchCreateRequest.make({key: prefix, rangeEnd: prefixEnd(prefix), startRevision: nextRevision});
      const isOpen =
        (yield* this.send(connection, {
          kind: 'open',
          id,
          method: '/etcdserverpb.Watch/Watch',
          metadata: this.metadata,
        })) && (yield* this.send(connection, {kind: 'message', id, message: watchRequest.make({create})}));
      for (let isOver = !isOpen; !isOver;) {
        const response = yield* this.nextResponse(connection, id);
        if (response === undefined) isOver = true;
        else if (response.canceled) return;
        else {
          // The header's revision can be ahead of events that are still to come.
          nextRevision = Math.max(nextRevision, (response.events.at(-1)?.kv?.modRevision ?? 0) + 1);
          for (const {kv} of response.events) if (kv !== undefined && seen(kv)) return;
        }
      }
      this.drop();
    }
  }

  close(): void {
    this.drop();
  }

  /** Undefined: the stream or its connection has ended. */
  private *nextResponse(connection: Connection, id: number): Fiber<WatchResponse | undefined> {
    for (;;) {
      const frame = yield* this.nextFrame(connection);
      if (frame === undefined) return undefined;
      const payload = clientPayloadOf(frame);
      if (payload.kind === 'message' && payload.id === id) return payload.message as WatchResponse;
      if (payload.kind === 'end' && payload.id === id) return undefined;
    }
  }

  /** Undefined: the connection has ended, or is silent after a ping. A call stands for the ping of HTTP/2. */
  private *nextFrame(connection: Connection): Fiber<Frame | undefined> {
    const {env, options} = this;
    if (options.keepAlive === undefined) return yield* until(connection.receive);
    const {timeMs, timeoutMs} = options.keepAlive;
    const within = (ms: number) => select(env, {frame: connection.receive, silent: after(env.clock, ms * 1000)});
    let event = yield* within(Math.max(timeMs, PING_INTERVAL_MS_MIN));
    if (event.kind === 'silent') {
      const method = '/grpc.health.v1.Health/Check';
      yield* this.send(connection, {kind: 'call', id: ++this.callCount, method, request: {service: ''}});
      event = yield* within(timeoutMs);
    }
    return event.kind === 'frame' ? event.value : undefined;
  }

  /** Undefined when the request timeout has passed, or nothing more may be tried. */
  private *call(method: Method, request: object): Fiber<object | undefined> {
    const deadline = after(this.env.clock, this.timeoutUs);
    for (;;) {
      const outcome = yield* this.repeat(method, request, deadline);
      if (outcome.kind === 'reply') return outcome.response;
      if (this.options.user === undefined || !NEEDS_NEW_TOKEN.includes(outcome.message)) return undefined;
      if ((yield* this.authenticate(deadline)) !== undefined) return undefined;
    }
  }

  /** A put is repeated only if it was not sent. */
  private *repeat(method: Method, request: object, deadline: Deadline): Fiber<Outcome> {
    while (!deadline.ready()) {
      const outcome = yield* this.tryCall(method, request, deadline);
      const mayRepeat = outcome?.kind === 'error' && outcome.code === 'Unavailable' && !method.endsWith('/Put');
      if (outcome !== undefined && !mayRepeat) return outcome;
      yield* sleepUs(this.env.clock, RETRY_US);
    }
    return DEADLINE_EXCEEDED;
  }

  /** Undefined: it was not sent. */
  private *tryCall(method: Method, request: object, deadline: Deadline): Fiber<Outcome | undefined> {
    const connection = yield* this.connect(deadline);
    if (connection === undefined) return undefined;
    const id = ++this.callCount;
    if (!(yield* this.send(connection, {kind: 'call', id, method, request, metadata: this.metadata}))) return undefined;
    for (;;) {
      const event = yield* select(this.env, {frame: connection.receive, deadline});
      if (event.kind === 'deadline') {
        // gRPC's balancer gives the next call to another endpoint.
        if (this.addresses.length > 1) this.drop();
        return DEADLINE_EXCEEDED;
      }
      if (event.value === undefined) {
        this.drop();
        return CONNECTION_CLOSED;
      }
      const payload = clientPayloadOf(event.value);
      if (payload.kind === 'reply' && payload.id === id) return {kind: 'reply', response: payload.response};
      if (payload.kind === 'failure' && payload.id === id) return payload.error;
    }
  }

  private *send(connection: Connection, payload: ClientPayload): Fiber<boolean> {
    try {
      yield* connection.send(clientFrame(payload, FRAME_SIZE));
      return true;
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      this.drop();
      return false;
    }
  }

  /** The open connection, or one to the next endpoint that can be reached. */
  private *connect(deadline: Deadline): Fiber<Connection | undefined> {
    while (this.connection === undefined && !deadline.ready()) {
      const address = this.addresses[this.nextEndpoint++ % this.addresses.length] ?? '';
      try {
        this.connection = yield* this.env.network.dial(address, DIAL_TIMEOUT_US);
      } catch (error) {
        if (!(error instanceof NetworkError)) throw error;
        yield* sleepUs(this.env.clock, RETRY_US);
      }
    }
    return this.connection;
  }

  private drop(): void {
    this.connection?.close();
    this.connection = undefined;
  }
}
