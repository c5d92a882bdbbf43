// serve/front/line.ts: one connection of a real client, from its first byte to its end: TLS, HTTP/1 or HTTP/2, and the calls on it.

import {createServer} from 'node:http';
import http2 from 'node:http2';
import type {Socket} from 'node:net';
import type {LineEnd, LineFlow, OutsideInput} from '../../cluster/outside/inputs.ts';
import type {MessageLimit} from '../../server-core/api/message-limit.ts';
import type {ClientPayload} from '../../server-core/api/payloads.ts';
import type {ListenerName} from '../../server-core/server/listeners.ts';
import type {Call, CallLine} from './call.ts';
import {GrpcCall} from './grpc-call.ts';
import {HttpCall} from './http-call.ts';
import {acceptTls, type TlsSettings} from './tls.ts';
import {Valve} from './valve.ts';

/** The first byte of a ClientHello. */
const TLS_HANDSHAKE = 0x16;
const HTTP2_PREFACE = 'PRI * HTTP/2.0';
/** How long the last responses may take to leave when the member has closed the connection. */
const LINGER_MS = 1000;
const SESSION = {
  settings: {initialWindowSize: 1 << 20, maxConcurrentStreams: 2 ** 31 - 1},
  // In megabytes. The front has a limit of its own, for all connections together.
  maxSessionMemory: 4096,
};
const CONNECTION_WINDOW_BYTES = 16 << 20;

/** Where a connection has arrived. */
export interface LinePlace {
  readonly member: string;
  readonly listener: ListenerName;
  /** One port can have a URL with TLS and one without. */
  readonly tls: TlsSettings | undefined;
  readonly isPlain: boolean;
}

export interface LineOwner {
  send(input: OutsideInput): void;
  /** The bytes that wait in memory have changed by this number. */
  held(bytes: number): void;
  gone(line: Line): void;
}

const ignore = (): void => undefined;

export class Line implements CallLine {
  readonly c: number;
  heldBytes = 0;
  private readonly owner: LineOwner;
  private readonly raw: Socket;
  /** The same as `raw`, or TLS on it. */
  private socket: Socket;
  private readonly calls = new Map<number, Call>();
  private valve: Valve | undefined;
  private session: http2.ServerHttp2Session | undefined;
  private flow: LineFlow = 'flowing';
  /** The gate knows the connection. */
  private isConnected = false;
  private ending: LineEnd['how'] | undefined;
  private linger: NodeJS.Timeout | undefined;

  constructor(owner: LineOwner, c: number, socket: Socket) {
    this.owner = owner;
    this.c = c;
    this.raw = socket;
    this.socket = socket;
    socket.on('error', ignore).on('close', () => this.drop());
  }

  /** The member has not heard of it yet. */
  get isUnknown(): boolean {
    return !this.isConnected && this.ending === undefined;
  }

  /** Begins to read. */
  start({member, listener, tls, isPlain}: LinePlace): void {
    const connect = (commonName: string | undefined) => {
      this.isConnected = true;
      this.send({t: 'connect', c: this.c, member, listener, ...(commonName === undefined ? {} : {commonName})});
    };
    this.peek((head) => {
      if (head[0] !== TLS_HANDSHAKE || tls === undefined) return isPlain ? connect(undefined) : this.drop();
      acceptTls(this.raw, tls, (secure, commonName) => {
        this.socket = secure.on('error', ignore).on('close', () => this.drop());
        connect(commonName);
      });
    });
  }

  /** Waits for bytes, and leaves them in the socket. */
  private peek(use: (head: Buffer) => void): void {
    const {socket} = this;
    socket.once('readable', () => {
      const head: Buffer | null = socket.read();
      if (head === null) return this.drop();
      socket.unshift(head);
      this.guarded(() => use(head));
    });
  }

  send(input: OutsideInput): void {
    if (this.isConnected) this.owner.send(input);
  }

  hold(bytes: number): void {
    if (this.raw.destroyed) return;
    this.heldBytes += bytes;
    this.owner.held(bytes);
  }

  forget(id: number): void {
    this.calls.delete(id);
    if (this.ending !== undefined) this.closeIfFlushed();
  }

  /** A frame of the member. */
  take(payload: ClientPayload | LineEnd): void {
    this.guarded(() => {
      if ('id' in payload) this.calls.get(payload.id)?.take(payload);
      else if (payload.kind === 'closed') this.end(payload.how);
      else if (payload.kind === 'goaway') this.session?.goaway(0, payload.lastId);
      // Not before: a member that has not published itself is silent.
      else this.peek((head) => this.serve(head, payload.limit));
    });
  }

  setFlow(flow: LineFlow): void {
    this.flow = flow;
    this.valve?.setOpen(flow === 'flowing');
    if (flow === 'forgotten') this.peek(() => this.drop('reset'));
  }

  /** Whatever a client makes Node's servers throw costs only its connection. */
  private guarded(act: () => void): void {
    try {
      act();
    } catch {
      this.drop('reset');
    }
  }

  private serve(head: Buffer, limit: MessageLimit | undefined): void {
    const valve = new Valve(this.socket).on('error', ignore);
    this.valve = valve;
    valve.setOpen(this.flow === 'flowing');
    const start = head.toString('latin1', 0, HTTP2_PREFACE.length);
    if (HTTP2_PREFACE.startsWith(start) && limit !== undefined) return this.serveHttp2(valve, limit);
    let count = 0;
    const server = createServer({keepAliveTimeout: 0, maxHeaderSize: 1 << 20}, (request, response) => {
      this.calls.set(++count, new HttpCall(this, count, request, response));
    });
    server.emit('connection', valve);
  }

  private serveHttp2(valve: Valve, limit: MessageLimit): void {
    const session = http2.performServerHandshake(valve, SESSION);
    this.session = session;
    session.on('error', () => this.drop()).on('close', () => this.drop());
    session.on('connect', () => this.guarded(() => session.setLocalWindowSize(CONNECTION_WINDOW_BYTES)));
    session.on('stream', (stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders) =>
      this.guarded(() => {
        const id = stream.on('error', ignore).id ?? 0;
        if (headers['content-type']?.startsWith('application/grpc') === true)
          return void this.calls.set(id, new GrpcCall(this, stream, headers, limit));
        const request = new http2.Http2ServerRequest(stream, headers, {}, []);
        this.calls.set(id, new HttpCall(this, id, request, new http2.Http2ServerResponse(stream)));
      }),
    );
  }

  private end(how: LineEnd['how']): void {
    this.isConnected = false;
    this.ending = how;
    this.linger = setTimeout(() => this.drop(how), LINGER_MS);
    this.closeIfFlushed();
  }

  private closeIfFlushed(): void {
    for (const call of this.calls.values()) if (call.isAnswered) return;
    // node:http2 writes in the next turn of the event loop, and hears of its success one turn later.
    setImmediate(() => setImmediate(() => this.drop(this.ending)));
  }

  /** Ends the connection now. */
  drop(how: LineEnd['how'] = 'closed'): void {
    const {raw, socket} = this;
    clearTimeout(this.linger);
    this.send({t: 'close', c: this.c});
    this.isConnected = false;
    this.owner.gone(this);
    // Only TCP has resets, and under TLS the handle is not ours.
    if (how !== 'closed' && socket === raw && raw.remotePort !== undefined && raw.writable) raw.resetAndDestroy();
    socket.destroy();
    raw.destroy();
  }
}
