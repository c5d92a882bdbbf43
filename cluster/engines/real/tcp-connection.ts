// cluster/engines/real/tcp-connection.ts: a real TCP socket as a connection whose frames are bytes, for cluster/protocol/wire.
import {connect, type Socket} from 'node:net';
import type {Fiber} from '../../../base/env/fiber.ts';
import {until} from '../../../base/env/fiber.ts';
import type {Connection, Frame} from '../../../base/env/network.ts';
import {NetworkError} from '../../../base/env/network.ts';
import {Channel, Promised} from '../../../base/env/sync.ts';

const CONNECT_MS_MAX = 1_000;

/** Throws NetworkError if no process accepts it in time. */
export function* dialTcp(address: string, timeoutUs: number): Fiber<Connection> {
  const isOpen = new Promised<boolean>();
  const [host, port] = address.split(':');
  const socket = connect({host, port: Number(port), noDelay: true});
  const connection = new TcpConnection(socket, address);
  socket.setTimeout(Math.min(timeoutUs / 1000, CONNECT_MS_MAX), () => isOpen.resolve(false));
  socket.on('connect', () => isOpen.resolve(true));
  socket.on('error', () => isOpen.resolve(false));
  try {
    if (yield* until(isOpen)) return connection;
    throw new NetworkError('refused', address);
  } finally {
    socket.setTimeout(0);
    // Also when the fiber was cancelled.
    if (!isOpen.ready() || !isOpen.take()) socket.destroy();
  }
}

class TcpConnection implements Connection {
  readonly localAddress = 'local';
  readonly remoteAddress: string;
  readonly ended = new Promised<void>();
  ending: 'closed' | 'reset' | undefined;
  private readonly frames = new Channel<Frame>(Number.MAX_SAFE_INTEGER);
  readonly receive = this.frames.receive;
  private readonly socket: Socket;

  constructor(socket: Socket, address: string) {
    this.socket = socket;
    this.remoteAddress = address;
    socket.on('data', (bytes: Buffer) => {
      // Not a Buffer, whose slice() would not copy.
      const payload = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
      if (this.ending === undefined) this.frames.trySend({payload, sizeBytes: payload.length});
    });
    socket.on('end', () => this.finish('closed'));
    socket.on('error', () => this.finish('reset'));
  }

  // biome-ignore lint/correctness/useYield: the socket buffers what it cannot send yet
  *send(frame: Frame): Fiber<void> {
    this.trySend(frame);
  }

  trySend({payload}: Frame): boolean {
    if (this.ending !== undefined) throw new NetworkError(this.ending, this.remoteAddress);
    this.socket.write(payload as Uint8Array);
    return true;
  }

  close(): void {
    this.finish('closed');
  }

  reset(): void {
    this.finish('reset');
  }

  private finish(how: 'closed' | 'reset'): void {
    if (this.ending !== undefined) return;
    this.ending = how;
    this.socket.destroy();
    this.frames.close();
    this.ended.resolve();
  }
}
