// commands/serve/front/line.ts: one connection of a real client, from its first byte to its end: TLS, HTTP/1 or HTTP/2, and the calls on it.

import {createServer} from 'node:http';
import http2 from 'node:http2';
import type {Socket} from 'node:net';
import type {LineEnd, LineFlow, OutsideInput} from '../../../cluster/clients/outside/inputs.ts';
import type {MessageLimit} from '../../../server-core/api/message-limit.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import {gatewayCallOf} from '../../../server-core/gateway/exchange.ts';
import {GatewayResponses} from '../../../server-core/gateway/responses.ts';
import {rpcError} from '../../../server-core/rpctypes/error.ts';
import type {ListenerName} from '../../../server-core/server/listeners.ts';
import {AuthorityFilter} from './authority.ts';
import type {Call, CallLine} from './call.ts';
import {GrpcCall} from './grpc-call.ts';
import {HttpCall} from './http-call.ts';
import {type Http2Limits, PingPolicy} from './http2-limits.ts';
import type {TlsServer} from './tls-server.ts';
import {Valve} from './valve.ts';

/** The first byte of a ClientHello. */
const TLS_HANDSHAKE = 0x16;
const HTTP2_PREFACE = 'PRI * HTTP/2.0';
/** How long the last responses may take to leave when the member has closed the connection. */
const LINGER_MS = 1000;
const SESSION = {
  // nghttp2 would end a connection on which a thousand calls time out together.
  streamResetBurst: 2 ** 31 - 1,
  streamResetRate: 2 ** 31 - 1,
  // In megabytes. The front has a limit of its own, for all connections together.
  maxSessionMemory: 4096,
};
const STREAM_WINDOW_BYTES = 1 << 20;
const CONNECTION_WINDOW_BYTES = 16 << 20;

/** Where a connection has arrived. */
export interface LinePlace {
  readonly member: string;
  readonly listener: ListenerName;
  /** One port can have a URL with TLS and one without. */
  readonly tls: TlsServer | undefined;
  readonly limits: Http2Limits;
  readonly isPlain: boolean;
}

export interface LineOwner {
  send(input: OutsideInput): void;
  /** The bytes that wait in memory have changed by this number. */
  held(bytes: number): void;
  gone(line: Line): void;
  /** The number of the client's process; undefined: it is not known. */
  processOf(socket: Socket): number | undefined;
}

const ignore = (): void => undefined;

export class Line implements CallLine {
  readonly c: number;
  heldBytes = 0;
  refusalOfGateway: CallLine['refusalOfGateway'];
  private readonly owner: LineOwner;
  private readonly place: LinePlace;
  private readonly raw: Socket;
  /** The same as `raw`, or TLS on it. */
  private socket: Socket;
  private readonly calls = new Map<number, Call>();
  private valve: Valve | undefined;
  private session: http2.ServerHttp2Session | undefined;
  private flow: LineFlow = 'flowing';
  /** The gate has the connection. */
  private isConnected = false;
  private isDropped = false;
  private ending: LineEnd['how'] | undefined;
  private linger: NodeJS.Timeout | undefined;

