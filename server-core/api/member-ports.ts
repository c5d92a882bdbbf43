// server-core/api/member-ports.ts: the listeners of a member with what each serves, from their opening to their end.
// etcd: embed/etcd.go (configureClientListeners, serveClients, serveMetrics, servePeers, Close).

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import type {Connection, Listener} from '../../base/env/network.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {CORRUPTION_CHANGES} from '../release/ledger/corruption.ts';
import {GRPC_CHANGES} from '../release/ledger/grpc.ts';
import {ERR_STOPPED} from '../rpctypes/errors.ts';
import type {ServerConfig} from '../server/config.ts';
import {requestTimeoutUs} from '../server/config.ts';
import {listenersOf} from '../server/listeners.ts';
import {readyToServe} from '../server/log-lines.ts';
import {EtcdServer} from '../server/server.ts';
import {servingLines} from '../server/start-lines.ts';
import type {Etcd2Server} from '../server-v2/server.ts';
import type {ClientServices, OnlyProtocol} from './client-port.ts';
import {ClientPort, httpOnly} from './client-port.ts';
import {DrainableServices, waitsForCalls} from './draining.ts';
import {etcd2Services} from './etcd2-services.ts';
import {HttpPages} from './http-pages.ts';
import {makeServices, peerServices} from './make-services.ts';
import {messageLimitOf} from './message-limit.ts';
import {loggingSlowCalls} from './slow-calls.ts';

export class MemberPorts {
  private readonly env: Env;
  private readonly config: ServerConfig;
  private readonly services: DrainableServices;
  private readonly listeners: Listener[] = [];
  private readonly ports: ClientPort[] = [];

  /** The ports are open from now on, but no client gets a response before the member has published itself. */
  constructor(env: Env, config: ServerConfig, server: EtcdServer | Etcd2Server) {
    this.env = env;
    this.config = config;
    const listener = this.listen(config.clientPort);
    const others = listenersOf(config.release, config.flags);
    const [http, metrics] = (['http', 'metrics'] as const).map((name) => others.find((one) => one.name === name));
    if (server instanceof EtcdServer) {
      const pages = new HttpPages(env, config, server, (connection) => port.accept(connection));
      const services = makeServices(env, config, server, pages);
      this.services = new DrainableServices(loggingSlowCalls(env, config, services));
      server.transport.onClient = this.peerClients(pages);
      if (metrics !== undefined) {
        const ofMetrics = this.portOf(
          httpOnly((one) => pages.forMetrics(one)),
          'http',
        );
        env.spawn('metrics-port', ofMetrics.serve(this.listen(metrics.port)));
      }
    } else this.services = new DrainableServices(etcd2Services(env, config, server));
    const port = this.portOf(this.services, http === undefined ? undefined : 'grpc');
    const ofHttp = http && {port: this.portOf(this.services, 'http'), listener: this.listen(http.port)};
    for (const one of [port, ofHttp?.port]) if (one !== undefined) one.onServe = config.observer?.serves;
    const servePublished = function* (): Fiber<void> {
      yield* until(server.published);
      if (config.log !== undefined) for (const line of [readyToServe(), ...servingLines(config)]) config.log(line);
      if (ofHttp !== undefined) env.spawn('http-port', ofHttp.port.serve(ofHttp.listener));
      yield* port.serve(listener);
    };
    env.spawn('client-port', servePublished());
  }

  /** Clients are disconnected before the leadership is transferred. */
  *stop(): Fiber<void> {
    const {env, config, ports} = this;
    this.closeListeners();
    if (waitsForCalls(config.release)) {
      for (const port of ports) yield* port.refuseCalls();
      yield* this.services.drain(env, requestTimeoutUs(config));
    }
    for (const port of ports) port.close();
  }

  /** The server has stopped without a signal. etcd: the cases for `stopping` and `done` in EtcdServer. */
  *failCalls(): Fiber<void> {
    for (const port of this.ports) yield* port.failCalls(ERR_STOPPED);
  }

  closeListeners(): void {
    for (const listener of this.listeners) listener.close();
  }

  /** Takes connections to the peer port that are not those of members. Most runs have none. */
  private peerClients(pages: HttpPages): (connection: Connection) => void {
    const {release} = this.config;
    const hasGrpc =
      switchesOf(GRPC_CHANGES, release).servesGrpcOnPeerPort &&
      !switchesOf(CORRUPTION_CHANGES, release).servesNoGrpcToPeers;
    let port: ClientPort | undefined;
    return (connection) => {
      port ??= this.portOf(
        peerServices(this.services, (one) => pages.forPeers(one)),
        hasGrpc ? undefined : 'http',
      );
      port.accept(connection);
    };
  }

  private listen(port: number): Listener {
    const listener = this.env.network.listen(port);
    this.listeners.push(listener);
    return listener;
  }

  private portOf(services: ClientServices, only: OnlyProtocol): ClientPort {
    const {release, maxRequestBytes} = this.config;
    const port = new ClientPort(this.env, services, messageLimitOf(release, maxRequestBytes), only);
    this.ports.push(port);
    return port;
  }
}
