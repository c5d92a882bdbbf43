// commands/serve/front/port.ts: one real port or Unix socket of a member. It is open, silent or closed as the member's simulated listener is.

import {once} from 'node:events';
import {lstatSync, rmSync} from 'node:fs';
import {type AddressInfo, connect, createServer, type ListenOptions, type Server, type Socket} from 'node:net';
import {InputError} from '../../../base/input-error.ts';
import type {ListenerState} from '../../../cluster/clients/outside/inputs.ts';
import type {ListenerName} from '../../../server-core/server/listeners.ts';
import type {Http2Limits} from './http2-limits.ts';
import type {Line, LinePlace} from './line.ts';
import type {TlsServer} from './tls-server.ts';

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

/** Removes the file of a Unix socket that a killed program has left. etcd: transport.NewUnixListener. */
async function removeStaleSocket(path: string): Promise<void> {
  if (lstatSync(path, {throwIfNoEntry: false})?.isSocket() !== true) return;
  const probe = connect({path});
  await once(probe, 'connect').then(
    () => probe.destroy(),
    (error: NodeJS.ErrnoException) => error.code === 'ECONNREFUSED' && rmSync(path),
  );
}

/** Undefined: there are too many. */
export type MakeLine = (socket: Socket, place: LinePlace) => Line | undefined;

export class Port implements LinePlace {
  readonly member: string;
  readonly listener: ListenerName;
  readonly limits: Http2Limits;
  tls: TlsServer | undefined;
  isPlain = false;
  address: ListenOptions;
  private readonly server: Server;
  private readonly makeLine: MakeLine;
  private state: ListenerState = 'silent';
  private isClosed = false;
  private isBinding = false;
  private retry: NodeJS.Timeout | undefined;
  /** Connections that arrived while the member was silent. */
  private readonly waiting = new Set<Line>();
  private readonly lines = new Set<Line>();
  /** Both ends of a connection of our own. */
  private readonly keepers: Socket[] = [];

  constructor(place: Pick<LinePlace, 'member' | 'listener' | 'limits'>, address: ListenOptions, makeLine: MakeLine) {
    this.member = place.member;
    this.listener = place.listener;
    this.limits = place.limits;
    this.address = address;
    this.makeLine = makeLine;
    this.server = createServer({noDelay: true, pauseOnConnect: true}, (socket) => this.accept(socket));
    // Also for a connection that cannot be accepted because the process has no file descriptor left.
    this.server.on('error', () => this.bound(RETRY_MS)).on('listening', () => this.bound(0));
  }

  private accept(socket: Socket): void {
    const {keepers} = this;
    if (keepers.length === 1 && socket.remotePort === keepers[0]?.localPort) return void this.keep(socket);
    const line = this.makeLine(socket, this);
    if (line === undefined) return void socket.destroy();
    this.lines.add(line);
    socket.on('close', () => {
      this.lines.delete(line);
      this.waiting.delete(line);
    });
    if (this.state === 'open') line.start();
    else this.waiting.add(line);
  }

  /** Throws InputError. */
  async bind(url: string): Promise<void> {
    const {server} = this;
    const {path} = this.address;
    this.isBinding = true;
    try {
      if (path !== undefined) await removeStaleSocket(path);
      await once(server.listen({...this.address, backlog: BACKLOG}), 'listening');
    } catch (error) {
      this.close();
      const {code, message} = error as NodeJS.ErrnoException;
      const reason = code === 'EADDRINUSE' ? 'it is in use; end the program that has it, or choose another' : message;
      throw new InputError(`cannot listen on ${url}: ${reason}`);
    }
    if (path !== undefined) return;
    const {port, address} = server.address() as AddressInfo;
    this.address = {host: address, port};
    // While a connection has the port, the system gives it to no program that requests a free one, although nothing listens there.
    const keeper = this.keep(connect({host: {'0.0.0.0': '127.0.0.1', '::': '::1'}[address] ?? address, port}));
    await new Promise((done) => {
      server.once('connection', done);
      keeper.once('close', done);
    });
  }

  private keep(socket: Socket): Socket {
    this.keepers.push(socket.on('error', () => socket.destroy()).unref());
    return socket;
  }

  private bound(pauseMs: number): void {
    this.isBinding = false;
    clearTimeout(this.retry);
    if (this.isClosed) this.server.close();
    else if (pauseMs === 0) this.follow();
    else this.retry = setTimeout(() => this.follow(), pauseMs);
  }

  setState(state: ListenerState): void {
    // Only a new process listens again.
    if (this.state === 'refused' && state === 'open') this.tls?.restart();
    this.state = state;
    this.follow();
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
    for (const line of this.waiting) line.start();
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
