// server-core/api/call-context.ts: the context of one call for a service, in addition to its request, and a stream of
// frames.

import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {Signal, sleepUs} from '../../base/env/fiber.ts';
import type {Measures} from '../../base/env/measures.ts';
import type {Connection} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import {Fifo} from '../../base/fifo.ts';
import {RPCS} from '../etcdserverpb/rpc.ts';
import type {ServerStream} from '../etcdserverpb/server-stream.ts';
import type {RpcError} from '../rpctypes/error.ts';
import type {CallMetadata, ClientPayload, HttpPart, Method} from './payloads.ts';
import {clientFrame} from './payloads.ts';
import {estimatedSize} from './response-size.ts';

/** How often a full send buffer is checked again. */
const FULL_BUFFER_RETRY_US = 5_000;
const NO_METADATA: CallMetadata = Object.freeze({});

/** One call or stream on its connection, from its first frame to its end. */
export class OpenCall implements ServerStream<object, object> {
  readonly id: number;
  readonly metadata: CallMetadata;
  /** Of a stream of gRPC: counts what it sends. */
  measures: Measures | undefined;
  private cutWith: RpcError | undefined;
  private readonly env: Env;
  private readonly connection: Connection;
  /** The size of the requests that the service has not taken yet. */
  unreadBytes = 0;
  private readonly requests = new Fifo<{readonly request: object; readonly sizeBytes: number}>();
  private readonly changed = new Signal();
  private isHalfClosed = false;
  isEnded = false;
  /** Undefined: the client reads everything at once. */
  private window: {bytes: number; readonly method: Method | undefined} | undefined;

  constructor(env: Env, connection: Connection, id: number, metadata: CallMetadata = NO_METADATA) {
    this.env = env;
    this.connection = connection;
    this.id = id;
    this.metadata = metadata;
  }

  // Made when they are needed: most calls are unary, and wait for neither.
  get receive(): Waitable<object | undefined> {
    return {
      ready: () => this.requests.length > 0 || this.isHalfClosed || this.isEnded,
      take: () => {
        const next = this.requests.shift();
        this.unreadBytes -= next?.sizeBytes ?? 0;
        return next?.request;
      },
      park: (task) => this.changed.park(task),
    };
  }

  /** Ready once the client has cancelled, the connection has ended, or the server has ended the call. */
  get ended(): Waitable<void> {
    return {ready: () => this.isEnded, take: () => undefined, park: (task) => this.changed.park(task)};
  }

  *send(response: object): Fiber<boolean> {
    const {env, connection, id, window} = this;
    // As in grpc-go, a message of any size passes while any quota is left (writeQuota.get).
    while (window !== undefined && window.bytes <= 0 && !this.isEnded) yield this.changed;
    if (this.isEnded) return false;
    const payload = {kind: 'message', id, message: response} as const;
    if (this.measures !== undefined) this.measures.clientSentBytes += estimatedSize(response);
    if (window === undefined) return yield* sendFrame(env, connection, payload, 200);
    const encoded = window.method === undefined ? undefined : RPCS[window.method].response.encode(response);
    const {length} = encoded ?? (response as HttpPart).body;
    window.bytes -= length;
    return yield* sendFrame(env, connection, encoded === undefined ? payload : {...payload, encoded}, length);
  }

  /** From now on, responses count with their real sizes, and need credit. Without a method they are parts of a body of HTTP. */
  limitTo(bytes: number | undefined, method?: Method): void {
    if (bytes !== undefined) this.window = {bytes, method};
  }

  credit(bytes: number): void {
    if (this.window !== undefined) this.window.bytes += bytes;
    this.changed.notify();
  }

  /** The client sent a message on its stream. */
  push(request: object, sizeBytes = 0): void {
    this.requests.push({request, sizeBytes});
    this.unreadBytes += sizeBytes;
    this.changed.notify();
  }

  halfClose(): void {
    this.isHalfClosed = true;
    this.changed.notify();
  }

  /** The call is over: its service sees `ended`. */
  end(): void {
    this.isEnded = true;
    this.changed.notify();
  }

  /** The server itself ends the call, and sends the reason to the client. */
  cut(failure: RpcError): void {
    this.cutWith = failure;
    this.end();
  }

  /** Why the server itself has ended the call. */
  get cutBy(): RpcError | undefined {
    return this.cutWith;
  }
}

/** Waits for room; false: the connection ended in the meantime, and the frame was lost. */
export function* sendFrame(
  env: Env,
  connection: Connection,
  payload: ClientPayload,
  sizeBytes: number,
): Fiber<boolean> {
  const frame = clientFrame(payload, sizeBytes);
  try {
    while (connection.ending === undefined) {
      if (connection.trySend(frame)) return true;
      yield* sleepUs(env.clock, FULL_BUFFER_RETRY_US);
    }
  } catch (error) {
    if (!(error instanceof NetworkError)) throw error;
  }
  return false;
}
