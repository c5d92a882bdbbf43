import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#19179: after a crash in a compaction, a watch from the compacted revision on misses its deletion',
  {members: 1, appliesTo: '3.4.34+, 3.5.16+, 3.6-', brokenIn: '3.4.34-3.4.35, 3.5.16-3.5.17'},
  async ({cluster, client}) => {
    await client.put('a', '1');
    // The compaction takes two steps: the first one removes the put of a.
    for (let i = 0; i < 8; i++) {
      await client.txn({then: Array.from({length: 125}, (_, j) => ({put: {key: `k${j}`, value: ''}}))});
    }
    const {header} = await client.delete('a');
    await client.put('a', '2');
    const crash = await cluster.fault({kind: 'failpoint', name: 'compactAfterCommitBatch', on: 'm1'});
    await client.compact({revision: header.revision});
    await cluster.sleep('1s');
    crash.stop(); // starts it again, and the compaction continues
    await cluster.sleep('1s');
    const {value: first} = await client.watch('a', {startRevision: header.revision}).next();
    assert.equal(first?.type, 'delete');
  },
);