  constructor(owner: LineOwner, c: number, socket: Socket, place: LinePlace) {
    this.place = place;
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
  start(): void {
    const {member, listener, tls, isPlain} = this.place;
    const process = this.owner.processOf(this.raw);
    const connect = (commonName: string | undefined) => {
      if (this.isDropped) return;
      this.isConnected = true;
      const known = {...(commonName === undefined ? {} : {commonName}), ...(process === undefined ? {} : {process})};
      this.send({t: 'connect', c: this.c, member, listener, ...known});
    };
    this.peek((head) => {
      if (head[0] !== TLS_HANDSHAKE || tls === undefined) return isPlain ? connect(undefined) : this.drop();
      tls.accept(this.raw, (secure, commonName) => {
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
    if (this.isDropped) return;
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
      else if (payload.kind === 'goaway') this.goAway(http2.constants.NGHTTP2_NO_ERROR, payload.lastId);
      // Not before: a member that has not published itself is silent.
      else this.peek((head) => this.serve(head, payload.limit));
    });
  }

  setFlow(flow: LineFlow): void {
    this.flow = flow;
    this.valve?.setFlow(flow);
    if (flow !== 'forgotten') return;
    // TCP sends again what was not acknowledged.
    if (this.valve?.hasUnanswered === true) this.drop('reset');
    else this.socket.once('readable', () => this.drop('reset'));
  }

  /** Whatever a client makes Node's servers throw costs only its connection. */
  private guarded(act: () => void): void {
    try {
      act();
    } catch (error) {
      if (!this.raw.destroyed) process.emitWarning(`a connection to ${this.place.member} was reset: ${String(error)}`);
      this.drop('reset');
    }
  }

  private serve(head: Buffer, limit: MessageLimit | undefined): void {
    const valve = new Valve(this.socket).on('error', ignore);
    this.valve = valve;
    valve.setFlow(this.flow);
    const {tls} = this.place;
    const release = limit?.rules?.release;
    if (this.socket !== this.raw && tls !== undefined && release !== undefined)
      this.refusalOfGateway = async (request) => {
        const error = await tls.gatewayError();
        if (error === undefined || gatewayCallOf(release, request) === undefined) return undefined;
        return new GatewayResponses(release).error(rpcError('Unavailable', error));
      };
    const start = head.toString('latin1', 0, HTTP2_PREFACE.length);
    if (HTTP2_PREFACE.startsWith(start) && limit !== undefined) return this.serveHttp2(valve, limit);
    let count = 0;
    const server = createServer({keepAliveTimeout: 0, maxHeaderSize: 1 << 20}, (request, response) => {
      this.calls.set(++count, new HttpCall(this, count, request, response));
    });
    server.emit('connection', valve);
  }

  private serveHttp2(valve: Valve, limit: MessageLimit): void {
    const {limits} = this.place;
    valve.rewrite = new AuthorityFilter().pass;
    const settings = {initialWindowSize: STREAM_WINDOW_BYTES, maxConcurrentStreams: limits.streamsMax};
    const session = http2.performServerHandshake(valve, {...SESSION, settings});
    // With TLS, etcd serves gRPC through Go's HTTP server, which does not count pings.
    if (this.socket === this.raw) this.countPings(session, new PingPolicy(limits));
    this.session = session;
    session.on('error', () => this.drop()).on('close', () => this.drop());
    session.on('connect', () => session.destroyed || session.setLocalWindowSize(CONNECTION_WINDOW_BYTES));
    session.on('stream', (stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders) =>
      this.guarded(() => {
        const id = stream.on('error', ignore).id ?? 0;
        if (stream.destroyed || stream.closed) return;
        if (headers['content-type']?.startsWith('application/grpc') === true)
          return void this.calls.set(id, new GrpcCall(this, stream, headers, limit));
        const request = new http2.Http2ServerRequest(stream, headers, {}, []);
        this.calls.set(id, new HttpCall(this, id, request, new http2.Http2ServerResponse(stream)));
      }),
    );
  }

  private countPings(session: http2.ServerHttp2Session, policy: PingPolicy): void {
    session.on('ping', () => {
      if (!this.isConnected || !policy.isTooMany(performance.now(), this.raw.bytesWritten, this.calls.size > 0)) return;
      this.goAway(http2.constants.NGHTTP2_ENHANCE_YOUR_CALM, 0, Buffer.from('too_many_pings'));
      this.send({t: 'close', c: this.c});
      this.end('closed');
    });
  }

  private goAway(code: number, lastId: number, reason?: Buffer): void {
    if (this.session?.destroyed === false) this.session.goaway(code, lastId, reason);
  }

  private end(how: LineEnd['how']): void {
    this.isConnected = false;
    if (this.ending !== undefined) return;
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
    this.isDropped = true;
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
