// library/testing/through-gate.ts: a case whose clients send raw inputs, with the history of real clients.
import {Random} from '../../base/random.ts';
import type {ClusterOptions} from '../api/case.ts';
import type {Cluster} from '../run/cluster.ts';
import {runCase} from '../run/simulate.ts';
import {oddClient} from './odd-traffic.ts';
import {WireClients} from './wire-client.ts';

/** Throws what the body throws. */
export async function served(options: ClusterOptions, body: (clients: WireClients, cluster: Cluster) => Promise<void>) {
  const run = await runCase(options, async ({cluster}) => {
    const {driver, time} = cluster;
    const clients = new WireClients((input) => driver.perform({do: 'outside', input}), time);
    driver.perform({do: 'open-gate'}).onOutput(clients.output);
    await body(clients, cluster);
    clients.closeAll();
  });
  if (run.failure !== undefined) throw run.failure;
  return run;
}

/** Four clients of odd-traffic.ts, and what `beside` does in the meantime. */
export const odd = (options: ClusterOptions, beside: (cluster: Cluster) => Promise<unknown>) =>
  served({flags: {'watch-progress-notify-interval': '1s'}, ...options}, async (clients, cluster) => {
    let isOver = false;
    const random = Random.fromSeed(options.seed ?? 1);
    const all = [1, 2, 3, 4].map((i) => oddClient(cluster, clients, random.stream(`${i}`), () => isOver));
    await beside(cluster);
    isOver = true;
    await Promise.all(all);
  });
