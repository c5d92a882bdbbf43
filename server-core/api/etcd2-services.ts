// server-core/api/etcd2-services.ts: the client port of etcd 2.0 to 2.3: plain HTTP, and nothing that speaks gRPC.
// etcd 2.3: etcdserver/etcdhttp/client.go: NewClientHandler.

import type {Env} from '../../base/env/env.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {V2_CHANGES} from '../release/ledger/v2.ts';
import {versionOf} from '../release/release.ts';
import {CONNECTION_ERROR} from '../rpctypes/grpc-errors.ts';
import type {ServerConfig} from '../server/config.ts';
import type {Etcd2Server} from '../server-v2/server.ts';
import type {HttpResponse} from '../v2api/http.ts';
import {jsonResponse, methodRefusal, NOT_FOUND, plainResponse} from '../v2api/http.ts';
import {V2Api} from '../v2api/v2-api.ts';
import type {ClientServices} from './client-port.ts';
import {earlyHealth} from './health.ts';
import {withUnsimulatedPaths} from './unsimulated-paths.ts';
import {EtcdV2Server} from './v2-server.ts';

/** What the port of one member answers. */
export function etcd2Services(env: Env, config: ServerConfig, server: Etcd2Server): ClientServices {
  const v2 = new V2Api(new EtcdV2Server(env, config, server));
  return {
    // biome-ignore lint/correctness/useYield: a client of the v3 API gets no connection that it understands.
    *call() {
      return CONNECTION_ERROR;
    },
    // biome-ignore lint/correctness/useYield: as above.
    *stream() {
      return CONNECTION_ERROR;
    },
    http: withUnsimulatedPaths(config, function* (request) {
      const {method, target} = request;
      const path = target.split('?')[0] ?? '';
      if (path.startsWith('/v2/')) return yield* v2.serve(request);
      if (path !== '/health' && path !== '/version') return NOT_FOUND;
      const refused = methodRefusal(method, ['GET']);
      if (refused !== undefined) return refused;
      if (path === '/version') return versionOfMember(config, server);
      const {status, body} = yield* earlyHealth(env, server);
      return plainResponse(status, body);
    }),
  };
}

/** 2.0 has no cluster version, and no JSON here; 2.1 sends its JSON as plain text. */
function versionOfMember({release}: ServerConfig, {clusterApi, behaviours}: Etcd2Server): HttpResponse {
  if (!behaviours.decidesClusterVersion) return plainResponse(200, `etcd ${versionOf(release)}`);
  const body = clusterApi.versionBody();
  return switchesOf(V2_CHANGES, release).marksVersionJson ? jsonResponse(200, body) : plainResponse(200, body);
}
