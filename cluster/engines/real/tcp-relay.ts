// cluster/engines/real/tcp-relay.ts: a port of ours in front of a port of a member. It forwards every connection over the links between the two hosts.
// Not modelled: the kernel accepts connections at once, so a dial succeeds during a partition. The connection hangs then as the dial would, and is
// reset when the dial of a member would have timed out. A dial to a member that is down is accepted and then reset.
import type {AddressInfo, Server, Socket} from 'node:net';
import {connect, createServer} from 'node:net';
import {Random} from '../../../base/random.ts';
import {RelayLink} from './relay-link.ts';
import {RelayPipe} from './relay-pipe.ts';

/** Members listen here. */
const MEMBER_HOST = '127.0.0.1';
/** Relays listen here, so that they never take a port that a member will need. All of 127.0.0.0/8 is loopback on Linux. */
export const RELAY_HOST = '127.0.0.2';
/** etcd: ServerConfig.peerDialTimeout with the default election timeout. */
const DIAL_MS_MAX = 2_000;

/** The links between the host that opened a connection and the member. */
export interface RelayRoute {
  readonly there: RelayLink;
  readonly back: RelayLink;
}

const unknownLink = (): RelayLink => new RelayLink('', '', Random.fromSeed(0));

/** Of connections whose other end no fault needed to know so far. Nothing degrades these links. */
export const UNKNOWN_ROUTE: RelayRoute = {there: unknownLink(), back: unknownLink()};

/** Where a relay listens. Port 0: any free one. */
export interface RelayAddress {
  readonly host: string;
  readonly port: number;
}

export class TcpRelay {
  readonly host: string;
  readonly port: number;
  readonly connections = new Set<RelayedConnection>();
  private readonly server: Server;

  private constructor(server: Server) {
    this.server = server;
    ({address: this.host, port: this.port} = server.address() as AddressInfo);
  }

  /** Listens at that address and forwards to `targetPort`. `accepted` gives each connection its route. */
  static async open(
    targetPort: number,
    accepted: (connection: RelayedConnection) => void,
    at: RelayAddress,
  ): Promise<TcpRelay> {
    const server = createServer({allowHalfOpen: true, noDelay: true});
    await new Promise<void>((done, fail) => {
      server.once('error', fail);
      server.listen(at.port, at.host, done);
    });
    const relay = new TcpRelay(server);
    server.on('connection', (near) => {
      const connection = new RelayedConnection(near, targetPort, () => relay.connections.delete(connection));
      relay.connections.add(connection);
      accepted(connection);
      connection.open();
    });
    return relay;
  }

  /** Resets all connections, and accepts no more. */
  close(): void {
    this.server.close();
    for (const connection of this.connections) connection.reset();
  }
}

export class RelayedConnection {
  route = UNKNOWN_ROUTE;
  /** The port of the process that opened it. */
  readonly remotePort: number;
  private readonly near: Socket;
  private readonly targetPort: number;
  private readonly onClose: () => void;
  private readonly there: RelayPipe;
  private back: RelayPipe | undefined;
  private far: Socket | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(near: Socket, targetPort: number, onClose: () => void) {
    this.near = near;
    this.remotePort = near.remotePort ?? 0;
    this.targetPort = targetPort;
    this.onClose = onClose;
    this.there = new RelayPipe(() => this.route.there, near);
    near.on('close', () => this.socketClosed());
  }

  private get isBlocked(): boolean {
    return this.route.there.isBlocked || this.route.back.isBlocked;
  }

  /** Connects to the member, after the time that the handshake takes. */
  open(): void {
    if (this.near.destroyed) return;
    if (this.isBlocked) {
      this.timer = setTimeout(() => this.reset(), DIAL_MS_MAX);
      return;
    }
    const roundTripMs = this.route.there.drawDelayMs() + this.route.back.drawDelayMs();
    if (roundTripMs === 0) this.connect();
    else this.timer = setTimeout(() => this.connect(), roundTripMs);
  }

  private connect(): void {
    const far = connect({host: MEMBER_HOST, port: this.targetPort, allowHalfOpen: true, noDelay: true});
    this.far = far;
    this.back = new RelayPipe(() => this.route.back, far);
    this.back.connect(this.near);
    far.once('connect', () => this.there.connect(far));
    far.on('close', () => this.socketClosed());
  }

  /** One side may be closed long before the other: a partition also holds the end of a connection back. */
  private socketClosed(): void {
    if (!this.near.closed || this.far?.closed === false) return;
    this.stop();
    this.onClose();
  }

  private stop(): void {
    clearTimeout(this.timer);
    for (const pipe of [this.there, this.back]) pipe?.drop();
  }

  /** A fault has ended: continues what it held back. */
  release(isBurst: boolean): void {
    if (this.far !== undefined) {
      this.there.release(isBurst);
      this.back?.release(isBurst);
    } else if (!this.isBlocked) {
      clearTimeout(this.timer);
      // A dialer that no longer waits has never been connected, so the member must not receive what it sent.
      if (this.there.hasEnded) this.reset();
      else this.open();
    }
  }

  /** Resets both sides. What is in transit is lost. */
  reset(): void {
    this.stop();
    for (const socket of [this.near, this.far]) socket?.resetAndDestroy();
  }
}
