// cluster/protocol/wire/wire-network.ts: lets our clients talk to a real etcd. Above, a connection carries the payloads of
// server-core/api/payloads.ts; below, the bytes of gRPC and HTTP. A frame of bytes has a Uint8Array as its payload, and
// an empty one means that the sender has shut down its writing side.

import type {Env} from '../../../base/env/env.ts';
import type {Fiber, FiberHandle} from '../../../base/env/fiber.ts';
import {Signal, until} from '../../../base/env/fiber.ts';
import type {Connection, Frame, Network} from '../../../base/env/network.ts';
import {NetworkError} from '../../../base/env/network.ts';
import {Channel, Promised} from '../../../base/env/sync.ts';
import {Fifo} from '../../../base/fifo.ts';
import type {ClientPayload, Method} from '../../../server-core/api/payloads.ts';
import {clientFrame, clientPayloadOf} from '../../../server-core/api/payloads.ts';
import {CONNECTION_ERROR, DEADLINE_EXCEEDED} from '../../../server-core/rpctypes/grpc-errors.ts';
import {ProtocolError} from './byte-queue.ts';
import {type CallStart, GrpcCall, type MessageProblem} from './grpc-call.ts';
import {HttpTransfer} from './http-transfer.ts';
import type {HttpCall} from './http1.ts';
import {Http2Client} from './http2-client.ts';

/** Sees the payloads of one connection, and must not change them. */
export interface PayloadTap {
  sent(payload: ClientPayload): void;
  received(payload: ClientPayload): void;
  /** The server has sent a message that no payload can stand for. Its call fails. */
  malformed?(method: Method, problem: MessageProblem): void;
}

export function bothTaps(first: PayloadTap | undefined, second: PayloadTap | undefined): PayloadTap | undefined {
  if (first === undefined || second === undefined) return first ?? second;
  return {
    sent: (payload) => {
      first.sent(payload);
      second.sent(payload);
    },
    received: (payload) => {
      first.received(payload);
      second.received(payload);
    },
  };
}

/**
 * The same environment, in which each dialled connection speaks the protocols of etcd's client port. `isHttpOnly`: no
 * gRPC is served at that address. `tokenFor`: for calls that have none.
 */
export function withWireProtocols(
  env: Env,
  isHttpOnly: (address: string) => boolean = () => false,
  tapOf?: (address: string) => PayloadTap | undefined,
  tokenFor?: (address: string) => string | undefined,
): Env {
  const network: Network = {
    host: env.network.host,
    carrier: env.network,
    listen: (port) => env.network.listen(port),
    *dial(address, timeoutUs) {
      const socket = yield* env.network.dial(address, timeoutUs);
      return new WireConnection(env, address, socket, isHttpOnly(address), tapOf?.(address), () => tokenFor?.(address));
    },
  };
  return Object.create(env, {network: {value: network, enumerable: true}});
}

class WireConnection implements Connection {
  readonly localAddress: string;
  readonly remoteAddress: string;
  readonly ended = new Promised<void>();
  ending: 'closed' | 'reset' | undefined;
  private readonly frames = new Channel<Frame>(Number.MAX_SAFE_INTEGER);
  readonly receive = this.frames.receive;
  private readonly env: Env;
  /** As it was dialled, so it may have a host name. */
  private readonly address: string;
  private readonly socket: Connection;
  /** Without it, the socket only shows that the server still runs. */
  private readonly http2: Http2Client | undefined;
  private readonly calls = new Map<number, GrpcCall>();
  private readonly transfers = new Map<number, {readonly transfer: HttpTransfer; readonly fiber: FiberHandle<void>}>();
  /** What the full buffer of the socket has not taken yet. */
  private readonly unsent = new Fifo<Frame>();
  private readonly room = new Signal();
  private readonly tap: PayloadTap | undefined;
  private readonly token: () => string | undefined;
  private lastId = 0;
  private isGoingAway = false;

  constructor(
    env: Env,
    address: string,
    socket: Connection,
    isHttpOnly: boolean,
    tap: PayloadTap | undefined,
    token: () => string | undefined,
  ) {
    this.token = token;
    this.tap = tap;
    this.env = env;
    this.address = address;
    this.socket = socket;
    this.localAddress = socket.localAddress;
    this.remoteAddress = socket.remoteAddress;
    const onReady = (): void => this.deliver({kind: 'settings'});
    if (isHttpOnly) onReady();
    else this.http2 = new Http2Client({onReady, onGoAway: (lastStream) => this.goAway(lastStream)});
    this.flush();
    env.spawn('wire reader', this.guarded(this.read()));
  }

  get carrier(): Connection {
    return this.socket;
  }

  *send(frame: Frame): Fiber<void> {
    while (!this.trySend(frame)) yield this.room;
  }

  trySend(frame: Frame): boolean {
    const ending = this.ending ?? this.socket.ending;
    if (ending !== undefined) throw new NetworkError(ending, this.remoteAddress);
    if (this.unsent.length > 0) return false;
    this.take(clientPayloadOf(frame));
    this.flush();
    return true;
  }

  close(): void {
    this.finish('closed');
  }

  reset(): void {
    this.finish('reset');
  }

