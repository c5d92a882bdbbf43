import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase('a standby takes over', {members: 3}, async ({cluster, client}) => {
  // The active instance holds a key on a lease, and then stops renewing the lease.
  const lease = await client.lease(5);
  await client.put('/active', 'a', {lease: lease.id});
  await cluster.sleep('3s');

  const leader = await cluster.leader();
  await leader.kill();

  // A new leader gives every lease its full TTL again, so the key outlives the original five seconds.
  await cluster.eventually(async () => assert.equal((await client.get('/active')).count, 0), {within: '15s'});
});
