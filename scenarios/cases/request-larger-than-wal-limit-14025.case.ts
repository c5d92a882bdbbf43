import {defineCase} from 'etcdsim';

export default defineCase(
  '#14025: after a request of more than 10 MB the member never starts again',
  {
    members: 1,
    flags: {'max-request-bytes': 20_000_000},
    appliesTo: '3.3-',
    brokenIn: '3.3.23-3.3.27, 3.4.10+, 3.5.0-3.5.4',
  },
  async ({cluster, client}) => {
    await client.put('big', 'x'.repeat(11_000_000));
    await cluster.members[0].restart();
  },
);
