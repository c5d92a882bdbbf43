import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#13587: slow disks make the members elect new leaders repeatedly',
  {members: 3, brokenIn: '3.0-', brokenAs: 'elections'},
  async ({cluster, client}) => {
    const {raftTerm} = (await client.put('a', '1')).header;
    const slow = await cluster.fault({kind: 'slow-disk', on: 'all', factor: 3000});
    for (let i = 0; i < 10; i++) {
      await client.put('a', '2').catch(() => {});
      await cluster.sleep('1s');
    }
    slow.stop();
    const elections = (await client.put('a', '3')).header.raftTerm - raftTerm;
    assert.ok(elections === 0, `${elections} elections`);
  },
);
