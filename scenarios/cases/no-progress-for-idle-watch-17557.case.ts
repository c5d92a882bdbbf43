import {defineCase} from 'etcdsim';

export default defineCase(
  '#17557: a watch without events never gets the progress notification that it requested',
  {members: 1, appliesTo: '3.4-', brokenIn: '3.4.25-3.4.30, 3.5.8-3.5.12', brokenAs: 'compacted'},
  async ({cluster, client}) => {
    for (let i = 0; i < 5; i++) await client.put('a', `${i}`);
    const watch = client.watch('idle', {startRevision: 2});
    for (const pause of ['10ms', '1s', '1s']) {
      await cluster.sleep(pause); // the first request comes before the watch has read the old revisions
      await client.requestProgress();
    }
    await cluster.sleep('1s');
    // The watch resumes after the notified revision, or at its start revision.
    await client.compact({revision: 6});
    await cluster.fault({kind: 'reset-connections'});
    await Promise.race([watch.next(), cluster.sleep('1s')]);
  },
);
