import {defineCase} from 'etcdsim';

export default defineCase(
  '#11817: a member that receives a snapshot during a compaction applies nothing until it is restarted',
  {
    members: 3,
    // So the leader soon sends a snapshot instead of log entries.
    flags: {'snapshot-count': 20, 'experimental-snapshot-catchup-entries': 5},
    appliesTo: '3.4-',
    brokenIn: '3.4.0-3.4.7',
  },
  async ({cluster}) => {
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    for (let i = 0; i < 24; i++) {
      await leader.client.txn({then: Array.from({length: 125}, (_, j) => ({put: {key: `k${j}`, value: `${i}`}}))});
    }
    const {header} = await leader.client.put('a', '1');
    const crash = await cluster.fault({kind: 'failpoint', name: 'compactBeforeCommitBatch', on: follower});
    await leader.client.compact({revision: header.revision});
    await cluster.sleep('1s');
    for (let i = 0; i < 100; i++) await leader.client.put('a', `${i}`);
    // The compaction continues when the member starts, and takes long.
    await cluster.fault({kind: 'slow-disk', on: follower, factor: 100, for: '5s'});
    crash.stop();
    await cluster.sleep('10s');
    await follower.client.get('a', {serializable: true});
    await follower.client.get('a');
  },
);
