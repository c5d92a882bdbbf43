import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  'kubeadm #3287, #2997: a learner that is promoted immediately is not ready',
  {members: 1, appliesTo: '3.4-'},
  async ({cluster, client}) => {
    const {member} = await client.memberAdd({peerUrls: ['http://m2:2380'], isLearner: true});
    assert.ok(member !== undefined);
    await assert.rejects(
      client.memberPromote({id: member.id}),
      /can only promote a learner member which is in sync with leader/,
    );
    await cluster.healthy().catch(() => {});
  },
);
