// server-core/api/etcd-program.ts: the etcd process: a server and, in front of it, its client port. etcd: embed.StartEtcd.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {isClusterFull} from '../discovery/v2-discovery.ts';
import {hasFlagNamed} from '../release/flags.ts';
import {serverBehaviours} from '../server/behaviours.ts';
import type {ServerConfig} from '../server/config.ts';
import {startsServer, terminated, wasRemoved} from '../server/log-lines.ts';
import type {DiscoveryReach} from '../server/raft-start.ts';
import {EtcdServer} from '../server/server.ts';
import {Etcd2Server} from '../server-v2/server.ts';
import {FrameDiscoveryService} from './discovery-service.ts';
import {MemberPorts} from './member-ports.ts';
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
  yield* serve(env, config, server);
}

/** The same for 3.0 and later. */
export function* etcdProgram(env: Env, config: ServerConfig, onStarted: (server: EtcdServer) => void): Fiber<void> {
  const server = yield* EtcdServer.start(env, config, REACH);
  onStarted(server);
  yield* serve(env, config, server);
}

function* serve(env: Env, config: ServerConfig, server: AnyServer): Fiber<void> {
  config.log?.(startsServer(config, server.id, server.cluster.version));
  const ports = new MemberPorts(env, config, server);
  let isTerminated = false;
  yield* server.run(function* () {
    isTerminated = true;
    config.log?.(terminated());
    yield* ports.stop();
  });
  if (!isTerminated) for (const line of wasRemoved()) config.log?.(line);
  ports.closeListeners();
  if (!isTerminated && config.removalCanRace === true) yield* ports.failCalls();
}
