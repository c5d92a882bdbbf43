import {defineCase} from 'etcdsim';

export default defineCase(
  '#9173: MemberUpdate with a mailto: URL ends the server, now and at every start',
  {
    members: 1,
    appliesTo: '3.4.21+, 3.5.5+, 3.6-',
    brokenIn: '3.4-',
    brokenAs: /failed NewURLs|URL scheme must be/,
  },
  async ({cluster, client}) => {
    const [m1] = cluster.members;
    const {member} = await client.memberAdd({peerUrls: ['http://m2:2380'], isLearner: true});
    await client.memberUpdate({id: member?.id as never, peerUrls: ['mailto://x']}).catch(() => {});
    await m1.restart(); // rejects: "m1 exited: … failed NewURLs"
  },
);
