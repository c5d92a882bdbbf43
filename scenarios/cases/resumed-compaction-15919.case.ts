import {defineCase} from 'etcdsim';

export default defineCase(
  '#15919: after a crash during a compaction, the hash check reports corruption that does not exist',
  {
    members: 3,
    flags: {'experimental-compact-hash-check-enabled': true, 'experimental-compact-hash-check-time': '2s'},
    appliesTo: '3.5.5+',
    brokenIn: '3.5.5-3.5.9',
    brokenAs: 'corrupt cluster',
  },
  async ({cluster, client}) => {
    // More than one batch of a compaction.
    for (let i = 0; i < 10; i++) {
      await client.txn({then: Array.from({length: 125}, (_, j) => ({put: {key: `k${j}`, value: `${i}`}}))});
    }
    const {header} = await client.put('a', '1');
    const [follower] = await cluster.followers();
    const crash = await cluster.fault({kind: 'failpoint', name: 'compactAfterCommitBatch', on: follower ?? 'follower'});
    await client.compact({revision: header.revision});
    await cluster.sleep('1s');
    crash.stop(); // starts it again, and the compaction continues
    await cluster.sleep('10s');
    await client.put('a', '2');
  },
);
