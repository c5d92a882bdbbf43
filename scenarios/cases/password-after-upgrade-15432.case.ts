import {defineCase} from 'etcdsim';

export default defineCase(
  '#15432: a new password for a user from 3.3 ends every member, again at each start',
  {members: 1, appliesTo: '3.5', brokenIn: '3.5.0-3.5.7', brokenAs: 'nil pointer dereference'},
  async ({cluster}) => {
    const [{release}] = cluster.members;
    const snapshot = await cluster.members[0].snapshot();
    const client = await cluster.restore(snapshot, {members: ['m2'], release: '3.3'});
    await client.userAdd({name: 'alice', password: 'old', options: null});
    const [m2] = cluster.members;
    await m2.restart({release: '3.4'});
    await cluster.healthy();
    await m2.restart({release});
    await cluster.client({timeout: '2s'}).userChangePassword({name: 'alice', password: 'new'});
  },
);
