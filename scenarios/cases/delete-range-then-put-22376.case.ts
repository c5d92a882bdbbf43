import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#22376, #22445: delete from a key on, put it again, compact there: the keyspace comes back empty',
  {
    members: 1,
    brokenIn: '3.4.34+, 3.5.16+, 3.6-',
  },
  async ({cluster, client}) => {
    await client.put('cfg/a', '1');
    const {header} = await client.txn({
      then: [{delete: {key: 'cfg/', fromKey: true}}, {put: {key: 'cfg/a', value: '2'}}],
    });
    await client.compact({revision: header.revision, physical: true});
    await cluster.sleep('500ms');
    client.get('cfg/a').catch(() => {}); // ends an affected member
    await cluster.sleep('500ms');
    await cluster.members[0].restart();
    assert.equal((await client.get('cfg/', {prefix: true})).count, 1);
  },
);
