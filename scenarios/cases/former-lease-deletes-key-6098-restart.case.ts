import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#6098: after a restart, a lease deletes a key that it no longer has',
  {members: 1, brokenIn: '3.0.0-3.0.5'},
  async ({cluster, client}) => {
    const {id} = await client.lease(600);
    await client.put('a', '1', {lease: id});
    await client.put('a', '2');
    await cluster.sleep('200ms'); // until the database has both
    await cluster.members[0].restart();
    await client.leaseRevoke({id});
    assert.equal((await client.get('a')).count, 1);
  },
);
