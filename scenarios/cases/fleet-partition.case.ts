import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {startFleet} from './fleet.ts';
import {FORGOTTEN_VOTE, V2_FLAGS} from './v2-keys.ts';

export default defineCase(
  'a unit runs on two machines (fleet) if its machine is cut off for more than 30 seconds',
  {
    members: 3,
    flags: V2_FLAGS,
    appliesTo: '2.0-3.5',
    // This is the design of fleet, not a bug of etcd.
    brokenIn: '2.0-3.5',
    brokenAs: 'web.service runs on',
    accept: [FORGOTTEN_VOTE],
  },
  async ({cluster}) => {
    const {running, conflicts} = startFleet(cluster);
    await cluster.eventually(async () => running.size === 1);
    for (const machine of running) await cluster.fault({kind: 'partition', on: cluster.member(machine)});
    await cluster.sleep('1m');
    for (const conflict of conflicts) assert.fail(conflict);
  },
);
