// tools/upgrade-truth/outages/break-cluster.ts: lets an outage happen to real members.
import {copyFileSync} from 'node:fs';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {Random} from '../../../base/random.ts';
import {buildPast, change, fill, memberAt, saveBackup} from '../build-past.ts';
import {allServe, idOf} from '../clients.ts';
import {initialOf, type RealMachine, type RealMachines} from '../machines.ts';
import {damageFiles, databaseOf, wipe} from './damage-files.ts';
import {type Damage, FILE_DAMAGES, type FileDamage, type Outage} from './outage.ts';
import type {Writer} from './writer.ts';

/** Members commit their database every 100 ms. */
const COMMIT_MS = 300;
const LAST_WRITES_MS = 60;
/** Until a member has made its files. */
const START_MS = 1500;

export const backupOf = ({site}: RealMachines): string => join(site.root, 'backup.db');
const oldDatabaseOf = ({site}: RealMachines, {name}: RealMachine): string => join(site.root, `${name}.old.db`);
const isOfFiles = (damage: string): damage is FileDamage => FILE_DAMAGES.some((one) => one === damage);

/** It starts once with other settings, and has its own again afterwards. */
async function startByMistake(cluster: RealMachines, machine: RealMachine, damage: Damage): Promise<void> {
  if (damage !== 'forced') wipe(machine);
  const alone = damage === 'founded-alone' ? initialOf([machine], 'new', 'first') : {};
  cluster.configure(machine, damage === 'forced' ? {'force-new-cluster': 'true'} : alone);
  cluster.start(machine);
  await sleep(damage === 'founded-again' ? START_MS : 2 * START_MS);
  await cluster.stop(machine, 'SIGKILL');
  cluster.configure(machine);
}

async function live(cluster: RealMachines, outage: Outage, writer: Writer): Promise<RealMachine> {
  const {writeCounts, lagging, hasBackup, damages} = outage;
  const {members} = cluster;
  const [first, second, third] = writeCounts;
  const staying = members.filter((_, at) => at !== lagging && damages[at] !== 'removed');
  const served = staying.find((one) => damages[members.indexOf(one)] === 'none') ?? (staying[0] as RealMachine);
  await writer.write(cluster, served, first);
  await allServe(cluster);
  await sleep(COMMIT_MS);
  for (const machine of members) copyFileSync(databaseOf(machine), oldDatabaseOf(cluster, machine));
  if (hasBackup) await saveBackup(cluster, served, backupOf(cluster));
  await writer.write(cluster, served, second);
  if (lagging !== undefined) await cluster.stop(memberAt(cluster, lagging));
  const removed = members[damages.indexOf('removed')];
  if (removed !== undefined) {
    const ID = await idOf(cluster, removed);
    cluster.members = members.filter((one) => one !== removed);
    await change(cluster, served, 'cluster/member/remove', {ID}, /not found/);
    await sleep(COMMIT_MS);
    await cluster.stop(removed, 'SIGKILL');
    cluster.members = members;
  }
  await writer.write(cluster, served, third);
  return served;
}

export async function breakCluster(cluster: RealMachines, outage: Outage, writer: Writer): Promise<void> {
  const {damages, alarm, end, hasUnstarted, writeCounts, seed} = outage;
  await buildPast(cluster);
  const served = await live(cluster, outage, writer);
  const {members} = cluster;
  if (alarm === 'NOSPACE') await fill(cluster, served);
  if (alarm === 'CORRUPT')
    await change(cluster, served, 'maintenance/alarm', {
      action: 'ACTIVATE',
      alarm,
      memberID: await idOf(cluster, served),
    });
  if (hasUnstarted === true) await change(cluster, served, 'cluster/member/add', {peerURLs: [cluster.newUrl()]});
  const writing = end === 'kill' && alarm === undefined ? writer.keepWriting(cluster, served) : undefined;
  await sleep(end === 'kill' ? LAST_WRITES_MS : COMMIT_MS);
  const stopped = members.filter((_, at) => end !== 'keep' || damages[at] !== 'none');
  await Promise.all(stopped.map((machine) => cluster.stop(machine, end === 'kill' ? 'SIGKILL' : 'SIGTERM')));
  await writing;
  const random = Random.fromSeed(seed).stream('damage');
  for (const [at, damage] of damages.entries()) {
    const machine = memberAt(cluster, at);
    if (isOfFiles(damage)) damageFiles(machine, damage, random, oldDatabaseOf(cluster, machine), writeCounts[0]);
    else if (damage === 'moved') {
      machine.peerUrl = cluster.newUrl();
      cluster.configure(machine);
    } else if (damage !== 'none' && damage !== 'removed') await startByMistake(cluster, machine, damage);
  }
}
