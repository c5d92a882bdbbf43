import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#13524: a member that starts without a quorum answers no serializable read',
  {members: 3, appliesTo: '3.4-', brokenIn: '3.4-'},
  async ({cluster, client}) => {
    await client.put('a', '1');
    for (const member of cluster.members) await member.stop();
    const [m1] = cluster.members;
    await m1.start({wait: false});
    await cluster.sleep('5s');
    const answer = cluster.client({members: [m1], timeout: '5s'}).get('a', {serializable: true});
    assert.equal((await answer).count, 1);
  },
);