  private take(payload: ClientPayload): void {
    this.tap?.sent(payload);
    switch (payload.kind) {
      case 'call':
      case 'open':
        return this.startGrpc(payload);
      case 'http':
        return this.startHttp(payload);
      case 'message':
        return this.calls.get(payload.id)?.send(payload.message);
      case 'half-close':
        return this.calls.get(payload.id)?.halfClose();
      case 'credit':
        return (this.calls.get(payload.id) ?? this.transfers.get(payload.id)?.transfer)?.credit(payload.bytes);
      case 'expire':
        return this.calls.get(payload.id)?.fail(DEADLINE_EXCEEDED);
      case 'cancel':
        this.calls.get(payload.id)?.cancel();
        this.transfers.get(payload.id)?.fiber.cancel();
        return this.forget(payload.id);
      default:
        return; // only servers send the others
    }
  }

  private startGrpc(given: CallStart): void {
    const token = given.metadata?.token === undefined ? this.token() : undefined;
    const start = token === undefined ? given : {...given, metadata: {...given.metadata, token}};
    const {id, kind} = start;
    const malformed = (problem: MessageProblem): void => this.tap?.malformed?.(start.method, problem);
    this.lastId = id;
    if (this.http2 === undefined)
      this.deliver({kind: kind === 'call' ? 'failure' : 'end', id, error: CONNECTION_ERROR});
    else this.calls.set(id, new GrpcCall(this.http2, this.address, start, {deliver: this.deliver, malformed}));
  }

  private startHttp(call: HttpCall): void {
    this.lastId = call.id;
    // A ping must test this connection: a new one would reach a server that has long forgotten it.
    if (call.isPing === true && this.http2 !== undefined) {
      return this.http2.probe(() => this.deliver({kind: 'http-reply', id: call.id, status: 200, body: ''}));
    }
    const transfer = new HttpTransfer(call, this.deliver);
    const fiber = this.env.spawn('wire http', this.guarded(transfer.run(this.env.network, this.address), call.id));
    this.transfers.set(call.id, {transfer, fiber});
  }

  private readonly deliver = (payload: ClientPayload): void => {
    if (this.ending !== undefined) return;
    this.tap?.received(payload);
    if (isLast(payload)) this.forget(payload.id);
    this.frames.trySend(clientFrame(payload, 0));
  };

  private forget(id: number): void {
    this.calls.delete(id);
    this.transfers.delete(id);
  }

  /** The client repeats all calls above `lastId`, so no HTTP request may be among them: the server may have it. */
  private goAway(lastStream: number): void {
    this.isGoingAway = true;
    const unprocessed = [...this.calls].filter(([, call]) => call.stream > lastStream);
    const first = unprocessed[0]?.[0] ?? this.lastId + 1;
    const lastId = Math.max(first - 1, ...this.transfers.keys());
    for (const [id, call] of unprocessed) {
      if (id <= lastId) call.fail(CONNECTION_ERROR);
      call.cancel();
      this.forget(id);
    }
    this.deliver({kind: 'goaway', lastId});
  }

  private *read(): Fiber<void> {
    const {socket} = this;
    // Like Go's client, it leaves a stopping server as soon as nothing is open.
    while (!this.isGoingAway || this.calls.size + this.transfers.size > 0) {
      const bytes = (yield* until(socket.receive))?.payload as Uint8Array | undefined;
      if (bytes === undefined || bytes.length === 0 || this.ending !== undefined) break;
      this.http2?.receive(bytes);
      this.flush();
    }
    this.finish(socket.ending ?? 'closed');
  }

  private flush(): void {
    const bytes = this.http2?.takeOutput();
    if (bytes === undefined || this.socket.ending !== undefined) return;
    const frame: Frame = {payload: bytes, sizeBytes: bytes.length};
    if (this.unsent.length === 0 && this.socket.trySend(frame)) return;
    this.unsent.push(frame);
    if (this.unsent.length === 1) this.env.spawn('wire writer', this.write());
  }

  private *write(): Fiber<void> {
    const {unsent} = this;
    try {
      for (let frame = unsent.first; frame !== undefined; frame = unsent.first) {
        yield* this.socket.send(frame);
        unsent.shift();
      }
    } catch (error) {
      // The reader ends the connection, after it has passed on what arrived before.
      if (!(error instanceof NetworkError)) throw error;
    }
    this.room.notify();
  }

  /** A broken connection is the only way to tell the client that the outcome of a request is unknown. */
  private *guarded(fiber: Fiber<void>, id?: number): Fiber<void> {
    try {
      yield* fiber;
    } catch (error) {
      if (!(error instanceof NetworkError || error instanceof ProtocolError)) throw error;
      if (this.env.trace.enabled) this.env.trace.event(`connection to ${this.address} broken: ${error.message}`);
      if (id !== undefined) this.forget(id); // its fiber is this one, which must not be cancelled
      this.finish('reset');
    }
  }

  private finish(how: 'closed' | 'reset'): void {
    if (this.ending !== undefined) return;
    this.ending = how;
    if (how === 'closed') this.socket.close();
    else this.socket.reset();
    for (const {fiber} of this.transfers.values()) fiber.cancel();
    this.frames.close();
    this.ended.resolve();
    this.room.notify();
  }
}

/** Does it end its call or stream? */
const isLast = (payload: ClientPayload): payload is Extract<ClientPayload, {id: number}> =>
  payload.kind === 'reply' ||
  payload.kind === 'failure' ||
  payload.kind === 'end' ||
  (payload.kind === 'http-reply' && payload.isOpen !== true);
