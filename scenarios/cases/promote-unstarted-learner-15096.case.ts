import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#15096: a learner that never started can be promoted',
  {members: 3, appliesTo: '3.4-', brokenIn: '3.4.0-3.4.23, 3.5.0-3.5.6', brokenAs: 'rejection'},
  async ({cluster}) => {
    await cluster.sleep('6s'); // a member can be added when all have been connected for 5 s
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    await cluster.fault({kind: 'slow-disk', on: leader, factor: 60});
    // The leader still writes a large value to its database when the follower has already applied the addition.
    for (const ms of [45, 10, 25]) {
      await follower.client.put('a', 'x'.repeat(1_000_000));
      await cluster.sleep(`${ms}ms`);
      await follower.client.put('b', '');
      const {member} = await follower.client.memberAdd({peerUrls: [`http://127.0.0.1:${ms}`], isLearner: true});
      const id = member?.id ?? '';
      await assert.rejects(leader.client.memberPromote({id}));
      await follower.client.memberRemove({id}).catch(() => {}); // the leader is slow
      await cluster.eventually(async () => (await follower.client.memberList()).members.length === 3);
    }
  },
);
