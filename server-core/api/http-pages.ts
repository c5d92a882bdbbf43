// server-core/api/http-pages.ts: what a member of 3.x answers to HTTP: for clients, for --listen-metrics-urls, and on the peer port.
// etcd: embed/serve.go (createMux, accessController), embed/etcd.go (serveClients, serveMetrics), etcdhttp.

import {fromUtf8Text, toBytes} from '../../base/byte-string.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {measuresOf} from '../../base/env/measures.ts';
import {readGatewayRequest} from '../gateway/requests.ts';
import type {ServerConfig} from '../server/config.ts';
import type {EtcdServer} from '../server/server.ts';
import type {HttpHeaders, HttpResponse} from '../v2api/http.ts';
import {errorResponse, jsonResponse, plainResponse} from '../v2api/http.ts';
import {V2Api} from '../v2api/v2-api.ts';
import {CallCounts} from './call-counts.ts';
import type {HttpCall} from './client-port.ts';
import type {GatewayHost} from './gateway-calls.ts';
import {forwardCall} from './gateway-calls.ts';
import type {HealthBehaviours} from './health.ts';
import {HealthApi, healthBehaviours, METHOD_NOT_ALLOWED, NOT_FOUND} from './health.ts';
import {metricsText} from './metrics.ts';
import {isSimulatedOnPeerPort, notSimulated, withUnsimulatedPaths} from './unsimulated-paths.ts';
import {EtcdV2Server} from './v2-server.ts';
import {variablesText} from './variables.ts';

/** For the default of --cors. */
const CORS: HttpHeaders = Object.freeze({
  'access-control-allow-headers': 'accept, content-type, authorization',
  'access-control-allow-methods': 'POST, GET, OPTIONS, PUT, DELETE',
  'access-control-allow-origin': '*',
});
const EMPTY: HttpResponse = {status: 200, headers: {}, body: ''};
const NAMED_CERTIFICATE = errorResponse(
  400,
  'CommonName of client sending a request against gateway will be ignored and not used as expected',
);

const pathIn = ({target}: HttpCall): string => target.split('?', 1)[0] ?? '';

export class HttpPages {
  readonly calls: CallCounts;
  private readonly config: ServerConfig;
  private readonly server: EtcdServer;
  private readonly gateway: GatewayHost;
  private readonly behaviours: HealthBehaviours;
  private readonly v2: V2Api | undefined;
  private readonly health: HealthApi;
  /** With the v2 API, /health for clients reads the v2 store, and there are no newer probes. etcd: HandleHealthForV2. */
  private readonly clientHealth: HealthApi;

  constructor(env: Env, config: ServerConfig, server: EtcdServer, connect: GatewayHost['connect']) {
    this.calls = new CallCounts(config.extensiveMetrics ? env.clock : undefined);
    this.config = config;
    this.server = server;
    this.gateway = {env, release: config.release, connect};
    this.behaviours = healthBehaviours(config.release);
    this.v2 = config.enableV2 ? new V2Api(new EtcdV2Server(env, config, server)) : undefined;
    this.health = new HealthApi(env, server, {...this.behaviours, healthUsesV2Api: false});
    const ofV2 = {...this.behaviours, hasProbes: false};
    this.clientHealth = config.enableV2 ? new HealthApi(env, server, ofV2, this.health.counts) : this.health;
  }

  *forClients(request: HttpCall): Fiber<HttpResponse> {
    const {allowsAllOrigins, gatewayRejectsNamedCertificates} = this.behaviours;
    const {config, server} = this;
    const hasName = (request.commonName ?? config.certificateName ?? '') !== '';
    const isGuarded = gatewayRejectsNamedCertificates && config.enableGrpcGateway && server.parts.auth.enabled;
    if (hasName && isGuarded && /^\/v3(beta)?\//.test(request.target)) return NAMED_CERTIFICATE;
    if (allowsAllOrigins && request.method === 'OPTIONS') return {...EMPTY, headers: CORS};
    const response = yield* withUnsimulatedPaths(config, (one) => this.page(one))(request);
    return {...response, headers: {...response.headers, ...(allowsAllOrigins ? CORS : {})}};
  }

  *forMetrics(request: HttpCall): Fiber<HttpResponse> {
    return (yield* this.health.handle(request.method, request.target)) ?? this.metrics(request);
  }

  *forPeers({method, target}: HttpCall): Fiber<HttpResponse> {
    if (!isSimulatedOnPeerPort(method, target))
      return notSimulated(this.config, `${method} ${target}`, 'this request on the peer port');
    const path = fromUtf8Text(target);
    const {status, body} = yield* this.server.peerHttp.handle({method: 'GET', path, body: toBytes('')});
    const text = new TextDecoder().decode(body);
    return status === 200 ? jsonResponse(status, text) : errorResponse(status, text.trimEnd());
  }

  private *page(request: HttpCall): Fiber<HttpResponse> {
    const {config, server, v2} = this;
    const {method, target} = request;
    const read = config.enableGrpcGateway ? readGatewayRequest(config.release, request) : undefined;
    if (read !== undefined) return 'requests' in read ? yield* forwardCall(this.gateway, read, request.ended) : read;
    // Up to 3.3, the handler for CORS gets only what is not for the gateway.
    if (method === 'OPTIONS') return EMPTY;
    if (v2 !== undefined && target.startsWith('/v2/')) return yield* v2.serve(request);
    if (v2 === undefined && this.behaviours.v2OffHidesHealth) return NOT_FOUND;
    const answered = yield* this.clientHealth.handle(method, target);
    if (answered !== undefined) return answered;
    const path = pathIn(request);
    if (path !== '/version' && path !== '/debug/vars') return this.metrics(request);
    if (method !== 'GET') return METHOD_NOT_ALLOWED;
    if (path === '/version') return jsonResponse(200, server.clusterApi.versionBody());
    return jsonResponse(200, variablesText(config, server), {'content-type': 'application/json; charset=utf-8'});
  }

  /** Its handler does not look at the method. */
  private metrics(request: HttpCall): HttpResponse {
    if (pathIn(request) !== '/metrics') return NOT_FOUND;
    const text = metricsText(this.server, this.config, {
      health: this.health.counts,
      measures: measuresOf(this.gateway.env),
      calls: this.calls,
    });
    return plainResponse(200, text, {'content-type': 'text/plain; version=0.0.4; charset=utf-8'});
  }
}
