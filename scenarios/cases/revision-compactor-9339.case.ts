import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#9339: --auto-compaction-mode=revision never compacts',
  {
    members: 1,
    flags: {'auto-compaction-mode': 'revision', 'auto-compaction-retention': 10},
    appliesTo: '3.3-',
    brokenIn: '3.3.0-3.3.1',
  },
  async ({cluster, client}) => {
    for (let i = 0; i < 50; i++) await client.put('a', `${i}`);
    await cluster.sleep('6m'); // it runs every five minutes
    await assert.rejects(client.get('a', {revision: 2}), /required revision has been compacted/);
  },
);
