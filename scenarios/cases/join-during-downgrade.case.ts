import {defineCase, isAtLeast} from 'etcdsim';

export default defineCase(
  'during a downgrade, no new member of the older release can join',
  {members: 3, appliesTo: '3.6-3.7', brokenIn: '3.6-3.7', brokenAs: 'incompatible with current running cluster'},
  async ({cluster, client}) => {
    const [m1] = cluster.members;
    await cluster.healthy();
    const [older, release] = isAtLeast(m1.release, '3.7') ? ['3.6', '3.6.18'] : ['3.5', '3.5.37'];
    await client.downgrade({action: 'enable', version: older});
    await cluster.eventually(async () => (await m1.client.status()).storageVersion.startsWith(older));
    await cluster.sleep('10s');
    await m1.restart({release});
    await cluster.addMember('m4', {release});
  },
);
