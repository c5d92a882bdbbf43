// commands/fidelity/wire/wire-calls.ts: calls to single members as protobuf bytes, the same code for simulated and real ones. Unlike clientv3, nothing
// is retried or sent to another member: a comparison must see each response.

import {assert, must} from '../../../base/assert.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Waitable} from '../../../base/env/fiber.ts';
import {condition, Signal, until} from '../../../base/env/fiber.ts';
import {Promised} from '../../../base/env/sync.ts';
import {WireError} from '../../../base/wire.ts';
import type {ClusterPort, Host} from '../../../cluster/port.ts';
import {curl} from '../../../cluster/protocol/etcdctl/commands.ts';
import {HttpExchange} from '../../../cluster/protocol/wire/http-exchange.ts';
import {bytesMessage, bytesOf} from '../../../cluster/protocol/wire/wire-bytes.ts';
import type {CallMetadata} from '../../../server-core/api/payloads.ts';
import type {ClientStream, StreamEvent} from '../../../server-core/client/client-stream.ts';
import type {CallEnd} from '../../../server-core/client/endpoint.ts';
import {Endpoint} from '../../../server-core/client/endpoint.ts';
import type {Method} from '../../../server-core/etcdserverpb/rpc.ts';
import {isMethod, RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {askPeer} from '../../../server-core/rafthttp/peer-http.ts';
import {CODE_NUMBERS} from '../../../server-core/rpctypes/code.ts';
import type {RpcError} from '../../../server-core/rpctypes/error.ts';
import {CONNECTION_CLOSED, CONNECTION_ERROR, undecodable} from '../../../server-core/rpctypes/grpc-errors.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';

/** The result of a unary call. */
export type WireAnswer =
  | {readonly kind: 'ok'; readonly response: Uint8Array}
  | {readonly kind: 'error'; readonly code: number; readonly message: string};

/** A unary call under way; it may block on the server (a lock, a campaign). */
export interface PendingCall {
  readonly outcome: WireAnswer | undefined;
  /** Ready when there is an outcome. */
  readonly ended: Waitable<unknown>;
  cancel(): void;
}

export type StreamMessage =
  | {readonly kind: 'message'; readonly response: Uint8Array}
  | {readonly kind: 'end'; readonly code: number; readonly message: string};

/** A stream on the client side; `received` only grows. */
export interface WireStream {
  readonly received: readonly StreamMessage[];
  send(request: Uint8Array): void;
  closeSend(): void;
  cancel(): void;
}

export interface HttpReply {
  readonly status: number;
  readonly body: string;
}

/** gRPC metadata by name. */
export type Metadata = Readonly<Record<string, string>>;

const SILENT: HttpReply = {status: 0, body: 'no response'};
const PEER_HTTP_US_MAX = 30_000_000;

export class WireCalls {
  private readonly port: ClusterPort;
  private readonly members: readonly string[];
  private readonly host: Host;
  private endpoints: readonly Endpoint[] = [];
  /** Ready when there is a connection to every member. */
  readonly connected = new Promised<void>();

  /** Connects to these members, which must serve. `name`: of the client's machine. */
  constructor(port: ClusterPort, members: readonly string[], name = 'client') {
    this.port = port;
    this.members = members;
    this.host = port.host(name);
    const {connected} = this;
    const connect = (env: Env): Waitable<unknown> => {
      const changed = new Signal();
      this.endpoints = members.map((member) => new Endpoint(env, `${member}:2379`, changed));
      for (const endpoint of this.endpoints) env.spawn(`connection to ${endpoint.address}`, endpoint.run());
      return condition(changed, () => this.endpoints.every(({state}) => state === 'ready'));
    };
    this.host.spawn('connect', function* (env) {
      yield* until(connect(env));
      connected.resolve();
    });
  }

  private endpoint(member: number): Endpoint {
    return must(this.endpoints[member], 'no connection to this member', {member});
  }

  /** Is there a connection to this member? */
  isConnected = (member: number): boolean => this.endpoint(member).state === 'ready';

  /** Starts a unary call. */
  begin(member: number, path: string, request: Uint8Array, metadata: Metadata = {}): PendingCall {
    const method = methodOf(path);
    const message = this.decoded(method, request);
    if (message instanceof WireError) return endedCall(failure(undecodable(message.message)));
    const endpoint = this.endpoint(member);
    const sent = endpoint.send(method, message, callMetadata(metadata), request.length);
    if (sent === undefined) return endedCall(failure(CONNECTION_ERROR));
    const {end, id} = sent;
    let outcome: WireAnswer | undefined;
    return {
      get outcome() {
        if (end.ready()) outcome ??= answerOf(method, end.take());
        return outcome;
      },
      ended: end,
      cancel: () => endpoint.forget(id),
    };
  }

  /** Simulated members take messages; real ones get the bytes as they are. */
  private decoded(method: Method, request: Uint8Array): object {
    if (this.port.engine.program === 'binary') return bytesMessage(request);
    try {
      return RPCS[method].request.decode(request);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      return error;
    }
  }

  openStream(member: number, path: string, metadata: Metadata = {}): WireStream {
    const method = methodOf(path);
    const stream = this.endpoint(member).openStream(method, callMetadata(metadata));
    const received: StreamMessage[] = [];
    if (stream === undefined) {
      received.push({...failure(CONNECTION_ERROR), kind: 'end'});
      return {received, send: () => undefined, closeSend: () => undefined, cancel: () => undefined};
    }
    return {
      get received() {
        takeAll(stream, method, received);
        return received;
      },
      send: (request) => {
        const message = this.decoded(method, request);
        if (message instanceof WireError) throw message;
        stream.send(message);
      },
      closeSend: () => stream.halfClose(),
      cancel: () => stream.cancel(),
    };
  }

  /** An HTTP request to a member's client port whose response may come in parts; undefined without a connection. */
  openHttp(member: number, request: HttpRequest): HttpExchange | undefined {
    const stream = this.endpoint(member).openHttp(request);
    return stream === undefined ? undefined : new HttpExchange(stream);
  }

  /** A plain HTTP request to a member's client or peer port. Status 0: no response. */
  http(member: number, port: 'client' | 'peer', path: string, method = 'GET'): Waitable<HttpReply> {
    const reply = new Promised<HttpReply>();
    const endpoint = this.endpoint(member);
    const name = must(this.members[member], 'no such member', {member});
    const isModel = this.port.engine.program === 'model';
    this.host.spawn('http', function* (env) {
      if (port === 'peer' && !isModel) {
        const answer = yield* curl(env, `${name}:2380`, path, {method, timeoutUs: PEER_HTTP_US_MAX});
        reply.resolve(answer === undefined ? SILENT : {status: answer.status, body: answer.body});
        return;
      }
      if (port === 'peer') {
        const options = {method: method === 'POST' ? 'POST' : 'GET', path} as const;
        const answer = yield* askPeer(env, `${name}:2380`, options, PEER_HTTP_US_MAX);
        reply.resolve(answer === undefined ? SILENT : {...answer, body: new TextDecoder().decode(answer.body)});
        return;
      }
      const sent = endpoint.http(method, path);
      const end = sent === undefined ? undefined : yield* until(sent.end);
      reply.resolve(end?.kind === 'http' ? {status: end.status, body: end.body} : SILENT);
    });
    return reply;
  }
}

function methodOf(path: string): Method {
  assert(isMethod(path), 'no such RPC', {path});
  return path;
}

const callMetadata = ({token, hasleader}: Metadata): CallMetadata => ({
  ...(token === undefined ? {} : {token}),
  ...(hasleader === 'true' ? {requiresLeader: true} : {}),
});

const failure = ({code, message}: RpcError): Extract<WireAnswer, {kind: 'error'}> => ({
  kind: 'error',
  code: CODE_NUMBERS[code],
  message,
});

const endedCall = (outcome: WireAnswer): PendingCall => {
  const ended = new Promised<void>();
  ended.resolve();
  return {outcome, ended, cancel: () => undefined};
};

function answerOf(method: Method, end: CallEnd): WireAnswer {
  switch (end.kind) {
    case 'reply':
      return {kind: 'ok', response: bytesOf(end.response) ?? RPCS[method].response.encode(end.response)};
    case 'failure':
      return failure(end.error);
    default:
      return failure(CONNECTION_CLOSED);
  }
}

function messageOf(method: Method, event: StreamEvent): StreamMessage {
  switch (event.kind) {
    case 'message':
      return {kind: 'message', response: bytesOf(event.message) ?? RPCS[method].response.encode(event.message)};
    case 'end':
      if (event.failure === undefined) return {kind: 'end', code: 0, message: ''};
      return {...failure(event.failure), kind: 'end'};
    case 'broken':
      return {...failure(CONNECTION_CLOSED), kind: 'end'};
  }
}

/** Moves what has arrived on a stream to this list. */
function takeAll(stream: ClientStream, method: Method, received: StreamMessage[]): void {
  while (stream.receive.ready()) received.push(messageOf(method, stream.receive.take()));
}
