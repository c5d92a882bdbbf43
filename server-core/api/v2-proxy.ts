// server-core/api/v2-proxy.ts: etcd as a proxy for the v2 API, from 2.0 to 3.5: --proxy=on or readonly, or a member for which the discovery service
// has no place. It forwards each request to one member, stores no data, and keeps the peer URLs of the members in a file.
// etcd 2.3: etcdmain.startProxy, proxy/. Not modelled: its /metrics, connections that are used again, and that the files of a proxy
// replace --proxy at a start without --discovery.
import {addressOf} from '../../base/address.ts';
import {readWholeFile} from '../../base/env/disk.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {select, sleepUs, until} from '../../base/env/fiber.ts';
import type {Connection} from '../../base/env/network.ts';
import {NetworkError} from '../../base/env/network.ts';
import {membersOfFullCluster} from '../discovery/v2-discovery.ts';
import {switchesOf} from '../release/ledger/change.ts';
import {ERA_CHANGES} from '../release/ledger/era.ts';
import type {ServerConfig} from '../server/config.ts';
import {askForCluster} from '../server/join.ts';
import type {HttpHeaders, HttpRequest, HttpSink} from '../v2api/http.ts';
import {jsonResponse, methodRefusal, plainResponse} from '../v2api/http.ts';
import type {HttpReply} from './client-port.ts';
import {ClientPort, httpOnly} from './client-port.ts';
import {messageLimitOf} from './message-limit.ts';
import type {ClientPayload, HttpPart} from './payloads.ts';
import {clientFrame, clientPayloadOf} from './payloads.ts';
import {HttpDiscoveryService} from './v2-discovery-service.ts';

/** How long a member may take to send its member list. */
const ASK_TIMEOUT_US = 10_000_000;
/** Without endpoints, it requests the member list this often, unless the interval is shorter than the default. */
const SOON_US = 1_000_000;
const REFRESH_MS_DEFAULT = 30_000;
const OWN_PATH = '/v2/config/local/proxy';
/** Of one connection only. */
const SINGLE_HOP = [
  'connection',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'te',
  'trailers',
  'upgrade',
];

/** A client URL of a member. It gets no requests for a while after one has failed. */
interface Target {
  readonly url: string;
  isAvailable: boolean;
}

const fileOf = ({dataDir}: ServerConfig): string => `${dataDir}/proxy/cluster`;

/** Has a process with --discovery been a proxy before, so that it needs the service no more? etcd: identifyDataDirOrDie. */
export function* wasDiscoveredProxy(env: Env, config: ServerConfig): Fiber<boolean> {
  if (config.discovery?.isV2 !== true || !switchesOf(ERA_CHANGES, config.release).restartsProxyWithoutDiscovery)
    return false;
  return (yield* env.disk.stat(fileOf(config))) !== undefined;
}

/** The members of --initial-cluster, or those that have a place at the discovery service. */
function* givenMembers(env: Env, config: ServerConfig): Fiber<ServerConfig['initialCluster']> {
  const {discovery, release, initialCluster} = config;
  if (discovery === undefined || (yield* wasDiscoveredProxy(env, config))) return initialCluster;
  const service = new HttpDiscoveryService(env, discovery.token);
  const directory = new URL(discovery.token).pathname;
  return yield* membersOfFullCluster({release, clock: env.clock, service, directory, note: () => undefined});
}

/** The process. It runs until it is killed; `onListening` is called when clients can connect. */
export function* proxyProgram(env: Env, config: ServerConfig, onListening: () => void): Fiber<void> {
  const proxy = new V2Proxy(env, {...config, initialCluster: yield* givenMembers(env, config)});
  yield* proxy.readFile();
  yield* proxy.refresh();
  env.spawn('refresh', proxy.refreshForever());
  const services = httpOnly((request) => proxy.serve(request));
  const listener = env.network.listen(config.clientPort);
  onListening();
  const port = new ClientPort(env, services, messageLimitOf(config.release, config.maxRequestBytes));
  yield* port.serve(listener);
}

class V2Proxy {
  private readonly env: Env;
  private readonly config: ServerConfig;
  private peerUrls: readonly string[];
  private targets: readonly Target[] = [];

  constructor(env: Env, config: ServerConfig) {
    this.env = env;
    this.config = config;
    this.peerUrls = config.initialCluster.flatMap(({peerUrls}) => peerUrls);
  }

  private get file(): string {
    return fileOf(this.config);
  }

  /** The members that an earlier process has seen last replace those of --initial-cluster. */
  *readFile(): Fiber<void> {
    const {disk} = this.env;
    yield* disk.makeDirectory(`${this.config.dataDir}/proxy`);
    if ((yield* disk.stat(this.file)) === undefined) return;
    const text = new TextDecoder().decode(yield* readWholeFile(disk, this.file));
    this.peerUrls = (JSON.parse(text) as {readonly PeerURLs: readonly string[]}).PeerURLs;
  }

  *refreshForever(): Fiber<never> {
    const {env, config} = this;
    const {looksForMembersSoon} = switchesOf(ERA_CHANGES, config.release);
    for (;;) {
      const isSoon = looksForMembersSoon && config.proxyRefreshMs >= REFRESH_MS_DEFAULT && this.available.length === 0;
      yield* sleepUs(env.clock, isSoon ? SOON_US : config.proxyRefreshMs * 1000);
      yield* this.refresh();
    }
  }

