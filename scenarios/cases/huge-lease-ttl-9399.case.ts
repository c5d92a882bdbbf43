import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#9399: a lease with a TTL beyond the maximum is granted',
  {members: 1, appliesTo: '3.2.16-3.2.32, 3.3.1-3.3.27, 3.4-', brokenIn: '3.2.16, 3.3.1'},
  async ({cluster, client}) => {
    await assert.rejects(client.lease(9_000_000_001), /too large lease TTL/);
    await cluster.healthy();
  },
);
