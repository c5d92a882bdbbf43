import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#7192: a snapshot in which a key has a lease cannot be restored',
  {members: 1, brokenIn: '3.0.0-3.0.16', brokenAs: 'no lessor to attach lease'},
  async ({cluster, client}) => {
    await client.put('a', '1', {lease: (await client.lease(600)).id});
    const restored = await cluster.restore(await cluster.members[0].snapshot(), {members: ['m2']});
    assert.equal((await restored.get('a')).count, 1);
  },
);
