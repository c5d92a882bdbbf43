import {defineCase} from 'etcdsim';

export default defineCase(
  '83f97c1f4: `auth status` on a member of 3.5 ends all members of 3.4',
  {members: 3, appliesTo: '3.4', brokenIn: '3.4.0-3.4.30', brokenAs: 'not implemented'},
  async ({cluster}) => {
    const [m1] = cluster.members;
    await m1.restart({release: '3.5'});
    await cluster
      .client({members: [m1], timeout: '2s'})
      .authStatus()
      .catch(() => {});
    await cluster.sleep('1s');
  },
);
