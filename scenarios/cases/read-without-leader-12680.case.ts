import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#12680: a linearizable read right after a leader change waits until its timeout',
  {members: 3, appliesTo: '3.4.0-3.4.19, 3.4.21+, 3.5-', brokenIn: '3.4.0-3.4.19'}, // 3.4.20 exits: #14420
  async ({cluster, client}) => {
    await client.put('a', '1');
    const old = await cluster.leader();
    // So the first entry of the new leader takes long.
    await cluster.fault({kind: 'bad-link', on: 'all', latency: '200ms'});
    await old.kill();
    const leader = await cluster.leader({not: old});
    const sent = Date.now();
    await leader.client.get('a').catch(() => {});
    assert.ok(Date.now() - sent < 5_000, `the read took ${Date.now() - sent} ms`);
  },
);
