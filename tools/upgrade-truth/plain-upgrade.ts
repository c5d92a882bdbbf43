// tools/upgrade-truth/plain-upgrade.ts: the upgrade or downgrade of etcd's guides, which changes no setting.
import {setTimeout as sleep} from 'node:timers/promises';
import {admit, change, memberAt, roll} from './build-past.ts';
import {allServe, call, clusterVersionIs, idOf, leaderLast} from './clients.ts';
import type {RealMachines} from './machines.ts';
import {minorIn} from './past.ts';

/** Members report the new storage version before it is on disk. */
const STORAGE_MS = 2000;

export async function upgradePlainly(cluster: RealMachines): Promise<void> {
  for (const release of cluster.past.route) {
    if (minorIn(release) < minorIn(memberAt(cluster, 0).release)) await enableDowngrade(cluster, release);
    if (cluster.past.by === 'replacing') await replaceAll(cluster, release);
    else await roll(cluster, (machine) => cluster.install(machine, release));
  }
}

async function enableDowngrade(cluster: RealMachines, release: string): Promise<void> {
  const version = `3.${minorIn(release)}.0`;
  await change(cluster, memberAt(cluster, 0), 'maintenance/downgrade', {action: 'ENABLE', version}, /in progress/);
  for (const machine of cluster.members)
    await cluster.until('the storage version', async () => {
      const {storageVersion} = await call<{storageVersion?: string}>(cluster, machine, 'maintenance/status');
      if (storageVersion !== version) throw new Error(`${machine.name} has ${storageVersion}`);
    });
  await sleep(STORAGE_MS);
}

async function replaceAll(cluster: RealMachines, release: string): Promise<void> {
  for (const old of await leaderLast(cluster)) {
    const ID = await idOf(cluster, old);
    const machine = cluster.successorOf(old);
    cluster.install(machine, release);
    await admit(cluster, machine, false);
    await allServe(cluster);
    cluster.forget(old);
    await change(cluster, machine, 'cluster/member/remove', {ID}, /not found/);
    await cluster.stop(old, 'SIGKILL');
    await allServe(cluster);
  }
  await clusterVersionIs(cluster, release);
}
