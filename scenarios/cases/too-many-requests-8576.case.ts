import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

// Applied entries may lag by 5,000 (etcd: maxGapBetweenApplyAndCommitIndex). One release only: that many requests take seconds of CPU time.
export default defineCase(
  '#8576, #16287: a database on a slow disk holds up 5,000 committed entries, and etcd rejects writes',
  {members: 1, appliesTo: 'latest'},
  async ({cluster, client}) => {
    const slow = await cluster.fault({kind: 'slow-disk', on: 'm1', factor: 300});
    await client.put('a', '0');
    const open = Array.from({length: 5_001}, (_, i) => client.put(`${i}`, '1'));
    const errors = new Set<string>();
    await cluster.eventually(() => {
      client.put('a', '1').catch(({message}: Error) => errors.add(message));
      return errors.size > 0;
    });
    assert.deepEqual([...errors], ['etcdserver: too many requests']);
    slow.stop();
    await Promise.all(open);
    await client.put('a', '2');
  },
);
