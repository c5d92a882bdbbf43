// cluster/engines/model/public-discovery.ts: https://discovery.etcd.io in the simulation: a web server in front of a member with the v2 API, as in its first years.
// Its machines exist from the first use on. Source: https://github.com/coreos/discovery.etcd.io.
// Not modelled: /new, because every token is valid, and the removal of old tokens.
import type {Env} from '../../../base/env/env.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import {sleepUs} from '../../../base/env/fiber.ts';
import type {HttpReply} from '../../../server-core/api/client-port.ts';
import {ClientPort, httpOnly} from '../../../server-core/api/client-port.ts';
import {messageLimitOf} from '../../../server-core/api/message-limit.ts';
import {HttpDiscoveryService} from '../../../server-core/api/v2-discovery-service.ts';
import type {RegistryRequest} from '../../../server-core/discovery/v2-discovery.ts';
import {qualifyServerConfig} from '../../../server-core/server/config.ts';
import type {HttpRequest} from '../../../server-core/v2api/http.ts';
import type {World} from '../../../sim/world.ts';
import type {DiscoveryState} from '../../setup/states.ts';
import {ModelEtcd} from './model-etcd.ts';

const HOST = 'discovery.etcd.io';
const STORE = `store.${HOST}`;
const HTTPS_PORT = 443;
/** The release of a registry with the v2 API, and where it has the tokens. */
export const V2_REGISTRY = {release: '2.3.8', directory: '/v2/keys/_etcd/registry'} as const;
/** That of /new. */
const DEFAULT_SIZE = 3;
const REQUEST_BYTES_MAX = 1_000_000;
const LOOK_AGAIN_US = 100_000;

/** Starts the only member of a cluster that stores registrations, on a new machine. */
export function startRegistry(world: World, name: string, release: string): ModelEtcd {
  const registry = new ModelEtcd(world.addMachine(name));
  const initialCluster = [{name, peerUrls: [`http://${name}:2380`]}];
  // It becomes the leader immediately, so that the initial members do not wait for an election.
  registry.start(qualifyServerConfig({name, release, initialCluster, tickMs: 10}));
  return registry;
}

/** The service of one simulated world. */
export class PublicDiscovery {
  private readonly world: World;
  /** Sizes of clusters, by the path of their key. */
  private readonly sizes = new Map<string, number>();
  private state: DiscoveryState | undefined;

  constructor(world: World) {
    this.world = world;
  }

  /** A member starts with this URL. A new token of this service is for `size` members, or for three if that is 0. */
  used(url: string, size: number): void {
    const {hostname, pathname} = new URL(url);
    const key = `${pathname}/_config/size`;
    if (hostname !== HOST || this.sizes.has(key)) return;
    this.sizes.set(key, size || DEFAULT_SIZE);
    if (this.state === undefined) this.become('up');
  }

  /** Open requests fail, unless the service only begins or ends to hang. Registrations stay. */
  become(state: DiscoveryState): void {
    const {world} = this;
    if (this.state === undefined) {
      startRegistry(world, STORE, V2_REGISTRY.release);
      world.addMachine(HOST);
    }
    const continues = [this.state, state].every((one) => one === 'up' || one === 'hanging');
    this.state = state;
    if (continues) return;
    const machine = world.machine(HOST);
    if (machine.process !== undefined) machine.kill();
    machine.start('discovery', (env) => this.serve(env));
  }

  private *serve(env: Env): Fiber<void> {
    if (this.state === 'down') return;
    const services = httpOnly((request) => this.answer(env, request));
    const port = new ClientPort(env, services, messageLimitOf(V2_REGISTRY.release, REQUEST_BYTES_MAX));
    yield* port.serve(env.network.listen(HTTPS_PORT));
  }

  private *answer(env: Env, {method, target, body}: HttpRequest): Fiber<HttpReply> {
    if (this.state === 'ended') return {status: 503, body: 'Service Unavailable'};
    while (this.state === 'hanging') yield* sleepUs(env.clock, LOOK_AGAIN_US);
    const size = this.sizes.get(target);
    if (size !== undefined)
      yield* askStore(env, {method: 'PUT', target: `${target}?prevExist=false`, body: `value=${size}`});
    return yield* askStore(env, {method: method === 'PUT' ? 'PUT' : 'GET', target, body});
  }
}

/** Repeats the request until the store has started. */
function* askStore(env: Env, request: RegistryRequest): Fiber<HttpReply> {
  const store = new HttpDiscoveryService(env, `http://${STORE}:2379`);
  for (;;) {
    const reply = yield* store.ask({...request, target: V2_REGISTRY.directory + request.target});
    if (reply.kind === 'response')
      return {status: reply.status, body: reply.body, headers: {'x-etcd-index': `${reply.index}`}};
    yield* sleepUs(env.clock, LOOK_AGAIN_US);
  }
}
