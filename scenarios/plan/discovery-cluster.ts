// scenarios/plan/discovery-cluster.ts: the second cluster of a plan whose initial members find each other by discovery:
// one member without faults, and an operator who registers the size of the new cluster.
// Not modelled: faults of that cluster.
import {assert} from '../../base/assert.ts';
import type {Env} from '../../base/env/env.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import {sleepUs} from '../../base/env/fiber.ts';
import {ModelEtcd} from '../../cluster/engines/model/model-etcd.ts';
import {startRegistry, V2_REGISTRY} from '../../cluster/engines/model/public-discovery.ts';
import type {SimulatedCluster} from '../../cluster/engines/simulated/simulated-cluster.ts';
import {clientAddress} from '../../cluster/protocol/etcdctl/commands.ts';
import {askV2} from '../../cluster/protocol/etcdctl/v2-commands.ts';
import {type Finding, finding} from '../../history/findings/finding.ts';
import {Client} from '../../server-core/client/client.ts';
import type {DiscoveryOptions} from '../../server-core/discovery/discovery.ts';
import {putRequest} from '../../server-core/etcdserverpb/types.ts';
import {switchesOf} from '../../server-core/release/ledger/change.ts';
import {START_CHANGES} from '../../server-core/release/ledger/start.ts';
import {qualifyServerConfig} from '../../server-core/server/config.ts';
import type {World} from '../../sim/world.ts';
import type {Plan} from './plan.ts';
import {REGISTRY_READY_US} from './plan.ts';
import {initialNames} from './plan-schema.ts';

const REGISTRY = 'registry';
/** That of clusters that are not given one, so that ids are the same either way. */
const TOKEN = 'etcd-cluster';
const SIZE_KEY = `/_etcd/registry/${TOKEN}/_config/size`;
const PUT = '/etcdserverpb.KV/Put';
const V2_DIRECTORY = `${V2_REGISTRY.directory}/${TOKEN}`;
const ASK_AGAIN_US = 20_000;
const PROXY = 'proxy';
const PROXY_READY_US = 3_000_000;

/** The discovery options of the initial members; undefined: they get a static member list. */
export function discoveryOf({cluster}: Plan): DiscoveryOptions | undefined {
  if (cluster.bootstrap === 'static') return undefined;
  const endpoints = [`http://${REGISTRY}:2379`];
  return usesV2(cluster.release)
    ? {token: `${endpoints[0]}${V2_DIRECTORY}`, endpoints, isV2: true}
    : {token: TOKEN, endpoints};
}

const usesV2 = (release: string): boolean => !switchesOf(START_CHANGES, release).hasV3Discovery;

/** Starts the registry's cluster and returns once the size is registered. */
export function runDiscoveryCluster(world: World, {cluster}: Plan): void {
  const isV2 = usesV2(cluster.release);
  const registry = startRegistry(world, REGISTRY, isV2 ? V2_REGISTRY.release : cluster.release);
  // A client that connects before the server listens would wait a second for its next attempt.
  world.runUntil(REGISTRY_READY_US, () => registry.running?.isLeader !== true);
  let isReady = false;
  world.addMachine('registry-operator').start('etcdctl', function* (env) {
    yield* isV2 ? putV2Size(env, cluster.memberCount) : putSize(env, cluster.memberCount);
    isReady = true;
  });
  world.runUntil(REGISTRY_READY_US, () => !isReady);
  assert(isReady, 'the registry was not ready in time');
}

/** Where clients of the v2 API connect instead of the members; undefined: the plan has no proxy. */
export const proxyEndpointOf = ({cluster}: Plan): string | undefined =>
  cluster.bootstrap === 'discovery-with-proxy' ? clientAddress(PROXY) : undefined;

/**
 * Starts one more machine with the token once all members serve clients. It must become a proxy (etcd: --discovery-fallback). The result returns the
 * findings at the end of the run.
 */
export function startProxy(port: SimulatedCluster, plan: Plan): () => Finding[] {
  const proxy = new ModelEtcd(port.sim.addMachine(PROXY));
  const initialCluster = [{name: PROXY, peerUrls: [`http://${PROXY}:2380`]}];
  let dueUs = Number.POSITIVE_INFINITY;
  const startIfFull = (): void => {
    if (initialNames(plan).some((name) => port.stateOf(name).kind !== 'serving'))
      return port.at(port.nowUs() + ASK_AGAIN_US, startIfFull);
    dueUs = port.nowUs() + PROXY_READY_US;
    proxy.start(
      qualifyServerConfig({name: PROXY, release: plan.cluster.release, initialCluster, discovery: discoveryOf(plan)}),
    );
  };
  startIfFull();
  return () => {
    if (port.nowUs() < dueUs || (proxy.isServing && proxy.running === undefined)) return [];
    return [finding('no-proxy-fallback', {member: PROXY, atUs: dueUs})];
  };
}

function* putSize(env: Env, memberCount: number): Fiber<void> {
  const client = new Client(env, {endpoints: [clientAddress(REGISTRY)], requestTimeoutUs: 100_000});
  client.start();
  const size = putRequest(SIZE_KEY, String(memberCount));
  // The endpoint answers once the member has published itself.
  while ((yield* client.ask(PUT, size)).kind !== 'ok') yield* sleepUs(env.clock, ASK_AGAIN_US);
  client.close();
}

function* putV2Size(env: Env, memberCount: number): Fiber<void> {
  const request = {method: 'PUT', target: `${V2_DIRECTORY}/_config/size`, body: `value=${memberCount}`};
  while ((yield* askV2(env, clientAddress(REGISTRY), request, 100_000))?.status !== 201)
    yield* sleepUs(env.clock, ASK_AGAIN_US);
}
