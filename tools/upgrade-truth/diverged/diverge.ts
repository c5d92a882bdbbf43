// tools/upgrade-truth/diverged/diverge.ts: makes the members of a real cluster differ. Afterwards they all run.
import {readFileSync, writeFileSync} from 'node:fs';
import {join} from 'node:path';
import {must} from '../../../base/assert.ts';
import {buildPast, memberAt, restoreAll, saveBackup} from '../build-past.ts';
import {allServe} from '../clients.ts';
import {initialOf, type RealMachine, type RealMachines} from '../machines.ts';
import {databaseOf, placesOf, wipe} from '../outages/damage-files.ts';
import {quorumOf} from '../outages/outage.ts';
import type {ConditionalClients} from './conditional-clients.ts';
import {type Divergence, makesOwnCluster} from './draw-divergence.ts';

export interface Diverging {
  readonly cluster: RealMachines;
  readonly divergence: Divergence;
  readonly clients: ConditionalClients;
}

/** In bbolt, a value follows its key, and pages have no checksums. */
const INDEX_KEY = 'consistent_index';
const BACKUP_HASH_SIZE = 32;

export const sideOf = ({cluster, divergence}: Diverging, machine: RealMachine): number =>
  must(divergence.sides[cluster.members.indexOf(machine)], 'each member has a side');

const oddMembers = (trial: Diverging): RealMachine[] => trial.cluster.members.filter((one) => sideOf(trial, one) > 0);

/** Those that run and have a quorum. */
export function membersWithQuorum(trial: Diverging): RealMachine[] {
  const {members} = trial.cluster;
  const running = members.filter((one) => one.running !== undefined);
  const alone = running.filter((one) => makesOwnCluster(trial.divergence.way) && sideOf(trial, one) > 0);
  return running.length - alone.length >= quorumOf(members.length) ? running : alone;
}

/** Returns the path of a backup that has these writes. */
async function writeAndSave({cluster, clients, divergence}: Diverging, count: number): Promise<string> {
  const first = memberAt(cluster, 0);
  await clients.write(cluster.members, count / 2);
  if (divergence.compacts) await clients.compact(first);
  await clients.write(cluster.members, count / 2);
  await clients.createAndDelete(first);
  await allServe(cluster);
  const path = join(cluster.site.root, `after-${clients.confirmed.length}.db`);
  await saveBackup(cluster, first, path);
  return path;
}

function restoreSides(trial: Diverging, backups: readonly string[]): Promise<void> {
  return restoreAll(trial.cluster, (machine) => must(backups[sideOf(trial, machine)], 'each side has a backup'));
}

const indexPlacesIn = (path: string): number[] => placesOf(INDEX_KEY, path).map((at) => at + INDEX_KEY.length);

/** The odd members get the keys of one backup with the index of another, as bugs of etcd have left them. */
async function shiftIndex(trial: Diverging, from: {readonly keys: string; readonly index: string}): Promise<void> {
  const {cluster} = trial;
  const [database, other] = [readFileSync(from.keys), readFileSync(from.index)];
  // Free pages have earlier indexes.
  const index = Math.max(...indexPlacesIn(from.index).map((at) => Number(other.readBigUInt64BE(at))));
  for (const at of indexPlacesIn(from.keys)) database.writeBigUInt64BE(BigInt(index), at);
  for (const machine of oddMembers(trial)) {
    await cluster.stop(machine);
    writeFileSync(databaseOf(machine), database.subarray(0, -BACKUP_HASH_SIZE));
    cluster.start(machine);
    await allServe(cluster);
  }
}

/** A forced member tells its former peers that they were removed, and they exit. So it listens where they do not reach it. */
async function force({cluster, clients}: Diverging, machine: RealMachine): Promise<void> {
  await cluster.stop(machine);
  cluster.signalAll('SIGSTOP');
  cluster.configure(machine, {'force-new-cluster': 'true', 'listen-peer-urls': cluster.newUrl()});
  cluster.start(machine);
  await clients.contentsOf(machine);
  cluster.signalAll('SIGCONT');
  cluster.configure(machine);
}

/** The steps can need the peer URL of a forced member that still runs. */
export async function reconnect(trial: Diverging): Promise<void> {
  const {cluster, clients, divergence} = trial;
  const machine = oddMembers(trial).find(({running}) => running !== undefined);
  if (divergence.way !== 'a member forced into its own cluster' || machine === undefined) return;
  await cluster.stop(machine);
  cluster.start(machine);
  await clients.contentsOf(machine);
}

async function foundAlone({cluster, clients}: Diverging, machine: RealMachine): Promise<void> {
  await cluster.stop(machine);
  wipe(machine);
  const {initial} = machine;
  machine.initial = initialOf([machine], 'new', 'first');
  cluster.configure(machine);
  cluster.start(machine);
  await clients.contentsOf(machine);
  machine.initial = initial;
  cluster.configure(machine);
}

export async function diverge(trial: Diverging): Promise<void> {
  const {way, writeCounts} = trial.divergence;
  await buildPast(trial.cluster);
  const older = await writeAndSave(trial, writeCounts[0]);
  const newer = await writeAndSave(trial, writeCounts[1]);
  const odd = must(oddMembers(trial)[0], 'there are two sides');
  switch (way) {
    case 'a minority restored from an older backup':
      return restoreSides(trial, [newer, older]);
    case 'a minority restored from a newer backup':
      return restoreSides(trial, [older, newer]);
    case 'restores from three backups':
      return restoreSides(trial, [newer, await writeAndSave(trial, writeCounts[1]), older]);
    case 'a member forced into its own cluster':
      return force(trial, odd);
    case 'a wiped member that founds a cluster':
      return foundAlone(trial, odd);
    case 'a database that skips entries':
      return shiftIndex(trial, {keys: older, index: newer});
    case 'a database that repeats entries':
      return shiftIndex(trial, {keys: newer, index: older});
  }
}
