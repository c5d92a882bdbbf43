import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {createNetwork} from './flannel.ts';
import {FORGOTTEN_VOTE, V2_FLAGS} from './v2-keys.ts';

export default defineCase(
  'no two hosts have the same subnet (flannel), also during short faults',
  {members: 3, flags: V2_FLAGS, appliesTo: '2.0-3.5', accept: [FORGOTTEN_VOTE]},
  async ({cluster}) => {
    const {used, conflicts, startHost} = await createNetwork(cluster);
    const faults = cluster.chaos({kinds: ['kill', 'pause', 'partition', 'reset-connections'], every: '10s'});
    for (const i of [1, 2, 3]) startHost(`host${i}`, `m${i}`);
    // The next host starts after the first leases would have ended without a renewal.
    await cluster.sleep('150s');
    startHost('host4', 'm1');
    await cluster.sleep('30s');
    faults.stop();
    for (const conflict of conflicts) assert.fail(conflict);
    assert.equal(used.size, 4, 'a host has no subnet');
  },
);
