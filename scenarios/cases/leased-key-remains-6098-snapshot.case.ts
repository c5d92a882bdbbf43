import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#6098: a member that received a snapshot keeps the key of a revoked lease',
  {members: 1, flags: {'snapshot-count': 10}, brokenIn: '3.0.0-3.0.5'},
  async ({cluster, client}) => {
    const {id} = await client.lease(600);
    for (let i = 0; i < 15; i++) await client.put('a', `${i}`, {lease: id});
    const m2 = await cluster.addMember('m2');
    await client.leaseRevoke({id});
    assert.equal((await cluster.client({members: [m2]}).get('a')).count, 0);
  },
);
