import {defineCase} from 'etcdsim';

export default defineCase(
  'during a downgrade, no new member of the older release can join',
  {members: 3, appliesTo: '3.6-', brokenIn: '3.6-', brokenAs: 'incompatible with current running cluster'},
  async ({cluster, client}) => {
    const [m1] = cluster.members;
    await cluster.healthy();
    const older = `3.${Number(m1.release.split('.')[1]) - 1}`;
    await client.downgrade({action: 'enable', version: older});
    await cluster.eventually(async () => (await m1.client.status()).storageVersion.startsWith(older));
    await cluster.sleep('10s');
    await m1.restart({release: older});
    await cluster.addMember('m4', {release: older});
  },
);
