import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {createNetwork} from './flannel.ts';
import {FORGOTTEN_VOTE, V2_FLAGS} from './v2-keys.ts';

export default defineCase(
  'two hosts have the same subnet (flannel) if one is cut off until its lease ends',
  {
    members: 3,
    flags: V2_FLAGS,
    appliesTo: '2.0-3.5',
    // This is the design of flannel, not a bug of etcd.
    brokenIn: '2.0-3.5',
    brokenAs: 'both give their containers the addresses of',
    accept: [FORGOTTEN_VOTE],
  },
  async ({cluster}) => {
    const {used, conflicts, startHost} = await createNetwork(cluster);
    for (const i of [1, 2, 3]) startHost(`host${i}`, `m${i}`);
    await cluster.eventually(async () => used.size === 3);
    await cluster.fault({kind: 'partition', on: 'm1'});
    await cluster.sleep('130s');
    for (const host of ['host4', 'host5']) startHost(host, 'm2');
    await cluster.sleep('15s');
    for (const conflict of conflicts) assert.fail(conflict);
  },
);
