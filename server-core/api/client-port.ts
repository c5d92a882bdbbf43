// server-core/api/client-port.ts: the client port: connections, calls, streams, answers. etcd: embed's serve, v3rpc/grpc.go, interceptor.go.
// Each call is a fiber of its own, so slow ones do not hold up quick ones; answers leave as they are ready.

import type {ByteString} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import type {Measures} from '../../base/env/measures.ts';
import {measuresOf} from '../../base/env/measures.ts';
import type {Connection, Listener} from '../../base/env/network.ts';
import type {RangeResponse} from '../etcdserverpb/types.ts';
import type {Answer, RpcError} from '../rpctypes/error.ts';
import {CONNECTION_ERROR, DEADLINE_EXCEEDED} from '../rpctypes/grpc-errors.ts';
import type {HttpRequest, HttpResponse} from '../v2api/http.ts';
import {OpenCall, sendFrame} from './call-context.ts';
import type {MessageLimit} from './message-limit.ts';
import type {ClientPayload, Method} from './payloads.ts';
import {clientPayloadOf, messageSizeOf} from './payloads.ts';
import {estimatedSize} from './response-size.ts';

/** etcd would stop reading a stream whose service is behind. Here a client that sends this much more loses its connection, so memory is bounded. */
const UNREAD_BYTES_MAX = 64 << 20;
const UNREAD_OVERHEAD_BYTES = 200;

/** A response to HTTP; plain ones have no headers here. */
export type HttpReply = Pick<HttpResponse, 'status' | 'body'> & Partial<HttpResponse>;

/** An HTTP request, with its connection. */
export interface HttpCall extends HttpRequest {
  /** Ready when the client has gone. */
  readonly ended: Waitable<void>;
  /** Of the client's certificate, with --client-cert-auth. */
  readonly commonName: ByteString | undefined;
}

/** What a port speaks, if not both. A client that speaks the other loses its connection. */
export type OnlyProtocol = 'grpc' | 'http' | undefined;

/** The services of the port. */
export interface ClientServices {
  /** A unary call. */
  call(method: Method, request: object, call: OpenCall): Fiber<Answer<object>>;
  /** A streaming call, to its end; undefined: it ended well. A call with one request and many responses begins with push(). */
  stream(method: Method, call: OpenCall): Fiber<RpcError | undefined>;
  /** An HTTP request. */
  http(request: HttpCall): Fiber<HttpReply>;
}

/** The services of a port without gRPC. */
export function httpOnly(http: ClientServices['http']): ClientServices {
  return {
    // biome-ignore lint/correctness/useYield: a client of the v3 API gets no connection that it understands.
    *call() {
      return CONNECTION_ERROR;
    },
    // biome-ignore lint/correctness/useYield: as above.
    *stream() {
      return CONNECTION_ERROR;
    },
    http,
  };
}

export class ClientPort {
  private readonly env: Env;
  private readonly services: ClientServices;
  private readonly limit: MessageLimit;
  private readonly measures: Measures;
  private readonly only: OnlyProtocol;
  /** Open connections, and the id of the last call on each. */
  private readonly connections = new Map<Connection, number>();
  /** Unary calls without an answer. */
  private readonly waiting = new Map<OpenCall, Connection>();
  private isStopping = false;
  /** For an observer. */
  onServe: (() => void) | undefined;

  constructor(env: Env, services: ClientServices, limit: MessageLimit, only?: OnlyProtocol) {
    this.env = env;
    this.only = only;
    this.measures = measuresOf(env);
    this.limit = limit;
    this.services = services;
  }

  /** Accepts clients until the listener is closed. */
  *serve(listener: Listener): Fiber<void> {
    this.onServe?.();
    for (;;) {
      const connection = yield* until(listener.accept);
      if (connection === undefined) return;
      this.accept(connection);
    }
  }

  accept(connection: Connection): void {
    this.env.spawn('client-connection', this.serveConnection(connection));
  }

  /** Takes no new calls; clients send them to other members. gRPC: GracefulStop. */
  *refuseCalls(): Fiber<void> {
    this.isStopping = true;
    for (const [connection, lastId] of this.connections) {
      yield* sendFrame(this.env, connection, {kind: 'goaway', lastId}, 0);
    }
  }

  /** Answers the calls that still wait for the server. */
  *failCalls(error: RpcError): Fiber<void> {
    for (const [call, connection] of this.waiting) {
      this.waiting.delete(call);
      yield* this.fail(connection, call.id, error);
    }
  }

  /** Ends every connection, with the calls on it. */
  close(): void {
    for (const connection of this.connections.keys()) connection.close();
    this.connections.clear();
  }

  private *serveConnection(connection: Connection): Fiber<void> {
    this.connections.set(connection, 0);
    yield* sendFrame(this.env, connection, {kind: 'settings', limit: this.limit}, 0);
    const open = new Map<number, OpenCall>();
    const {receive} = connection;
    for (;;) {
      while (!receive.ready()) yield receive;
      const frame = receive.take();
      if (frame === undefined) break;
      this.take(connection, open, clientPayloadOf(frame), messageSizeOf(frame));
    }
    for (const call of open.values()) call.end();
    this.connections.delete(connection);
    connection.close();
  }

