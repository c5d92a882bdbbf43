import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  'k8s #107457: after an old backup is restored, a controller misses changes because revisions repeat',
  {members: 1, brokenIn: '3.0-'},
  async ({cluster, client}) => {
    await client.put('pod', 'v1');
    const backup = await cluster.members[0].snapshot();
    const seen = (await client.put('pod', 'v2')).header.revision;
    const restored = await cluster.restore(backup, {members: ['m2']});
    await restored.put('pod', 'v3'); // gets the revision that the controller has seen already
    const watch = restored.watch('pod', {startRevision: seen + 1});
    const next = await Promise.race([watch.next(), cluster.sleep('10s')]);
    assert.ok(next, 'the controller does not learn of v3');
  },
);
