import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {startFleet} from './fleet.ts';
import {FORGOTTEN_VOTE, V2_FLAGS} from './v2-keys.ts';

export default defineCase(
  'a unit runs on one machine (fleet), also during short faults',
  {members: 3, flags: V2_FLAGS, appliesTo: '2.0-3.5', accept: [FORGOTTEN_VOTE]},
  async ({cluster}) => {
    const {running, conflicts} = startFleet(cluster);
    const faults = cluster.chaos({kinds: ['kill', 'pause', 'partition', 'reset-connections'], every: '10s'});
    await cluster.sleep('2m');
    faults.stop();
    for (const conflict of conflicts) assert.fail(conflict);
    assert.equal(running.size, 1, 'web.service does not run');
  },
);