  /** Requests the member list. Without an answer there are no endpoints. */
  *refresh(): Fiber<void> {
    const {env} = this;
    const running = yield* askForCluster(env, [{peerUrls: this.peerUrls}], ASK_TIMEOUT_US);
    const targets = (running?.members ?? []).flatMap(({clientUrls}) => clientUrls).sort();
    this.targets = env.random.shuffle(targets).map((url) => ({url, isAvailable: true}));
    if (running === undefined) return;
    this.peerUrls = running.members.flatMap(({peerUrls}) => peerUrls).sort();
    yield* this.writeFile(JSON.stringify({PeerURLs: this.peerUrls}));
  }

  private *writeFile(text: string): Fiber<void> {
    const {disk} = this.env;
    const file = yield* disk.open(`${this.file}.bak`, {create: true, truncate: true});
    yield* file.write(0, new TextEncoder().encode(text));
    yield* file.sync();
    file.close();
    yield* disk.rename(`${this.file}.bak`, this.file);
  }

  private get available(): readonly Target[] {
    return this.targets.filter(({isAvailable}) => isAvailable);
  }

  /** Answers a client with the response of the first member that gives one. etcd: reverseProxy.ServeHTTP. */
  *serve(request: HttpRequest): Fiber<HttpReply> {
    const {method, target} = request;
    if (target.split('?', 1)[0] === '/metrics') {
      this.config.notSimulated?.(`${method} /metrics`, 'the metrics of a proxy');
      return {status: 501, body: 'etcdsim does not simulate the metrics of a proxy\n'};
    }
    if (this.config.proxy === 'readonly' && method !== 'GET') return {status: 501, body: ''};
    const {available} = this;
    if (target.split('?', 1)[0] === OWN_PATH && switchesOf(ERA_CHANGES, this.config.release).showsProxyEndpoints) {
      const shown = `${JSON.stringify({endpoints: available.map(({url}) => url)})}\n`;
      return methodRefusal(method, ['GET']) ?? plainResponse(200, shown);
    }
    if (available.length === 0) return failure(503, 'proxy: zero endpoints currently available');
    for (const one of available) {
      const reply = yield* this.forward(one.url, request);
      if (reply !== undefined) return reply;
      this.failed(one);
    }
    return failure(502, `proxy: unable to get response from ${available.length} endpoint(s)`);
  }

  /** It gets requests again after a while. */
  private failed(target: Target): void {
    if (!target.isAvailable) return;
    target.isAvailable = false;
    const {env, config} = this;
    env.spawn(
      'available again',
      (function* () {
        yield* sleepUs(env.clock, config.proxyFailureWaitMs * 1000);
        target.isAvailable = true;
      })(),
    );
  }

  /** Undefined: the member did not answer. One that is paused holds the request up for as long as it is. */
  private *forward(url: string, {method, target, headers, body}: HttpRequest): Fiber<HttpReply | undefined> {
    let connection: Connection | undefined;
    try {
      connection = yield* this.env.network.dial(addressOf(url), this.config.proxyDialTimeoutMs * 1000);
      const passed = {method, path: target, headers: withoutSingleHop(headers), body};
      yield* connection.send(clientFrame({kind: 'http', id: 1, ...passed}, target.length + body.length));
      const reply = yield* nextOf(connection, 'http-reply');
      if (reply === undefined) return undefined;
      const {status, headers: given = {}, body: start, isOpen} = reply;
      const shown = {status, headers: withoutSingleHop(given), body: start};
      if (isOpen !== true) {
        connection.close();
        return shown;
      }
      const open = connection;
      return {...shown, rest: (sink) => this.copy(open, sink)};
    } catch (error) {
      if (!(error instanceof NetworkError)) throw error;
      connection?.close();
      return undefined;
    }
  }

  /** Sends the parts of a response as they arrive, until it ends or the client disconnects. */
  private *copy(connection: Connection, {send, ended}: HttpSink): Fiber<void> {
    for (;;) {
      const next = yield* select(this.env, {frame: connection.receive, ended});
      const payload = next.kind === 'frame' && next.value !== undefined ? clientPayloadOf(next.value) : undefined;
      if (payload === undefined || payload.kind === 'end') break;
      if (payload.kind === 'message' && !(yield* send((payload.message as HttpPart).body))) break;
    }
    connection.close();
  }
}

/** The next payload of that kind; undefined: the connection has ended. */
function* nextOf<Kind extends ClientPayload['kind']>(
  {receive}: Connection,
  kind: Kind,
): Fiber<Extract<ClientPayload, {kind: Kind}> | undefined> {
  for (;;) {
    const frame = yield* until(receive);
    if (frame === undefined) return undefined;
    const payload = clientPayloadOf(frame);
    if (payload.kind === kind) return payload as Extract<ClientPayload, {kind: Kind}>;
  }
}

const withoutSingleHop = (headers: HttpHeaders): HttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !SINGLE_HOP.includes(name)));

/** httptypes.HTTPError. */
const failure = (status: number, message: string): HttpReply => jsonResponse(status, JSON.stringify({message}));
