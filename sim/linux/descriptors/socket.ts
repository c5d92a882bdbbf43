// sim/linux/descriptors/socket.ts: a TCP socket on the virtual network. Each write becomes one frame whose payload is the bytes. An
// empty payload says that the sender has shut down its side of the connection.
import {hostOf} from '../../../base/address.ts';
import type {Env} from '../../../base/env/env.ts';
import type {Fiber, Task} from '../../../base/env/fiber.ts';
import {type Connection, type Frame, type Listener, NetworkError} from '../../../base/env/network.ts';
import {type HostNames, isOwnAddress} from '../../host-names.ts';
import {E} from '../calls/abi.ts';
import {Descriptor, POLL, type ReadResult} from './descriptor.ts';

export interface SocketAddress {
  readonly ip: string;
  readonly port: number;
}

/** What the sockets of one process share. */
export interface SocketPlace {
  readonly env: Env;
  readonly names: HostNames;
  /** See LinuxSpec. */
  readonly spec: {
    readonly isFullMachine?: boolean;
    forward?(port: number): string | undefined;
    unreachable?(what: string): void;
  };
  /** The addresses on which the process listens, as 'ip:port'. */
  readonly bound: Set<string>;
  /** The process asks for a connection to this port. */
  accepts(port: number): void;
  /** Returns what the process uses in place of a connection that it has dialled. */
  dialled(connection: Connection): Connection;
}

const FRAME_BYTES_MAX = 256 << 10;
/** Linux sends a SYN seven times in about this many seconds. */
const CONNECT_SECONDS = 127;
const SECOND_US = 1_000_000;
const FIRST_EPHEMERAL_PORT = 32_768;
const ANY_IP = '0.0.0.0';
const NO_BYTES = new Uint8Array(0);

export class Socket extends Descriptor implements Task {
  local: SocketAddress = {ip: ANY_IP, port: 0};
  /** Undefined until it is connected. */
  remote: SocketAddress | undefined;
  connection: Connection | undefined;
  /** SO_LINGER with no time. */
  resetsAtClose = false;
  private unacknowledgedUsMax = 0;
  private readonly place: SocketPlace;
  private listener: Listener | undefined;
  private isListening = false;
  /** SO_ERROR, as the result of a call. */
  private error = 0;
  /** What a read has left of a frame. */
  private unread: Uint8Array = NO_BYTES;
  private hasPeerShutDown = false;
  private hasShutDown = false;
  /** Frames that wait for room in the connection. Writes fail with EAGAIN meanwhile. */
  private readonly unsent: Frame[] = [];
  private isClosed = false;

  constructor(place: SocketPlace) {
    super();
    this.place = place;
  }

  /** The connection or the listener has news. */
  wake(isEvent = false): void {
    if (this.isClosed) return;
    (this.connection?.receive ?? this.listener?.accept)?.park(this);
    this.notify(isEvent);
  }

  wakeAt(): void {}

  listen(): number {
    const {env, bound, spec} = this.place;
    if (this.local.port === 0) this.local = {ip: this.local.ip, port: this.freePort()};
    const {ip, port} = this.local;
    const others = spec.isFullMachine === true ? this.boundAt(port) : [];
    if (bound.has(`${ip}:${port}`) || others.some((other) => other === ANY_IP || ip === ANY_IP)) return E.ADDRINUSE;
    bound.add(`${ip}:${port}`);
    this.isListening = true;
    try {
      this.listener = env.network.listen(port);
      this.listener.accept.park(this);
    } catch (error) {
      // A machine has one address. If the process listens on several, the first listener gets all connections.
      if (!(error instanceof NetworkError)) throw error;
    }
    return 0;
  }

  private freePort(): number {
    let port = FIRST_EPHEMERAL_PORT + this.place.bound.size;
    while (this.boundAt(port).length > 0) port++;
    return port;
  }

