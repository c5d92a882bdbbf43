import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  '#21694: new peer URLs make a learner a voter in the member list',
  {members: 1, appliesTo: '3.4-', brokenIn: '3.4, 3.5.0-3.5.30, 3.6.0-3.6.11'},
  async ({client}) => {
    const {member} = await client.memberAdd({peerUrls: ['http://m2:2380'], isLearner: true});
    await client.put('a', '1');
    await client.memberUpdate({id: member?.id ?? '', peerUrls: ['http://m3:2380']});
    const {members} = await client.memberList();
    assert.ok(members.some(({isLearner}) => isLearner));
  },
);
