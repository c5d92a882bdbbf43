// scenarios/cases/etcd-operator.ts: the control loop of an etcd operator in Kubernetes. In each round it compares the cluster with what the user wants, and
// makes one small change. It stores nothing: a new operator continues from what it sees. Pods have the names m1, m2, …, and keep their volumes.
// etcd-io/etcd-operator 0.1: internal/controller. Upgrades of one minor are in 0.2, the replacement of members in its roadmap.
import type {Cluster, Context, Member} from 'etcdsim';

/** What the user writes into the resource EtcdCluster. */
export interface EtcdCluster {
  size: number;
  /** A release, or a minor for any of its patches. */
  release: string;
}

const PODS = ['m1', 'm2', 'm3', 'm4', 'm5'];

/** The operator as a program; an error means another round. */
export const operatorOf =
  (wanted: EtcdCluster) =>
  async ({cluster}: Context): Promise<void> => {
    for (;;) {
      await reconcile(cluster, wanted).catch(() => undefined);
      await cluster.sleep('2s');
    }
  };

const runs = (pod: {readonly release: string}, wanted: string): boolean =>
  pod.release === wanted || pod.release.startsWith(`${wanted}.`);

/** True if the cluster has as many voting members as wanted, all of them serve, and run the wanted release. */
export async function isAsWanted({members: pods}: Cluster, {size, release}: EtcdCluster): Promise<boolean> {
  const members = await listMembers(pods);
  const serving = pods.filter(({state}) => state.kind === 'serving');
  const areReady = serving.length === size && serving.every((pod) => runs(pod, release));
  return areReady && members.length === size && members.every(({isLearner}) => !isLearner);
}

/** One change: the first that is needed. */
async function reconcile(cluster: Cluster, {size, release}: EtcdCluster): Promise<void> {
  const pods = PODS.map((name) => cluster.member(name));
  const listed = (await listMembers(cluster.members)).map((member) => ({...member, pod: podOf(member.peerUrls, pods)}));

  // An operator that was killed after MemberAdd has left a member that never started.
  const added = listed.find(({name}) => name === '');
  if (added !== undefined) {
    const {pod} = added;
    if (isRunning(pod)) return;
    // The volume belongs to an earlier member, or this one has crashed before it could publish its name.
    if (hasVolume(pod)) return pod.remove();
    const initialCluster = listed.map((one) => ({name: one.name || pod.name, peerUrl: one.pod.peerUrl}));
    return pod.start({initialCluster, initialClusterState: 'existing', release});
  }
  const crashed = listed.find(({pod}) => !isRunning(pod));
  if (crashed !== undefined) {
    // A member that has lost its volume must not come back with the same id: it has forgotten its votes.
    return hasVolume(crashed.pod) ? crashed.pod.start() : crashed.pod.remove();
  }
  const learner = listed.find(({isLearner}) => isLearner);
  if (learner !== undefined) return learner.pod.promote();
  const old = listed.find(({pod}) => !runs(pod, release));
  if (old !== undefined) return old.pod.restart({release});
  if (listed.length > size) {
    // A follower goes, so that no election is needed.
    const leader = await cluster.leader();
    return listed.findLast(({pod}) => pod !== leader)?.pod.remove();
  }

  const next = pods.find((pod) => !listed.some((one) => one.pod === pod));
  if (listed.length === size || next === undefined) return;
  // On the volume of a removed member, the new one would start with the removed id, and exit.
  if (hasVolume(next)) await next.wipe();
  await cluster.addMember(next.name, {learner: true, release});
}

/** Any member may be removed, so no fixed endpoint is right. */
async function listMembers(pods: readonly Member[]) {
  const answers = pods
    .filter(({state}) => state.kind === 'serving')
    .map(({client}) => client.memberList({linearizable: true}));
  return (await Promise.any(answers)).members;
}

const isRunning = ({state}: Member): boolean => state.kind === 'starting' || state.kind === 'serving';
const hasVolume = ({files}: Member): boolean => files.list().length > 0;

function podOf(peerUrls: readonly string[], pods: readonly Member[]): Member {
  const pod = pods.find(({peerUrl}) => peerUrls.includes(peerUrl));
  if (pod === undefined) throw new Error(`no pod has the address ${peerUrls.join()}`);
  return pod;
}
