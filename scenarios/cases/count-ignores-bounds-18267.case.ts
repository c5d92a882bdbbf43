import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#18267: count ignores minimum and maximum revisions',
  {members: 1, appliesTo: '3.1-', brokenIn: '3.1-'},
  async ({cluster, client}) => {
    await client.put('a', '1');
    const {header} = await client.put('b', '1');
    assert.equal((await client.get('a', {rangeEnd: 'z', minModRevision: header.revision})).count, 1);
    await cluster.healthy();
  },
);
