// server-core/api/etcd0-program.ts: the process of etcd 0.4, with its two ports. etcd 0.4: etcd/etcd.go: Run.

import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {until} from '../../base/env/fiber.ts';
import type {Listener} from '../../base/env/network.ts';
import {CONNECTION_ERROR} from '../rpctypes/grpc-errors.ts';
import type {Etcd0Config} from '../server-v0/config.ts';
import {servePeers} from '../server-v0/peer-api.ts';
import {Etcd0Server} from '../server-v0/server.ts';
import type {ClientServices} from './client-port.ts';
import {ClientPort} from './client-port.ts';
import {withUnsimulatedPaths} from './unsimulated-paths.ts';

/** Runs one member or standby; `onStarted` hears of the server once it has read its files and found its cluster. */
export function* etcd0Program(env: Env, config: Etcd0Config, onStarted: (server: Etcd0Server) => void): Fiber<void> {
  const server = yield* Etcd0Server.start(env, config);
  onStarted(server);
  const listeners = [env.network.listen(config.clientPort), env.network.listen(config.peerPort)] as const;
  const port = new ClientPort(env, servicesOf(config, server), {bytesMax: 0, refusal: () => CONNECTION_ERROR});
  env.spawn('ports', serve(env, server, port, listeners));
  yield* server.run();
  for (const listener of listeners) listener.close();
  port.close();
}

function* serve(
  env: Env,
  server: Etcd0Server,
  port: ClientPort,
  [clients, peers]: readonly [Listener, Listener],
): Fiber<void> {
  yield* until(server.published);
  env.spawn(
    'peer-port',
    servePeers(peers, env, () => server.member),
  );
  yield* port.serve(clients);
}

/** A client of the v3 API gets no connection that it understands. */
const servicesOf = (config: Etcd0Config, server: Etcd0Server): ClientServices => ({
  // biome-ignore lint/correctness/useYield: a service is a fiber.
  *call() {
    return CONNECTION_ERROR;
  },
  // biome-ignore lint/correctness/useYield: a service is a fiber.
  *stream() {
    return CONNECTION_ERROR;
  },
  http: withUnsimulatedPaths(config, (request) => server.http(request)),
});
