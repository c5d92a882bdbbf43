import {defineCase} from 'etcdsim';

export default defineCase(
  '#10725: a learner that is added during an upgrade to 3.4 ends all members of 3.3',
  {members: 3, appliesTo: '3.3-3.4', brokenIn: '3.3'},
  async ({cluster}) => {
    const [m1] = cluster.members;
    await m1.restart({release: '3.4'});
    await cluster.sleep('5s');
    await m1.client.memberAdd({peerUrls: ['http://m4:2380'], isLearner: true});
    await cluster.sleep('1s');
  },
);
