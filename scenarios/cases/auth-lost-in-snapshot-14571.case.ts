import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#14571: with authentication, a member that received a snapshot rejects all writes',
  {
    members: 1,
    flags: {'snapshot-count': 10},
    appliesTo: '3.4.19+, 3.5.5+, 3.6-', // before, no user can log in at such a member: #13172
    brokenIn: '3.4.20-3.4.21, 3.5.5',
    brokenAs: 'linearizability',
  },
  async (context) => {
    const userClient = await enableAuth(context, {type: 'readwrite', key: 'a', rangeEnd: ''});
    const root = userClient('root');
    for (let i = 0; i < 30; i++) await root.put('b', `${i}`);
    const m2 = await context.cluster.addMember('m2');
    await userClient('alice', context.cluster.member('m1')).put('a', '1');
    await userClient('root', m2).get('a');
  },
);
