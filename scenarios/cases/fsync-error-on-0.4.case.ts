import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {v2Keys} from './v2-keys.ts';

export default defineCase(
  'a leader of 0.4 confirms writes although fsync fails, and they are lost',
  {members: 3, appliesTo: '0.4, 2.3', brokenIn: '0.4', brokenAs: 'Key not found'},
  async ({cluster}) => {
    await cluster.sleep('2s'); // members of 0.4 serve before they have the log
    const leader = await cluster.leader();
    const [witness, absent] = await cluster.followers();
    await absent?.kill();
    const failing = await cluster.fault({kind: 'fsync-error', on: leader});
    // Several sectors, because some of them reach the disk by chance.
    const value = 'x'.repeat(10_000);
    const isConfirmed = await v2Keys(cluster, leader)
      .put('/a', value)
      .then(
        () => true,
        () => false,
      );
    if (!isConfirmed) return;
    // The only member with a good copy is down. The two others are a quorum.
    await witness?.kill();
    await leader.kill();
    failing.stop();
    await absent?.start();
    const keys = v2Keys(cluster, await cluster.leader());
    await keys.put('/b', '1');
    assert.equal((await keys.quorumGet('/a')).value, value);
  },
);
