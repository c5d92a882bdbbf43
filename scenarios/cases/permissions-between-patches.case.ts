import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#21681: members of different patches decide differently about the same transaction',
  {
    members: 3,
    appliesTo: '3.4-3.6',
    brokenIn: '3.4.0-3.4.43, 3.5.0-3.5.29, 3.6.0-3.6.10',
    brokenAs: 'linearizability',
  },
  async (context) => {
    const {cluster} = context;
    const [m1, m2 = m1] = cluster.members;
    const fixed = {3.4: '3.4.44', 3.5: '3.5.30', 3.6: '3.6.11'}[m1.release.replace(/\.\d+$/, '')] ?? '';
    const userClient = await enableAuth(context, {type: 'write', key: 'a', rangeEnd: ''});
    await m2.restart({release: fixed});
    await userClient('alice', m1)
      .txn({then: [{put: {key: 'a', value: '1', prevKv: true}}]})
      .catch(() => {});
    for (const member of [m1, m2]) await userClient('root', member).get('a');
  },
);
