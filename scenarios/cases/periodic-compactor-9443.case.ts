import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#9443: the periodic compactor runs ten times in each period',
  {
    members: 1,
    flags: {'auto-compaction-mode': 'periodic', 'auto-compaction-retention': '20s'},
    appliesTo: '3.3-',
    brokenIn: '3.3.0-3.3.2',
  },
  async ({cluster, client}) => {
    const compactions = new Set<string>();
    for (let second = 0; second < 100; second++) {
      await client.put('a', `${second}`);
      // A watch of an old revision says up to which one etcd has compacted.
      await client
        .watch('a', {startRevision: 1})
        .next()
        .catch(({message}: Error) => compactions.add(message));
      await cluster.sleep('1s');
    }
    assert.ok(compactions.size > 0 && compactions.size <= 5, `${compactions.size} compactions in 100 s`);
  },
);
