import {defineCase} from 'etcdsim';

export default defineCase(
  '#20792: with authentication, a promotion fails unless the leader receives it',
  {
    members: 2,
    appliesTo: '3.4.4+, 3.5-',
    brokenIn: '3.4.4+, 3.5.0-3.5.27, 3.6.0-3.6.5',
    brokenAs: 'request timed out',
  },
  async ({cluster, client}) => {
    const learner = await cluster.addMember('m3', {learner: true});
    await client.userAdd({name: 'root', password: 'pw'});
    await client.roleAdd({name: 'root'});
    await client.userGrantRole({user: 'root', role: 'root'});
    const id = await learner.id();
    const follower = (await cluster.followers()).find(({name}) => name !== 'm3') ?? learner;
    await cluster.sleep('2s');
    await client.authEnable();
    await cluster.client({members: [follower], name: 'root', password: 'pw'}).memberPromote({id});
  },
);