  /** The IP addresses on which the process listens with this port. */
  private boundAt(port: number): string[] {
    return [...this.place.bound].filter((address) => address.endsWith(`:${port}`)).map(hostOf);
  }

  /** TCP_USER_TIMEOUT; 0: the default. */
  limitUnacknowledged(us: number): void {
    this.unacknowledgedUsMax = us;
    this.connection?.limitUnacknowledged?.(us);
  }

  accept(): Socket | undefined {
    this.place.accepts(this.local.port);
    const connection = this.listener?.accept.ready() === true ? this.listener.accept.take() : undefined;
    if (connection === undefined) return undefined;
    const socket = new Socket(this.place);
    const remote = this.addressOf(connection.remoteAddress);
    const isLoopback = hostOf(connection.remoteAddress) === this.place.env.name && isOwnAddress(this.local.ip);
    socket.open(connection, isLoopback ? this.onLoopback(remote) : remote);
    socket.limitUnacknowledged(this.unacknowledgedUsMax);
    return socket;
  }

  connect(to: SocketAddress): number {
    this.error = E.INPROGRESS;
    this.place.env.spawn('connect', this.dial(to));
    return E.INPROGRESS;
  }

  private *dial(to: SocketAddress): Fiber<void> {
    const {env, names, spec} = this.place;
    const isLocal = isOwnAddress(to.ip) && this.boundAt(to.port).length === 0;
    const forwarded = isLocal ? spec.forward?.(to.port) : undefined;
    if (isLocal && forwarded === undefined) spec.unreachable?.(`localhost:${to.port}`);
    const address = forwarded ?? names.addressAt(to.ip, to.port, env.name);
    this.error = E.INPROGRESS;
    for (let second = 1; this.error === E.INPROGRESS && !this.isClosed; second++) {
      try {
        const connection = yield* env.network.dial(address, SECOND_US);
        if (this.isClosed) return connection.close();
        this.error = 0;
        this.open(this.place.dialled(connection), to);
      } catch (error) {
        if (!(error instanceof NetworkError)) throw error;
        if (error.code !== 'timeout') this.error = E.CONNREFUSED;
        else if (second === CONNECT_SECONDS) this.error = E.TIMEDOUT;
      }
    }
    this.notify();
  }

  private open(connection: Connection, remote: SocketAddress): void {
    this.connection = connection;
    // Go turns it on for every TCP connection.
    connection.keepAlive?.();
    connection.limitUnacknowledged?.(this.unacknowledgedUsMax);
    const local = this.addressOf(connection.localAddress);
    this.local = isOwnAddress(remote.ip) ? this.onLoopback(local) : local;
    this.remote = remote;
    connection.receive.park(this);
  }

  /** The virtual network has one address for each machine. */
  private onLoopback(address: SocketAddress): SocketAddress {
    return this.place.spec.isFullMachine === true ? {...address, ip: '127.0.0.1'} : address;
  }

  private addressOf(address: string): SocketAddress {
    const host = hostOf(address);
    const port = Number(address.slice(host.length + 1));
    // The virtual network never uses a port twice.
    const wrapped = port > 0xffff ? FIRST_EPHEMERAL_PORT + (port % FIRST_EPHEMERAL_PORT) : port;
    const {names} = this.place;
    return {ip: names.sources.get(host) ?? names.ipOf(host), port: wrapped};
  }

  /** SO_ERROR. */
  get pendingError(): number {
    return -this.error;
  }

  override read(bytesMax: number): ReadResult {
    const {connection} = this;
    if (connection === undefined) return E.NOTCONN;
    const parts: Uint8Array[] = [];
    let room = bytesMax;
    while (room > 0 && this.refill(connection)) {
      const {unread} = this;
      const isWhole = unread.length <= room;
      parts.push(isWhole ? unread : unread.subarray(0, room));
      this.unread = isWhole ? NO_BYTES : unread.subarray(room);
      room -= Math.min(room, unread.length);
    }
    if (parts.length > 0) return parts.length === 1 ? (parts[0] as Uint8Array) : Buffer.concat(parts);
    if (connection.ending === 'reset') return E.CONNRESET;
    return connection.ending === 'closed' || this.hasPeerShutDown ? 0 : E.AGAIN;
  }

