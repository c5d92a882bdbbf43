// scenarios/cases/returns-by-snapshot.ts: a member that lags so far that the leader sends it a snapshot instead of log entries.
import type {Cluster, Member} from 'etcdsim';

/** Flags with which few writes are enough. Real etcd has the second one since 3.5.14. */
export const FEW_ENTRIES = {'snapshot-count': 20, 'experimental-snapshot-catchup-entries': 5};

/** Separates a follower from its peers, calls `write` 120 times, and connects the follower again. Resolves a second later: then it has the snapshot, unless it has forced an election. */
export async function returnBySnapshot(
  cluster: Cluster,
  follower: Member,
  write: (i: number) => Promise<unknown>,
): Promise<void> {
  const leader = await cluster.leader();
  const partition = await cluster.fault({kind: 'partition', on: follower});
  await cluster.fault({kind: 'reset-connections', on: leader});
  await Promise.all(Array.from({length: 120}, (_, i) => write(i)));
  await cluster.sleep('500ms');
  partition.stop();
  await cluster.sleep('1s');
}
