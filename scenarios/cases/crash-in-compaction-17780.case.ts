import {defineCase, isAtLeast} from 'etcdsim';

export default defineCase(
  '#17780: a crash in the compaction of a deletion takes the revision back',
  {members: 1, brokenIn: '3.0-3.3, 3.4.0-3.4.31, 3.5.0-3.5.13', brokenAs: 'linearizability'},
  async ({cluster, client}) => {
    const [m1] = cluster.members;
    // The deletion is the last record of a full batch of the compaction, which is committed before the crash.
    const batch = isAtLeast(m1.release, '3.4') ? 1_000 : 10_000;
    for (let left = batch - 1; left > 0; left -= 128) {
      const puts = Array.from({length: Math.min(left, 128)}, (_, i) => ({put: {key: `k${i}`, value: ''}}));
      await client.txn({then: puts});
    }
    const {header} = await client.delete('k0');
    const crash = await cluster.fault({kind: 'failpoint', name: 'compactBeforeSetFinishedCompact', on: m1});
    await client.compact({revision: header.revision});
    await cluster.sleep('1s');
    crash.stop(); // starts it again
    await client.get('k0');
  },
);
