import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#12385: a watch with an expired token ends with "permission denied", and the client cannot recover',
  {
    members: 1,
    flags: {'auth-token-ttl': 10},
    appliesTo: '3.4.10+, 3.5-',
    brokenIn: '3.4.10-3.4.21, 3.5.0-3.5.5',
    brokenAs: 'permission denied',
  },
  async ({cluster, client}) => {
    await enableAuth({cluster, client});
    const {token} = await client.authenticate({name: 'root', password: 'pw'});
    await cluster.sleep('15s');
    await assert.rejects(cluster.client({token}).watch('a').next(), /invalid auth token/);
  },
);
