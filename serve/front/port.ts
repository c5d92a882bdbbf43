// serve/front/port.ts: one real port or Unix socket of a member. It is open, silent or closed as the member's simulated listener is.

import {once} from 'node:events';
import {type AddressInfo, connect, createServer, type ListenOptions, type Server, type Socket} from 'node:net';
import {InputError} from '../../base/input-error.ts';
import type {ListenerState} from '../../cluster/outside/inputs.ts';
import type {ListenerName} from '../../server-core/server/listeners.ts';
import type {Line, LinePlace} from './line.ts';
import type {TlsSettings} from './tls.ts';

/** Linux's default for net.core.somaxconn, which Go uses. Node's own is 511. */
const BACKLOG = 4096;
/** The pause before another try, if a port was taken while its member was down. */
const RETRY_MS = 200;

/** Where a URL of etcd listens. `unix://name:1` is the file `name:1`. etcd: embed's resolveURL. */
export function addressOfUrl(url: string): ListenOptions {
  const path = /^unixs?:\/\/(.+)$/.exec(url)?.[1];
  if (path !== undefined) return {path};
  const [, host, port] = /^https?:\/\/\[?([^/\]]*)\]?:(\d+)\/?$/.exec(url) ?? [];
  if (host === undefined || Number(port) > 65535)
    throw new InputError(`cannot listen on ${url}: give a URL like http://127.0.0.1:2379 or unix://etcd.sock:0`);
  // Go listens on the IPv4 address of a name.
  return {host: host === 'localhost' ? '127.0.0.1' : host, port: Number(port)};
}

export class Port implements LinePlace {
  readonly member: string;
  readonly listener: ListenerName;
  tls: TlsSettings | undefined;
  isPlain = false;
  address: ListenOptions;
  private readonly server: Server;
  private state: ListenerState = 'open';
  private isClosed = false;
  private isBinding = false;
  private retry: NodeJS.Timeout | undefined;
  /** Connections that arrived while the member was silent. */
  private readonly waiting = new Set<Line>();
  private readonly lines = new Set<Line>();
  /** Both ends of a connection of our own. */
  private readonly keepers: Socket[] = [];

  constructor(member: string, listener: ListenerName, address: ListenOptions, makeLine: (socket: Socket) => Line) {
    this.member = member;
    this.listener = listener;
    this.address = address;
    this.server = createServer({noDelay: true, pauseOnConnect: true}, (socket) => {
      if (this.keepers.length === 1 && socket.remotePort === this.keepers[0]?.localPort) return this.keep(socket);
      const line = makeLine(socket);
      this.lines.add(line);
      socket.on('close', () => {
        this.lines.delete(line);
        this.waiting.delete(line);
      });
      if (this.state === 'open') line.start(this);
      else this.waiting.add(line);
    });
    // Also for a connection that cannot be accepted because the process has no file descriptor left.
    this.server.on('error', () => this.bound(RETRY_MS)).on('listening', () => this.bound(0));
  }

  /** Throws InputError. */
  async bind(url: string): Promise<void> {
    const {server} = this;
    this.isBinding = true;
    try {
      await once(server.listen({...this.address, backlog: BACKLOG}), 'listening');
    } catch (error) {
      this.close();
      const {code, message} = error as NodeJS.ErrnoException;
      const reason = code === 'EADDRINUSE' ? 'it is in use; end the program that has it, or choose another' : message;
      throw new InputError(`cannot listen on ${url}: ${reason}`);
    }
    if (this.address.path !== undefined) return;
    const {port, address} = server.address() as AddressInfo;
    this.address = {host: address, port};
    // While a connection has the port, the system gives it to no program that asks for a free one, although nothing listens there.
    this.keep(connect({host: {'0.0.0.0': '127.0.0.1', '::': '::1'}[address] ?? address, port}));
  }

  private keep(socket: Socket): void {
    this.keepers.push(socket.on('error', () => socket.destroy()).unref());
  }

  private bound(pauseMs: number): void {
    this.isBinding = false;
    clearTimeout(this.retry);
    if (!this.isClosed) this.retry = setTimeout(() => this.follow(), pauseMs);
    else this.server.close();
  }

  setState(state: ListenerState): void {
    this.state = state;
    // A member that starts has no port for a moment; with a turn of the event loop between, it may have one again.
    setImmediate(() => this.follow());
    if (state !== 'refused') this.follow();
  }

  private follow(): void {
    const {server, state} = this;
    if (this.isClosed || this.isBinding) return;
    if (state === 'refused') {
      if (server.listening) server.close();
      for (const line of this.lines) if (line.isUnknown) line.drop('reset');
      return;
    }
    if (!server.listening) {
      this.isBinding = true;
      server.listen({...this.address, backlog: BACKLOG});
    }
    if (state === 'silent') return;
    for (const line of this.waiting) line.start(this);
    this.waiting.clear();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.retry);
    this.server.close();
    for (const socket of this.keepers) socket.destroy();
    for (const line of this.lines) line.drop();
  }
}