  private take(connection: Connection, open: Map<number, OpenCall>, payload: ClientPayload, sizeBytes: number): void {
    const {env} = this;
    if (payload.kind === 'call' || payload.kind === 'open' || payload.kind === 'http') {
      if (this.only === (payload.kind === 'http' ? 'grpc' : 'http')) return connection.reset();
      if (this.isStopping) return;
      this.connections.set(connection, payload.id);
    }
    if (payload.kind === 'call' || payload.kind === 'message') this.measures.clientReceivedBytes += sizeBytes;
    switch (payload.kind) {
      case 'call': {
        // gRPC reads no message beyond its limit: the service never sees the call.
        if (sizeBytes > this.limit.bytesMax) {
          env.spawn('call', this.fail(connection, payload.id, this.limit.refusal(sizeBytes)));
          return;
        }
        const call = new OpenCall(env, connection, payload.id, payload.metadata);
        open.set(payload.id, call);
        env.spawn('call', this.answer(connection, open, call, payload.method, payload.request));
        return;
      }
      case 'open': {
        const call = new OpenCall(env, connection, payload.id, payload.metadata);
        open.set(payload.id, call);
        call.limitTo(payload.windowBytes, payload.method);
        call.measures = this.measures;
        env.spawn('stream', this.answerStream(connection, open, call, payload.method));
        return;
      }
      case 'message':
        return this.push(connection, open.get(payload.id), payload.message, sizeBytes);
      case 'credit':
        return open.get(payload.id)?.credit(payload.bytes);
      case 'expire': {
        const error = this.limit.rules?.deadlineError ?? DEADLINE_EXCEEDED;
        open.get(payload.id)?.cut(error);
        // Not every service looks at the end of its call; its late answer has no reader.
        if (open.delete(payload.id)) env.spawn('call', this.fail(connection, payload.id, error));
        return;
      }
      case 'half-close':
        return open.get(payload.id)?.halfClose();
      case 'cancel':
        open.get(payload.id)?.end();
        open.delete(payload.id);
        return;
      case 'http': {
        const call = new OpenCall(env, connection, payload.id);
        open.set(payload.id, call);
        call.limitTo(payload.windowBytes);
        env.spawn('http', this.answerHttp(open, call, connection, payload));
        return;
      }
      default:
        return;
    }
  }

  private push(connection: Connection, call: OpenCall | undefined, request: object, sizeBytes: number): void {
    if (call === undefined) return;
    if (sizeBytes > this.limit.bytesMax) call.cut(this.limit.refusal(sizeBytes));
    else if (call.unreadBytes > UNREAD_BYTES_MAX) connection.reset();
    else call.push(request, sizeBytes + UNREAD_OVERHEAD_BYTES);
  }

  private *fail(connection: Connection, id: number, error: RpcError): Fiber<void> {
    yield* sendFrame(this.env, connection, {kind: 'failure', id, error}, error.message.length);
  }

  private *answer(
    connection: Connection,
    open: Map<number, OpenCall>,
    call: OpenCall,
    method: Method,
    request: object,
  ): Fiber<void> {
    const {id} = call;
    this.waiting.set(call, connection);
    const answer = yield* this.services.call(method, request, call);
    if (!this.waiting.delete(call)) return;
    if (open.get(id) === call) open.delete(id);
    if (answer.kind === 'error') {
      yield* sendFrame(this.env, connection, {kind: 'failure', id, error: answer}, answer.message.length);
    } else {
      const {response} = answer;
      this.measures.clientSentBytes += estimatedSize(response);
      yield* sendFrame(this.env, connection, {kind: 'reply', id, response}, responseSize(response));
    }
  }

  private *answerStream(
    connection: Connection,
    open: Map<number, OpenCall>,
    call: OpenCall,
    method: Method,
  ): Fiber<void> {
    const {id} = call;
    const error = yield* this.services.stream(method, call);
    if (open.get(id) === call) open.delete(id);
    call.end();
    const payload: ClientPayload = error === undefined ? {kind: 'end', id} : {kind: 'end', id, error};
    yield* sendFrame(this.env, connection, payload, 0);
  }

  private *answerHttp(
    open: Map<number, OpenCall>,
    call: OpenCall,
    connection: Connection,
    {method, path, headers = {}, body: given = '', commonName}: Extract<ClientPayload, {kind: 'http'}>,
  ): Fiber<void> {
    const {id} = call;
    const reply = yield* this.services.http({
      method,
      target: path,
      headers,
      body: given,
      ended: call.ended,
      commonName,
    });
    const {status, body, rest} = reply;
    const shown = reply.headers === undefined ? {} : {headers: reply.headers};
    const more = rest === undefined ? {} : ({isOpen: true} as const);
    yield* sendFrame(this.env, connection, {kind: 'http-reply', id, status, ...shown, body, ...more}, body.length);
    if (rest !== undefined) {
      yield* rest({send: (part) => call.send({body: part}), ended: call.ended});
      yield* sendFrame(this.env, connection, {kind: 'end', id}, 0);
    }
    if (open.get(id) === call) open.delete(id);
  }
}

/** Bytes that count against bandwidth: the pairs of a range, a constant for the rest. */
function responseSize(response: object): number {
  let size = 30;
  const {kvs} = response as Partial<RangeResponse>;
  if (kvs !== undefined) for (const {key, value} of kvs) size += key.length + value.length + 20;
  return size;
}
