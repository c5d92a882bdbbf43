// cluster/engines/real/member-network.ts: the network of a real cluster. Relays forward all connections between its members, and from our clients to
// them, so that faults have the effects that they have in the simulation (sim/network.ts). Between faults a relay only copies bytes.
// Not modelled: packets. Loss delays data as long as TCP needs to send it again; nothing is ever missing from a connection.
// Linux only: elsewhere there are no relays, and every fault is an InputError.
import {InputError} from '../../../base/input-error.ts';
import type {Random} from '../../../base/random.ts';
import type {LinkDegradation} from '../../../sim/link.ts';
import type {Direction, NetworkHandle} from '../../../sim/network.ts';
import type {NetworkFaults} from '../../port.ts';
import {allowedPorts} from './port-range.ts';
import {RelayLink} from './relay-link.ts';
import {canFindOwners, socketOwners} from './socket-owners.ts';
import type {RelayedConnection, RelayRoute} from './tcp-relay.ts';
import {RELAY_HOST, TcpRelay, UNKNOWN_ROUTE} from './tcp-relay.ts';

/** A process that is neither a member nor one of our clients: no fault is about it. */
const STRANGER = 'another process';

export class MemberNetwork implements NetworkFaults {
  private readonly hasRelays: boolean;
  private readonly random: Random;
  private readonly links = new Map<string, RelayLink>();
  /** In front of the members' peer ports, by port. */
  private readonly peers = new Map<number, TcpRelay>();
  /** Names of members, by peer port. */
  private readonly members = new Map<number, string>();
  /** From one client to one member, by 'client>member'. */
  private readonly clients = new Map<string, Promise<TcpRelay>>();
  private readonly relays = new Set<TcpRelay>();
  private readonly pids = new Map<string, number>();
  /** With limited ports, a relay has the port that it forwards to, and those of clients differ in their address. */
  private readonly isLimited = allowedPorts() !== undefined;
  private faultCount = 0;
  private isClosed = false;

  private constructor(random: Random, hasRelays: boolean) {
    this.random = random;
    this.hasRelays = hasRelays;
  }

  /** Opens relays in front of these ports of 127.0.0.1, at which members will listen for their peers. Without relays there are no faults. */
  static async open(
    peerPorts: readonly number[],
    random: Random,
    hasRelays: boolean = canFindOwners,
  ): Promise<MemberNetwork> {
    const network = new MemberNetwork(random, hasRelays);
    if (!hasRelays) return network;
    await Promise.all(
      peerPorts.map(async (port) => {
        network.peers.set(port, await network.relay(RELAY_HOST, port, () => network.peerAccepted(port)));
      }),
    );
    return network;
  }

  private async relay(
    host: string,
    port: number,
    accepted: (connection: RelayedConnection) => void,
  ): Promise<TcpRelay> {
    const relay = await TcpRelay.open(port, accepted, {host, port: this.isLimited ? port : 0});
    this.relays.add(relay);
    if (this.isClosed) relay.close();
    return relay;
  }

  /** This member listens for its peers at this port. Returns the URL at which they reach it. */
  addMember(member: string, peerPort: number): string {
    this.members.set(peerPort, member);
    const relay = this.peers.get(peerPort);
    return relay === undefined ? `http://127.0.0.1:${peerPort}` : `http://${RELAY_HOST}:${relay.port}`;
  }

  /** The process of a member has started or, without an id, ended. */
  processIs(member: string, pid: number | undefined): void {
    if (pid === undefined) this.pids.delete(member);
    else this.pids.set(member, pid);
  }

  /** The address at which this client reaches the client port of a member. */
  async relayAddress(client: string, member: string, clientUrl: string): Promise<string> {
    const {host, port} = new URL(clientUrl);
    if (!this.hasRelays) return host;
    const name = `${client}>${member}:${port}`;
    const {size} = this.clients;
    const own = this.isLimited ? `127.1.${Math.floor(size / 250)}.${1 + (size % 250)}` : RELAY_HOST;
    const opened = this.clients.getOrInsertComputed(name, () =>
      this.relay(own, Number(port), (connection) => this.assign(connection, client, member)),
    );
    const relay = await opened;
    return `${relay.host}:${relay.port}`;
  }

