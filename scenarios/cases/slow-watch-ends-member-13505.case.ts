import {defineCase} from 'etcdsim';

export default defineCase(
  '#13505: a slow watch ends the member when the database grows after a defragmentation',
  {
    members: 1,
    flags: {'max-txn-ops': 5_000},
    appliesTo: '3.5-',
    brokenIn: '3.5.0-3.5.1',
    brokenAs: 'fatal error: fault',
  },
  async ({cluster, client}) => {
    const put5000 = Array.from({length: 5_000}, (_, i) => ({put: {key: `k${i}`, value: ''}}));
    for (let i = 0; i < 3; i++) await client.txn({then: put5000});
    await client.defragment();
    for (let i = 0; i < 30; i++) {
      client
        .watch('a', {startRevision: 1})
        .next()
        .catch(() => {});
      await client.put('b', 'x'.repeat(300_000));
      await cluster.sleep('20ms');
    }
  },
);
