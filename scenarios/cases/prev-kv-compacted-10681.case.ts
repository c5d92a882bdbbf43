import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#10681, k8s #76624: an event has no prev_kv if the previous value was compacted',
  {members: 1, appliesTo: '3.1-', brokenIn: '3.1-'},
  async ({cluster, client}) => {
    await client.put('a', '1');
    const {header} = await client.put('a', '2');
    await client.compact({revision: header.revision, physical: true});
    const {value: event} = await client.watch('a', {startRevision: header.revision, prevKv: true}).next();
    assert.equal(event?.prevKv?.value, '1');
    await cluster.healthy();
  },
);
