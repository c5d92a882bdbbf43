// scenarios/cases/flannel.ts: how flannel gives each host a subnet for its containers: a key for each subnet, with a lifetime that the host renews. flannel:
// subnet/etcdv2/local_manager.go, registry.go.
import type {Cluster, Context} from 'etcdsim';
import {attempt, type V2Keys, v2Keys} from './v2-keys.ts';

const SUBNETS = '/coreos.com/network/subnets';
/** Flannel has a day, and renews an hour before its end. */
const [TTL_S, RENEWED_S] = [120, 20];
const SUBNET_COUNT = 4;

/** What flannel's users notice. */
export interface Network {
  /** The subnet of each host. */
  readonly used: Map<string, string>;
  /** A sentence for each pair of hosts with the same subnet. */
  readonly conflicts: Set<string>;
  /** Starts flannel on a host that uses only this member. */
  readonly startHost: (host: string, member: string) => void;
}

/** Makes the directory of the subnets. */
export async function createNetwork(cluster: Cluster): Promise<Network> {
  await v2Keys(cluster).put(SUBNETS, '', {dir: true});
  const network: Network = {
    used: new Map(),
    conflicts: new Set(),
    startHost: (host, member) => cluster.program(host, (own) => runHost(own, host, member, network)),
  };
  return network;
}

/** The host takes a subnet and keeps it, also while it cannot renew it. */
async function runHost(context: Context, host: string, member: string, {used, conflicts}: Network): Promise<void> {
  const {cluster} = context;
  const keys = v2Keys(cluster, cluster.member(member));
  const value = JSON.stringify({PublicIP: host});
  const key = await repeated(cluster, () => takeSubnet(context, keys, value));
  const subnet = key.slice(SUBNETS.length + 1).replace('-', '/');
  const twin = [...used].find(([, its]) => its === subnet)?.[0];
  if (twin !== undefined) conflicts.add(`${twin} and ${host} both give their containers the addresses of ${subnet}`);
  used.set(host, subnet);
  for (;;) {
    await cluster.sleep(`${TTL_S - RENEWED_S}s`);
    // Without a condition: another host that has the subnet now loses it.
    await repeated(cluster, () => keys.put(key, value, {ttl: TTL_S}));
  }
}

/** Returns the key of the subnet. */
async function takeSubnet({random}: Context, keys: V2Keys, value: string): Promise<string> {
  const {nodes = []} = await keys.quorumGet(SUBNETS);
  const own = nodes.find((node) => node.value === value);
  const all = Array.from({length: SUBNET_COUNT}, (_, i) => `${SUBNETS}/10.1.${i + 1}.0-24`);
  const free = all.filter((key) => !nodes.some((node) => node.key === key));
  if (own === undefined && free.length === 0) throw new Error('out of subnets');
  const key = own?.key ?? free[random.below(free.length)] ?? '';
  await keys.put(key, value, own === undefined ? {ttl: TTL_S, prevExist: false} : {ttl: TTL_S});
  return key;
}

async function repeated<T>(cluster: Cluster, call: () => Promise<T>): Promise<T> {
  for (;;) {
    const result = await attempt(cluster, call());
    if (result !== undefined) return result;
    await cluster.sleep('2s');
  }
}
