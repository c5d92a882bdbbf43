import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  'rke2 #2857, k3s #11992: after a cluster reset the old members join again with empty disks',
  {members: 3},
  async ({cluster, client}) => {
    for (let i = 0; i < 50; i++) await client.put(`key/${i}`, 'old');
    await cluster.sleep('1s'); // a reset drops all entries after the commit index of m1
    const [m1, ...others] = cluster.members;
    for (const member of cluster.members) await member.stop();
    await m1.start({forceNewCluster: true});
    await m1.restart();
    for (const member of others) {
      await member.wipe();
      await cluster.addMember(member.name);
    }
    for (let i = 0; i < 50; i++) await client.put(`key/${i}`, 'new');
    for (const member of cluster.members) {
      const {kvs} = await member.client.get('key/', {prefix: true});
      assert.ok(kvs.length === 50 && kvs.every(({value}) => value === 'new'), member.name);
    }
  },
);