  /** No data passes in these directions until the fault is lifted. It waits and is sent again afterwards, as TCP does. */
  cut(directions: readonly Direction[]): NetworkHandle {
    return this.block(directions, false);
  }

  /** Data in these directions is queued and arrives in one burst when the fault is lifted. */
  clog(directions: readonly Direction[]): NetworkHandle {
    return this.block(directions, true);
  }

  private block(directions: readonly Direction[], isBurst: boolean): NetworkHandle {
    const links = this.linksOf(directions);
    for (const link of links) link.block();
    return this.untilLifted(() => {
      for (const link of links) link.unblock();
      for (const connection of this.connections()) connection.release(isBurst);
    });
  }

  /** These directions are slower until the fault is lifted, and lose data, which costs further time. */
  degrade(directions: readonly Direction[], degradation: LinkDegradation): NetworkHandle {
    const links = this.linksOf(directions);
    const own = {...degradation};
    for (const link of links) link.degrade(own);
    return this.untilLifted(() => {
      for (const link of links) link.restore(own);
    });
  }

  private untilLifted(end: () => void): NetworkHandle {
    this.faultCount++;
    let isLifted = false;
    const lift = () => {
      if (isLifted) return;
      isLifted = true;
      this.faultCount--;
      end();
    };
    return {lift};
  }

  /** Resets every connection of a host. `other`: only those with this host. */
  resetAll(host: string, other?: string): void {
    this.identify();
    const has = ({from, to}: RelayLink, name: string): boolean => from === name || to === name;
    const isOfHost = (link: RelayLink): boolean => has(link, host) && (other === undefined || has(link, other));
    for (const connection of this.connections()) if (isOfHost(connection.route.there)) connection.reset();
  }

  private *connections(): Iterable<RelayedConnection> {
    for (const relay of this.relays) yield* relay.connections;
  }

  /** Between faults it does not matter who connects. */
  private peerAccepted(port: number): void {
    if (this.faultCount > 0 && this.pids.has(this.members.get(port) ?? '')) this.identify();
  }

  /** Finds the other end of connections that did not matter so far. */
  private identify(): void {
    if (!canFindOwners) throw new InputError('faults of the network between real processes need Linux');
    const unknown = [...this.members].flatMap(([peerPort, member]) => {
      const {port = 0, connections = []} = this.peers.get(peerPort) ?? {};
      return [...connections]
        .filter(({route}) => route === UNKNOWN_ROUTE)
        .map((connection) => ({connection, port, member}));
    });
    if (unknown.length === 0) return;
    const ownerOf = socketOwners(this.pids, RELAY_HOST);
    for (const {connection, port, member} of unknown) {
      const owner = ownerOf(connection.remotePort, port);
      if (owner === 'closed') connection.reset();
      else this.assign(connection, owner === 'other' ? STRANGER : owner, member);
    }
  }

  private assign(connection: RelayedConnection, from: string, to: string): void {
    const route: RelayRoute = {there: this.link(from, to), back: this.link(to, from)};
    connection.route = route;
  }

  private linksOf(directions: readonly Direction[]): readonly RelayLink[] {
    this.identify();
    return directions.map(([from, to]) => this.link(from, to));
  }

  private link(from: string, to: string): RelayLink {
    const name = `${from}>${to}`;
    let link = this.links.get(name);
    if (link === undefined) {
      link = new RelayLink(from, to, this.random.stream(name));
      this.links.set(name, link);
    }
    return link;
  }

  /** Resets all connections, and accepts no more. */
  close(): void {
    this.isClosed = true;
    for (const relay of this.relays) relay.close();
  }
}
