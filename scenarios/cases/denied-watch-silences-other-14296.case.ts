import {defineCase} from 'etcdsim';
import {enableAuth} from './users.ts';

export default defineCase(
  '#14296: a denied watch silences another watch of the same client',
  {
    members: 1,
    appliesTo: '3.2-3.3, 3.4.8+, 3.5-', // before, a watch needs no permission, or a denied one ends the stream
    brokenIn: '3.4.8-3.4.21, 3.5.0-3.5.5',
    brokenAs: 'watch-delivery',
  },
  async (context) => {
    const userClient = await enableAuth(context, {type: 'read', key: 'a', rangeEnd: ''});
    const alice = userClient('alice');
    alice.watch('a');
    await context.cluster.sleep('100ms');
    await alice
      .watch('b')
      .next()
      .catch(() => {});
    await userClient('root').put('a', '1');
    await context.cluster.sleep('1s');
  },
);
