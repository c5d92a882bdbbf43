// server-core/api/gateway-calls.ts: the JSON gateway at work. As in etcd, it is a gRPC client of its own member, so its calls pass the same limits
// and checks as all others. etcd: embed/serve.go (registerGateway); ../gateway/ translates requests and responses.
import type {Env} from '../../base/env/env.ts';
import type {Fiber, Waitable} from '../../base/env/fiber.ts';
import {after, NEVER, select} from '../../base/env/fiber.ts';
import type {Connection} from '../../base/env/network.ts';
import {RPCS} from '../etcdserverpb/rpc.ts';
import type {GatewayCall} from '../gateway/requests.ts';
import {GatewayResponses} from '../gateway/responses.ts';
import type {RpcError} from '../rpctypes/error.ts';
import {CANCELED, CLIENT_CLOSING, DEADLINE_EXCEEDED} from '../rpctypes/grpc-errors.ts';
import type {HttpResponse, HttpSink} from '../v2api/http.ts';
import {localConnection} from './local-connection.ts';
import type {ClientPayload} from './payloads.ts';
import {clientFrame, clientPayloadOf} from './payloads.ts';

/** Each call has a connection of its own. */
const ID = 1;
/** grpc-go: defaultWindowSize. */
const WINDOW_BYTES = 65_535;

/** A message, or the end of the call. */
type Received = {readonly message: object} | {readonly error: RpcError | undefined};

export interface GatewayHost {
  readonly env: Env;
  readonly release: string;
  /** Gives the member's gRPC server a connection. */
  readonly connect: (connection: Connection) => void;
}

/** Makes the call. `ended`: the client of the gateway has gone. The head of a stream waits for its first message. */
export function* forwardCall(host: GatewayHost, call: GatewayCall, ended: Waitable<void>): Fiber<HttpResponse> {
  const responses = new GatewayResponses(host.release);
  if (call.timeoutUs === 0) return responses.error(DEADLINE_EXCEEDED);
  const forwarded = new ForwardedCall(host, call, ended);
  const first = yield* forwarded.receive();
  if (RPCS[call.method].kind === 'unary') {
    forwarded.close();
    return 'message' in first ? responses.result(call, first.message) : responses.error(first.error ?? CANCELED);
  }
  if (!('message' in first)) {
    forwarded.close();
    return responses.streamIsEmpty(first.error);
  }
  const rest = function* (sink: HttpSink): Fiber<void> {
    let next = yield* forwarded.receive();
    while ('message' in next && (yield* sink.send(responses.streamResult(call, next.message))))
      next = yield* forwarded.receive();
    forwarded.close();
    if ('error' in next && next.error !== undefined) yield* sink.send(responses.streamError(next.error));
  };
  return {...responses.streamBegins(call, first.message), rest};
}

class ForwardedCall {
  private readonly env: Env;
  private readonly connection: Connection;
  private readonly ended: Waitable<void>;
  private readonly deadline: Waitable<unknown>;

  constructor({env, connect}: GatewayHost, call: GatewayCall, ended: Waitable<void>) {
    const {method, requests, metadata, timeoutUs} = call;
    const [near, far] = localConnection();
    this.env = env;
    this.connection = near;
    this.ended = ended;
    this.deadline = timeoutUs === undefined ? NEVER : after(env.clock, timeoutUs);
    connect(far);
    const {kind, request: codec} = RPCS[method];
    if (kind !== 'unary') this.send({kind: 'open', id: ID, method, metadata, windowBytes: WINDOW_BYTES});
    for (const request of requests) {
      const size = codec.size(request);
      if (kind === 'unary') this.send({kind: 'call', id: ID, method, request, metadata}, size);
      else this.send({kind: 'message', id: ID, message: request}, size);
    }
    if (kind !== 'unary') this.send({kind: 'half-close', id: ID});
  }

  *receive(): Fiber<Received> {
    const {env, connection, ended, deadline} = this;
    for (;;) {
      const next = yield* select(env, {frame: connection.receive, ended, deadline});
      if (next.kind !== 'frame') return {error: next.kind === 'ended' ? CANCELED : DEADLINE_EXCEEDED};
      if (next.value === undefined) return {error: CLIENT_CLOSING};
      const payload = clientPayloadOf(next.value);
      if (payload.kind === 'reply') return {message: payload.response};
      if (payload.kind === 'failure' || payload.kind === 'end') return {error: payload.error};
      if (payload.kind !== 'message') continue;
      this.send({kind: 'credit', id: ID, bytes: payload.encoded?.length ?? 0});
      return payload;
    }
  }

  close(): void {
    this.connection.close();
  }

  private send(payload: ClientPayload, sizeBytes = 0): void {
    if (this.connection.ending === undefined) this.connection.trySend(clientFrame(payload, sizeBytes));
  }
}
