import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#13937: with authentication, a member that denied many requests cannot start again',
  // Before 3.1.1, the start executes denied requests: #7165.
  {members: 1, flags: {'snapshot-count': 10}, appliesTo: '3.1.1+, 3.2-', brokenIn: '3.5.3'},
  async (context) => {
    const alice = (await enableAuth(context))('alice');
    for (let i = 0; i < 30; i++) await alice.put('a', '1').catch(() => {});
    const [m1] = context.cluster.members;
    await m1.kill();
    await m1.start();
  },
);
