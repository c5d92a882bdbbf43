// cluster/clients/requests/member-links.ts: one connection to each member, for the requests of a plan. Everything on them is recorded
// as for a real client. The library of clients is not used, because it would choose the member and repeat calls.
import type {Env} from '../../../base/env/env.ts';
import {after, condition, type Fiber, Signal, select, sleepUs} from '../../../base/env/fiber.ts';
import {FIRST_PLANNED_CLIENT} from '../../../history/program-log.ts';
import type {ClientStream} from '../../../server-core/client/client-stream.ts';
import {Endpoint} from '../../../server-core/client/endpoint.ts';
import type {ClusterPort} from '../../port.ts';
import {clientAddress} from '../../protocol/etcdctl/commands.ts';
import type {Intermediary} from '../intermediary/intermediary.ts';
import {OutsideHistory} from '../outside/history.ts';

/** gRPC would wait a second or more, and so miss the first moments of a member. */
const REDIAL_US = 5_000;
/** A member takes no requests before it has found a leader. */
const CONNECT_US = 3_000_000;

/** Its start has been waited for. */
const CONNECT_TO_OTHER_US = 20_000;

const isAddress = (name: string): boolean => name.includes(':');

export interface MemberLink {
  readonly endpoint: Endpoint;
  readonly changed: Signal;
  /** By RPC and slot. */
  readonly streams: Map<string, ClientStream>;
  /** Its process has ended. After a power cut, nothing on the connection says so. */
  isStale: boolean;
}

export class MemberLinks {
  private readonly env: Env;
  private readonly port: ClusterPort;
  private readonly intermediary: Intermediary | undefined;
  private readonly history: OutsideHistory;
  private readonly links = new Map<string, MemberLink>();
  private connectionCount = 0;

  constructor(env: Env, port: ClusterPort, intermediary?: Intermediary) {
    this.env = env;
    this.port = port;
    this.intermediary = intermediary;
    this.history = new OutsideHistory(port, FIRST_PLANNED_CLIENT);
    port.onMemberEnd((member, {how}) => {
      const link = this.links.get(member);
      if (link !== undefined) link.isStale = true;
      // A gateway only copies bytes, so it is up to its callers to notice that a member has gone silent.
      if (intermediary?.name === 'gateway' && how === 'power-off') this.loseIntermediary();
    });
    intermediary?.onEnd(() => this.loseIntermediary());
  }

  /** The streams that are open through the intermediary, by RPC and slot. */
  get streamsThrough(): [string, ClientStream][] {
    return [...this.links].flatMap(([name, {streams}]) => (this.isThrough(name) ? [...streams] : []));
  }

  private isThrough(name: string): boolean {
    return this.intermediary?.isAt(name) === true;
  }

  private loseIntermediary(): void {
    for (const [name, link] of this.links) if (this.isThrough(name)) link.isStale = true;
  }

  /** The link as it is, without connecting. */
  existing(member: string): MemberLink | undefined {
    return this.links.get(member);
  }

  /** `member`: or the `host:port` of a server that is none. Undefined: it is down, or has not taken a connection in time. */
  *connected(member: string): Fiber<MemberLink | undefined> {
    const {env, port} = this;
    const deadline = after(env.clock, isAddress(member) && !this.isThrough(member) ? CONNECT_TO_OTHER_US : CONNECT_US);
    const isUp = (): boolean => isAddress(member) || ['starting', 'serving'].includes(port.stateOf(member).kind);
    while (isUp() && !deadline.ready()) {
      const link = this.usable(member);
      const {endpoint, changed} = link;
      if (endpoint.state === 'connecting')
        yield* select(env, {dialled: condition(changed, () => endpoint.state !== 'connecting'), deadline});
      if (endpoint.state === 'ready') return link;
      yield* sleepUs(env.clock, REDIAL_US);
    }
    return undefined;
  }

  /** Ends the watches that can never receive anything again, which the end of the run would wait for. */
  closeStale(): void {
    for (const {endpoint, isStale} of this.links.values()) if (isStale) endpoint.close();
  }

  closeAll(): void {
    for (const {endpoint} of this.links.values()) endpoint.close();
    this.links.clear();
  }

  private usable(member: string): MemberLink {
    const known = this.links.get(member);
    if (known !== undefined && !known.isStale && known.endpoint.state !== 'failed') return known;
    known?.endpoint.close();
    const {env, history} = this;
    const changed = new Signal();
    const endpoint = new Endpoint(env, isAddress(member) ? member : clientAddress(member), changed);
    const c = this.connectionCount++;
    const server = this.isThrough(member) ? this.intermediary?.name : isAddress(member) ? undefined : member;
    if (server !== undefined)
      endpoint.tap = {
        sent: (payload) => history.sent(c, server, payload),
        received: (payload) => history.received(c, server, payload),
        closed: () => history.received(c, server, {kind: 'closed', how: 'closed'}),
      };
    env.spawn(`connection to ${member}`, endpoint.run());
    const link = {endpoint, changed, streams: new Map(), isStale: false};
    this.links.set(member, link);
    return link;
  }
}
