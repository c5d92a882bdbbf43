import {defineCase} from 'etcdsim';

export default defineCase(
  '#21667: a member cannot be added while another one is down, although a quorum runs',
  {members: 4, brokenIn: '3.1-3.4, 3.5.0-3.5.29, 3.6.0-3.6.10', brokenAs: 'unhealthy cluster'},
  async ({cluster}) => {
    await cluster.sleep('6s');
    const [follower] = await cluster.followers();
    await follower?.kill();
    await cluster.sleep('1s');
    await (await cluster.leader()).client.memberAdd({peerUrls: ['http://m5:2380']});
  },
);
