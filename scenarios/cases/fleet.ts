// scenarios/cases/fleet.ts: how fleet runs a unit on one machine of a cluster. Machines show their presence in keys with a lifetime; the leader of the engines
// gives each unit a target; an agent runs the units whose target it is. fleet: engine/reconciler.go, agent/reconcile.go, lease/etcd.go, server/server.go.
import type {Cluster} from 'etcdsim';
import {attempt, type V2Keys, v2Keys} from './v2-keys.ts';

const PREFIX = '/_coreos.com/fleet';
const [PRESENCE_TTL_S, LEADER_TTL_S] = [30, 10];
const [ENGINE_EVERY, AGENT_EVERY] = ['2s', '5s'] as const;
const TARGET = `${PREFIX}/job/web.service/target`;
const LEADER = `${PREFIX}/lease/engine-leader`;

/** What fleet's users notice. */
export interface Fleet {
  /** The machines that run the unit. */
  readonly running: Set<string>;
  /** A sentence for each set of machines that have run it at the same time. */
  readonly conflicts: Set<string>;
}

/** Starts an agent and an engine on the machine of each member. They use only that member, as in Container Linux. */
export function startFleet(cluster: Cluster): Fleet {
  const fleet: Fleet = {running: new Set(), conflicts: new Set()};
  for (const {name} of cluster.members) {
    cluster.program(`agent on ${name}`, (own) => runAgent(own.cluster, name, fleet));
    cluster.program(`engine on ${name}`, (own) => runEngine(own.cluster, name));
  }
  return fleet;
}

async function runAgent(cluster: Cluster, machine: string, {running, conflicts}: Fleet): Promise<void> {
  const keys = v2Keys(cluster, cluster.member(machine));
  for (;;) {
    await attempt(cluster, keys.put(`${PREFIX}/machines/${machine}/object`, machine, {ttl: PRESENCE_TTL_S}));
    const target = await attempt(cluster, keys.quorumGet(TARGET));
    // Without a response the units keep running. fleet: Server.Supervise does not call Purge.
    if (target?.value === machine) running.add(machine);
    else if (target !== undefined) running.delete(machine);
    if (running.size > 1) conflicts.add(`web.service runs on ${[...running].sort().join(' and ')} at the same time`);
    await cluster.sleep(AGENT_EVERY);
  }
}

/** Only the leader of the engines changes targets. */
async function runEngine(cluster: Cluster, machine: string): Promise<void> {
  const keys = v2Keys(cluster, cluster.member(machine));
  for (let index: number | undefined; ;) {
    const condition = index === undefined ? {prevExist: false} : {prevIndex: index};
    index = (await attempt(cluster, keys.put(LEADER, machine, {ttl: LEADER_TTL_S, ...condition})))?.modifiedIndex;
    if (index !== undefined) await attempt(cluster, schedule(keys));
    await cluster.sleep(ENGINE_EVERY);
  }
}

async function schedule(keys: V2Keys): Promise<void> {
  const {nodes = []} = await keys.quorumGet(`${PREFIX}/machines`);
  const present = nodes.flatMap((node) => node.nodes?.[0]?.value ?? []);
  const target = (await keys.quorumGet(TARGET).catch(() => undefined))?.value;
  if (target !== undefined && present.includes(target)) return;
  if (target !== undefined) await keys.delete(TARGET, {prevValue: target});
  const [next] = present;
  if (next !== undefined) await keys.put(TARGET, next, {prevExist: false});
}