  /**
   * Copies all that a read would give, and returns its length. Undefined: it is too much, or reads have more to tell than
   * these bytes and then EAGAIN.
   */
  copyUnread(into: Uint8Array, at: number, bytesMax: number): number | undefined {
    const {connection} = this;
    if (connection?.peek === undefined || connection.ending !== undefined) return undefined;
    if (this.hasPeerShutDown || this.unread.length > 0) return undefined;
    for (let index = 0, length = 0; ; index++) {
      const frame = connection.peek(index);
      if (frame === undefined) return length;
      const {payload} = frame;
      if (!(payload instanceof Uint8Array) || payload.length === 0 || length + payload.length > bytesMax)
        return undefined;
      into.set(payload, at + length);
      length += payload.length;
    }
  }

  /** Are there bytes to read? */
  private refill({receive}: Connection): boolean {
    while (this.unread.length === 0) {
      const payload = receive.ready() ? receive.take()?.payload : undefined;
      if (payload === undefined) return false;
      if (!(payload instanceof Uint8Array)) throw new TypeError('a frame for a real program must consist of bytes');
      this.unread = payload;
      if (payload.length === 0) this.hasPeerShutDown = true;
    }
    return true;
  }

  override write(bytes: Uint8Array): number {
    const {connection} = this;
    if (connection === undefined) return E.NOTCONN;
    if (connection.ending !== undefined || this.hasShutDown)
      return connection.ending === 'reset' ? E.CONNRESET : E.PIPE;
    if (this.unsent.length > 0) return E.AGAIN;
    const payload = bytes.length > FRAME_BYTES_MAX ? bytes.slice(0, FRAME_BYTES_MAX) : bytes;
    if (payload.length > 0) this.send(connection, payload);
    return payload.length;
  }

  shutDownWriting(): void {
    const {connection} = this;
    if (connection !== undefined && connection.ending === undefined && !this.hasShutDown)
      this.send(connection, NO_BYTES);
    this.hasShutDown = true;
  }

  private send(connection: Connection, payload: Uint8Array): void {
    const frame = {payload, sizeBytes: payload.length};
    if (this.unsent.length === 0 && connection.trySend(frame)) return;
    if (this.unsent.push(frame) === 1) this.place.env.spawn('send', this.sendRest(connection));
  }

  private *sendRest(connection: Connection): Fiber<void> {
    try {
      for (let frame = this.unsent[0]; frame !== undefined; frame = this.unsent[0]) {
        yield* connection.send(frame);
        this.unsent.shift();
      }
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      this.unsent.length = 0;
    }
    if (this.isClosed) connection.close();
    else this.notify();
  }

  override readiness(): number {
    const {connection, listener, error} = this;
    if (this.isListening) return listener?.accept.ready() === true ? POLL.IN : 0;
    if (connection === undefined) return error === 0 || error === E.INPROGRESS ? 0 : POLL.OUT | POLL.ERR | POLL.HUP;
    if (connection.ending !== undefined) return POLL.IN | POLL.OUT | POLL.RDHUP;
    const canRead = this.unread.length > 0 || this.hasPeerShutDown || connection.receive.ready();
    return (canRead ? POLL.IN : 0) | (this.unsent.length === 0 ? POLL.OUT : 0);
  }

  override close(): void {
    super.close();
    this.isClosed = true;
    if (this.resetsAtClose) this.connection?.reset();
    else if (this.unsent.length === 0) this.connection?.close();
    if (this.isListening) this.place.bound.delete(`${this.local.ip}:${this.local.port}`);
    const {listener} = this;
    while (listener?.accept.ready() === true) listener.accept.take()?.reset();
    listener?.close();
  }
}
