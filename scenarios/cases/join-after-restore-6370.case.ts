import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#6370: a member that joins a restored cluster has none of the restored keys',
  {members: 1, brokenIn: '3.0.0-3.0.7', brokenAs: 'received 0'},
  async ({cluster, client}) => {
    await client.put('a', '1');
    await cluster.restore(await cluster.members[0].snapshot(), {members: ['m2']});
    const m3 = await cluster.addMember('m3');
    assert.equal((await cluster.client({members: [m3]}).get('a')).count, 1);
  },
);
