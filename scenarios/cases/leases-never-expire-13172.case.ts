import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#13172: with authentication, leases never expire after the leader has received a snapshot',
  {
    members: 1,
    flags: {'snapshot-count': 10},
    appliesTo: '3.3-', // the first releases in which the leadership can be transferred
    brokenIn: '3.3, 3.4.0-3.4.18, 3.5.0-3.5.4',
  },
  async (context) => {
    const root = (await enableAuth(context))('root');
    for (let i = 0; i < 30; i++) await root.put('a', `${i}`);
    const m2 = await context.cluster.addMember('m2');
    await root.moveLeader({targetId: await m2.id()});
    await root.put('b', '1', {lease: (await root.lease(5)).id});
    await context.cluster.sleep('20s');
    assert.equal((await root.get('b')).count, 0);
  },
);
