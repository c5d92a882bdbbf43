import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  'restore with --bump-revision 1000000000: an old watch ends as compacted instead of missing events (k8s #107457)',
  {members: 3, release: '3.5', appliesTo: '3.5.33+, 3.6'},
  async ({cluster, client}) => {
    const snapshot = await cluster.members[0].snapshot();
    const {header} = await client.put('a', 'written after the backup');
    const restored = await cluster.restore(snapshot, {
      members: ['m4', 'm5', 'm6'],
      bumpRevision: 1_000_000_000,
      markCompacted: true,
    });
    assert.ok((await restored.put('a', 'new')).header.revision > 1_000_000_000);
    await assert.rejects(restored.watch('a', {startRevision: header.revision + 1}).next(), /compacted/);
  },
);
