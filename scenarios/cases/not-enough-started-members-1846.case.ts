import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  'kubeadm #1846, #2005: another member is added before the last one has started',
  {members: 1, appliesTo: '3.4-'},
  async ({cluster, client}) => {
    await client.memberAdd({peerUrls: ['http://m2:2380'], isLearner: true});
    // Up to 3.5, raft can drop a change that follows another one at once (#15528).
    await cluster.sleep('1s');
    await assert.rejects(
      client.memberAdd({peerUrls: ['http://m3:2380'], isLearner: true}),
      /too many learner members in cluster/,
    );
    await cluster.healthy().catch(() => {});
  },
);
