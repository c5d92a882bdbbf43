// server-core/api/etcd-program.ts: the etcd process: a server and, in front of it, its client port. etcd: embed.StartEtcd.
import type {Env} from '../../env/env.ts';
import type {Fiber} from '../../env/fiber.ts';
import {until} from '../../env/fiber.ts';
import type {Listener} from '../../env/network.ts';
import {isClusterFull} from '../discovery/v2-discovery.ts';
import {hasFlagNamed} from '../release/flags.ts';
import {serverBehaviours} from '../server/behaviours.ts';
import type {ServerConfig} from '../server/config.ts';
import {requestTimeoutUs} from '../server/config.ts';
import {readyToServe, startsServer, terminated, wasRemoved} from '../server/log-lines.ts';
import type {DiscoveryReach} from '../server/raft-start.ts';
import {EtcdServer} from '../server/server.ts';
import {servingLines} from '../server/start-lines.ts';
import {Etcd2Server} from '../server-v2/server.ts';
import type {ClientServices} from './client-port.ts';
import {ClientPort} from './client-port.ts';
import {FrameDiscoveryService} from './discovery-service.ts';
import {DrainableServices, waitsForCalls} from './draining.ts';
import {etcd2Services} from './etcd2-services.ts';
import {makeServices} from './make-services.ts';
import {messageLimitOf} from './message-limit.ts';
import {loggingSlowCalls} from './slow-calls.ts';
import {HttpDiscoveryService} from './v2-discovery-service.ts';
import {proxyProgram, wasDiscoveredProxy} from './v2-proxy.ts';

const REACH: DiscoveryReach = {
  v3: (env, options) => new FrameDiscoveryService(env, options),
  v2: (env, url) => new HttpDiscoveryService(env, url),
};

/** A member of 3.0 or later, or one of 2.x. */
export type AnyServer = EtcdServer | Etcd2Server;

/**
 * Runs one member of any release, or a proxy. `onStarted` hears of the server once it has read its data directory, `onProxy` of a proxy that serves
 * clients.
 */
export function* memberProgram(
  env: Env,
  config: ServerConfig,
  onStarted: (server: AnyServer) => void,
  onProxy: () => void = () => undefined,
): Fiber<void> {
  if (config.proxy !== 'off' || (yield* wasDiscoveredProxy(env, config)))
    return yield* proxyProgram(env, config, onProxy);
  try {
    yield* anyProgram(env, config, onStarted);
  } catch (error) {
    if (!isClusterFull(error) || !config.fallsBackToProxy || !hasFlagNamed(config.release, 'proxy')) throw error;
    env.trace.mark('discovery: the cluster is full, the process becomes a proxy');
    yield* proxyProgram(env, config, onProxy);
  }
}

function* anyProgram(env: Env, config: ServerConfig, onStarted: (server: AnyServer) => void): Fiber<void> {
  if (serverBehaviours(config.release).hasDatabase) return yield* etcdProgram(env, config, onStarted);
  const server = yield* Etcd2Server.start(env, config, REACH);
  onStarted(server);
  yield* serve(env, config, server, () => etcd2Services(env, config, server));
}

/** The same for 3.0 and later. */
export function* etcdProgram(env: Env, config: ServerConfig, onStarted: (server: EtcdServer) => void): Fiber<void> {
  const server = yield* EtcdServer.start(env, config, REACH);
  onStarted(server);
  yield* serve(env, config, server, () => makeServices(env, config, server));
}

function* serve(env: Env, config: ServerConfig, server: AnyServer, makePort: () => ClientServices): Fiber<void> {
  config.log?.(startsServer(config, server.id, server.cluster.version));
  const listener = env.network.listen(config.clientPort);
  const services = new DrainableServices(loggingSlowCalls(env, config, makePort()));
  const port = new ClientPort(env, services, messageLimitOf(config.release, config.maxRequestBytes));
  env.spawn('client-port', servePublished(config, server, port, listener));
  let isTerminated = false;
  // Clients are disconnected before the leadership is transferred. etcd: Etcd.Close.
  yield* server.run(function* () {
    isTerminated = true;
    config.log?.(terminated());
    listener.close();
    if (waitsForCalls(config.release)) {
      yield* port.refuseCalls();
      yield* services.drain(env, requestTimeoutUs(config));
    }
    port.close();
  });
  if (!isTerminated) for (const line of wasRemoved()) config.log?.(line);
  listener.close();
}

/** The port is open from the start, but no client gets a response before the member has published itself. */
function* servePublished(config: ServerConfig, server: AnyServer, port: ClientPort, listener: Listener): Fiber<void> {
  yield* until(server.published);
  if (config.log !== undefined) for (const line of [readyToServe(), ...servingLines(config)]) config.log(line);
  yield* port.serve(listener);
}
