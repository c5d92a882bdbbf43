// tools/drop-in/peers.ts: connections between members over real sockets. They carry our frames, not rafthttp, and have no TLS whatever the URL says.
import {rmSync} from 'node:fs';
import {connect, createServer, type Socket} from 'node:net';
import {deserialize, serialize} from 'node:v8';
import {crc32c} from '../../base/crc32c.ts';
import type {Env} from '../../base/env/env.ts';
import {after, type Fiber, select} from '../../base/env/fiber.ts';
import {bytesOf} from '../../base/env/file-image.ts';
import type {Connection, Frame, Listener} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import {Cell, Channel} from '../../base/env/sync.ts';
import {addressOfUrl} from '../../commands/serve/front/port.ts';
import {payloadOf} from '../../server-core/rafthttp/payloads.ts';
import {type Inject, isLoopback, RealConnection} from './real-connection.ts';

/** A frame's length, and checksums of its head and its body, chained with those of earlier frames: tests drop bytes, and rely on TLS to notice it. */
const HEAD_SIZE = 12;
const BACKLOG = 4096;

class PeerConnection extends RealConnection {
  private readonly socket: Socket;
  private rest = Buffer.alloc(0);
  private sentSum = 0;
  private readSum = 0;

  constructor(socket: Socket, address: string, inject: Inject) {
    super(address, inject);
    this.socket = socket;
    socket.on('error', () => this.lost('reset')).on('close', () => this.lost('closed'));
    socket.on('data', (chunk: Buffer) => this.read(chunk));
  }

  protected write(frame: Frame): void {
    const given = payloadOf(frame);
    const payload = given.kind === 'snapshot-head' ? {...given, db: bytesOf(given.db)} : given;
    const body = serialize({...frame, payload});
    const head = Buffer.alloc(HEAD_SIZE);
    head.writeUInt32BE(body.length);
    head.writeUInt32BE(crc32c(this.sentSum, head, 4), 4);
    this.sentSum = crc32c(this.sentSum, body);
    head.writeUInt32BE(this.sentSum, 8);
    this.socket.write(Buffer.concat([head, body]));
  }

  private read(chunk: Buffer): void {
    for (this.rest = Buffer.concat([this.rest, chunk]); this.rest.length >= HEAD_SIZE; ) {
      const {rest} = this;
      if (crc32c(this.readSum, rest, 4) !== rest.readUInt32BE(4)) return this.lost('reset');
      const end = HEAD_SIZE + rest.readUInt32BE(0);
      if (rest.length < end) return;
      const body = rest.subarray(HEAD_SIZE, end);
      this.readSum = crc32c(this.readSum, body);
      if (this.readSum !== rest.readUInt32BE(8)) return this.lost('reset');
      this.rest = rest.subarray(end);
      this.arrived(deserialize(body));
    }
  }

  protected hangUp(how: 'closed' | 'reset'): void {
    if (how === 'closed') this.socket.end();
    else this.socket.destroy();
  }
}

export function listenToPeers(url: string, inject: Inject): Listener {
  const queue = new Channel<Connection>(BACKLOG);
  const server = createServer({noDelay: true}, (socket) => {
    const connection = new PeerConnection(socket, `localhost:${socket.remotePort}`, inject);
    inject(() => queue.trySend(connection));
  });
  const address = addressOfUrl(url);
  if (address.path !== undefined) rmSync(address.path, {force: true});
  server.listen(address);
  const close = (): void => {
    server.close();
    queue.close();
  };
  return {address: url, accept: queue.receive, close};
}

/** Other computers are never dialled. */
export function* dialPeer(env: Env, url: string, timeoutUs: number, inject: Inject): Fiber<Connection> {
  const [scheme, address = ''] = url.split('://');
  const isUnix = scheme?.startsWith('unix') === true;
  if (!isUnix && !isLoopback(address)) throw new NetworkError('refused', address);
  const {host, port = 0} = addressOfUrl(url);
  const socket = isUnix ? connect(address) : connect({host, port, noDelay: true});
  const connection = new PeerConnection(socket, address, inject);
  const isOpen = new Cell(false);
  socket.once('connect', () => inject(() => isOpen.set(true)));
  const open = isOpen.satisfies(Boolean);
  const {kind} = yield* select(env, {open, refused: connection.ended, timeout: after(env.clock, timeoutUs)});
  if (kind === 'open') return connection;
  connection.reset();
  throw new NetworkError(kind, address);
}
