import {defineCase} from 'etcdsim';

export default defineCase(
  '#14110, #14899: a member panics because a client gave up a transaction that only reads',
  {members: 1, brokenIn: '3.5.0-3.5.6', brokenAs: /context canceled|nil pointer/},
  async ({cluster, client}) => {
    const hurried = cluster.client({timeout: '200ms'});
    await hurried.get('a');
    await client.put('a', '1');
    // Reads wait for the commit of the put, which waits for the disk.
    const stalled = await cluster.fault({kind: 'stall-disk'});
    await cluster.sleep('150ms');
    await hurried.txn({then: [{get: {key: 'a', serializable: true}}]}).catch(() => {});
    stalled.stop();
    await cluster.sleep('1s');
  },
);
