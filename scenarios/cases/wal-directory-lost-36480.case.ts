import {defineCase} from 'etcdsim';

export default defineCase(
  'bitnami/charts #36480: the WAL directory is lost, and the member accepts no write until it has replaced the old log',
  {members: 1, brokenIn: '3.0-', brokenAs: /context deadline exceeded|does not serve clients/},
  async ({cluster, client}) => {
    for (let i = 0; i < 50; i++) await client.put('a', `${i}`);
    const [m1] = cluster.members;
    await m1.stop();
    m1.files.remove('member/wal');
    await m1.start();
    await cluster.client({timeout: '5s'}).put('a', 'new');
  },
);
