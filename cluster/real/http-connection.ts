// cluster/real/http-connection.ts: a connection to a real member on which HTTP requests pass. Members of 2.x serve nothing else.

import {connect} from 'node:net';
import type {Fiber} from '../../env/fiber.ts';
import {until} from '../../env/fiber.ts';
import type {Connection, Frame} from '../../env/network.ts';
import {NetworkError} from '../../env/network.ts';
import {Channel, Promised} from '../../env/sync.ts';
import type {ClientPayload} from '../../server-core/api/payloads.ts';
import {clientFrame, clientPayloadOf} from '../../server-core/api/payloads.ts';
import {CONNECTION_ERROR} from '../../server-core/rpctypes/grpc-errors.ts';
import {requestDirectly} from './direct.ts';
import {sendHttp} from './http-request.ts';

/** A request without a response ends after this time, as with curl's --max-time. */
const HTTP_MS_MAX = 5_000;
const CONNECT_MS_MAX = 1_000;

/** Something under way on a connection. */
export type Open = {cancel(): void};

/** A connection for HTTP only, which ends with the process that accepts it. Throws NetworkError if none does in time. */
export function* dialHttp(address: string): Fiber<Connection> {
  const isOpen = new Promised<boolean>();
  const [host, port] = address.split(':');
  const socket = connect({host, port: Number(port)});
  socket.setTimeout(CONNECT_MS_MAX, () => isOpen.resolve(false));
  socket.on('connect', () => isOpen.resolve(true));
  socket.on('error', () => isOpen.resolve(false));
  if (!(yield* until(isOpen))) {
    socket.destroy();
    throw new NetworkError('refused', address);
  }
  socket.setTimeout(0);
  const connection = new HttpConnection(address);
  // Requests have connections of their own; this one only shows that the process still runs.
  socket.on('close', () => connection.reset());
  connection.whenEnded(() => socket.destroy());
  return connection;
}

export class HttpConnection implements Connection {
  readonly localAddress = 'local';
  readonly remoteAddress: string;
  readonly ended = new Promised<void>();
  ending: 'closed' | 'reset' | undefined;
  private readonly frames = new Channel<Frame>(Number.MAX_SAFE_INTEGER);
  readonly receive = this.frames.receive;
  /** Calls and streams by id. */
  protected readonly open = new Map<number, Open>();
  private onEnd: (() => void) | undefined;

  constructor(address: string) {
    this.remoteAddress = address;
    this.deliver({kind: 'settings'});
  }

  protected deliver(payload: ClientPayload): void {
    if (!this.frames.isClosed) this.frames.trySend(clientFrame(payload, 0));
  }

  // biome-ignore lint/correctness/useYield: gRPC buffers what it cannot send yet
  *send(frame: Frame): Fiber<void> {
    this.trySend(frame);
  }

  trySend(frame: Frame): boolean {
    if (this.ending !== undefined) throw new NetworkError(this.ending, this.remoteAddress);
    const payload = clientPayloadOf(frame);
    if (payload.kind === 'http') {
      if (payload.headers === undefined) void this.http(payload.id, payload.method, payload.path);
      else this.open.set(payload.id, this.openHttp(payload));
    } else if (payload.kind === 'cancel') {
      this.open.get(payload.id)?.cancel();
      this.open.delete(payload.id);
    } else this.take(payload);
    return true;
  }

  /** All that is not HTTP. */
  protected take(payload: ClientPayload): void {
    if (payload.kind === 'call') this.deliver({kind: 'failure', id: payload.id, error: CONNECTION_ERROR});
    if (payload.kind === 'open') this.deliver({kind: 'end', id: payload.id, error: CONNECTION_ERROR});
  }

  private openHttp(payload: Extract<ClientPayload, {kind: 'http'}>): Open {
    const deliver = (reply: ClientPayload): void => {
      if (reply.kind === 'end') this.open.delete(payload.id);
      this.deliver(reply);
    };
    return sendHttp(this.remoteAddress, payload, deliver, () => this.finish('reset'));
  }

  private async http(id: number, method: string, path: string): Promise<void> {
    try {
      const answer = await requestDirectly(`http://${this.remoteAddress}${path}`, method, HTTP_MS_MAX);
      this.deliver({kind: 'http-reply', id, ...answer});
    } catch {
      this.finish('reset'); // the process ended or does not respond: a broken connection
    }
  }

  protected finish(how: 'closed' | 'reset'): void {
    if (this.ending !== undefined) return;
    this.ending = how;
    this.frames.close();
    this.ended.resolve();
    this.onEnd?.();
  }

  /** Called once, when the connection has ended. */
  whenEnded(onEnd: () => void): void {
    this.onEnd = onEnd;
  }

  close(): void {
    this.finish('closed');
  }

  reset(): void {
    this.finish('reset');
  }
}
