import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#8935, #7628: a member exits while it installs a received snapshot, and starts again without the data',
  {
    members: 1,
    flags: {'snapshot-count': 10},
    // 3.5.0 and 3.5.1 install the snapshot, but exit once more (#13494).
    appliesTo: '3.0-3.4, 3.5.2+, 3.6-',
    brokenIn: '3.0, 3.1.0-3.1.16',
  },
  async ({cluster, client}) => {
    for (let i = 0; i < 30; i++) await client.put('a', `${i}`);
    const m2 = await cluster.addMember('m2', {wait: false});
    await cluster.fault({kind: 'failpoint', name: 'applyBeforeOpenSnapshot', on: m2});
    await cluster.eventually(() => m2.state.kind === 'down');
    await m2.start();
    assert.equal((await m2.client.get('a', {serializable: true})).count, 1);
  },
);
