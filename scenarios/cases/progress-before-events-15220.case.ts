import {defineCase} from 'etcdsim';

export default defineCase(
  '#15220: a requested progress notification arrives before older events',
  {
    members: 1,
    appliesTo: '3.3.14+, 3.4-',
    brokenIn: '3.3.14+, 3.4.0-3.4.24, 3.5.0-3.5.7',
    brokenAs: 'watch-bookmarkable',
  },
  async ({cluster, client}) => {
    for (let i = 0; i < 5; i++) await client.put('a', `${i}`);
    client.watch('a', {startRevision: 1});
    await cluster.sleep('10ms'); // its old events are not read yet
    await client.requestProgress();
    await cluster.sleep('1s');
  },
);
