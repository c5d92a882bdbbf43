// deployment/steps/past.ts: what a simulated cluster has been through before its upgrade, all on its first release.
import {forceNewCluster, updatePeerUrl} from '../../cluster/operator/procedures.ts';
import type {Flags} from '../../library/api/member.ts';
import type {Cluster} from '../../library/run/cluster.ts';
import {carryOut} from '../../library/run/hands.ts';
import type {Member} from '../../library/run/member.ts';
import {isOf0} from '../../server-core/release/release.ts';
import type {Clients} from './clients.ts';
import {WRITE_COUNTS} from './clients.ts';
import {moveLeaderFrom, newMachine} from './execute.ts';
import type {UserFlags} from './flags.ts';
import type {Stage} from './route.ts';
import type {Setting} from './setting.ts';
import {canMoveLeader, SNAPSHOT_OF_0_SECONDS} from './steps.ts';

/**
 * With these flags a few writes are enough for a snapshot, as in a cluster that was used for long. Real servers have the second one under different
 * names, and only from 3.5.14 on. Without it, new members get log entries instead of a snapshot.
 */
const SNAPSHOTS: Flags = {'snapshot-count': 20};
const FEW_ENTRIES: Flags = {...SNAPSHOTS, 'experimental-snapshot-catchup-entries': 5};

/** The flags that stand for many writes, on the releases that have had them. They come after those of the user. */
export function snapshotFlags({writes}: Setting, [first]: readonly Stage[], isReal: boolean): Flags {
  if (writes === 'few') return {};
  const flags = isReal ? SNAPSHOTS : FEW_ENTRIES;
  if (writes === 'many') return flags;
  const {'snapshot-count': count = 0, ...others} = flags;
  return {...others, [`${first?.release}:snapshot-count`]: count};
}

/** With many writes, members take snapshots whatever the user's --snapshot-count is. */
export function userFlagsIn({writes}: Setting, flags: UserFlags): UserFlags {
  const {'snapshot-count': _count, ...others} = flags;
  return writes === 'many' ? others : flags;
}

export async function makePast(cluster: Cluster, clients: Clients, {past, writes}: Setting): Promise<void> {
  const [first, ...others] = cluster.members;
  if (past === 'replaced-member') await replace(cluster, first, false);
  // As with kubeadm and k3s: one member is first, and all others join as learners.
  if (past === 'promoted-learner') await joinAsLearners(cluster, others.length === 0 ? [first] : others);
  if (past === 'restored' || past === 'forced-new') await clients.write(WRITE_COUNTS.few);
  if (past === 'restored') {
    const names = cluster.members.map(() => newMachine(cluster).name);
    await cluster.restore(await first.snapshot(), {members: names, release: first.release});
  }
  if (past === 'forced-new') await recoverByForce(cluster, first, others);
  if (past === 'moved-member') await moveToNewMachine(cluster, others.at(-1) ?? first);
  await clients.start();
  await clients.write(writes === 'few' ? WRITE_COUNTS.few : WRITE_COUNTS.many);
  if (isOf0(first.release)) await cluster.sleep(`${SNAPSHOT_OF_0_SECONDS}s`);
  if (writes === 'many-before') await endSnapshots(cluster, clients);
}

/** The last snapshot is older than the last start of each member, so the log has the entries with which they have published themselves. */
async function endSnapshots(cluster: Cluster, clients: Clients): Promise<void> {
  for (const member of cluster.members) {
    const {[`${member.release}:snapshot-count`]: _count, ...flags} = member.flags;
    member.flags = flags;
  }
  for (const member of cluster.members) await member.restart();
  await clients.usePast();
  await clients.write(WRITE_COUNTS.few);
}

/** Another machine takes the place of the member. */
async function replace(cluster: Cluster, member: Member, learner: boolean): Promise<Member> {
  const {release} = member;
  const joined = await cluster.addMember(newMachine(cluster).name, {release, learner});
  if (learner) await joined.promote();
  if (canMoveLeader(release, release)) await moveLeaderFrom(cluster, member, joined);
  await member.remove();
  return joined;
}

/** The first of them is replaced again, so a promoted member was removed, too. */
async function joinAsLearners(cluster: Cluster, members: readonly Member[]): Promise<void> {
  const joined: Member[] = [];
  for (const member of members) joined.push(await replace(cluster, member, true));
  for (const promoted of joined.slice(0, 1)) await replace(cluster, promoted, true);
}

async function recoverByForce(cluster: Cluster, first: Member, others: readonly Member[]): Promise<void> {
  // The election after it writes the commit index to the disks. Without it, --force-new-cluster can cut off the last write (#14009).
  await first.restart();
  await cluster.sleep('1s');
  await first.kill();
  await carryOut(forceNewCluster(cluster.hands, first));
  for (const member of others) {
    await member.wipe();
    await cluster.addMember(member.name, {release: first.release});
  }
}

/** The member keeps its data and its name, and gets another address. */
async function moveToNewMachine(cluster: Cluster, member: Member): Promise<void> {
  const moved = newMachine(cluster);
  await carryOut(updatePeerUrl(cluster.hands, member, moved.peerUrl));
  await member.stop();
  await moved.putData(await member.copyData());
  cluster.setMembers([...cluster.members.map(({name}) => name).filter((name) => name !== member.name), moved.name]);
  await moved.start({release: member.release});
}
