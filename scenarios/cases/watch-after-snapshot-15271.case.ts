import {defineCase} from 'etcdsim';
import {FEW_ENTRIES, returnBySnapshot} from './returns-by-snapshot.ts';

export default defineCase(
  '#15271: a watch repeats old events after its member has received a snapshot',
  {
    members: 3,
    flags: FEW_ENTRIES,
    // Before, the member loses events (#8411, #9281).
    appliesTo: '3.1.12+, 3.2.16+, 3.3.1+, 3.4-',
    brokenIn: '3.1.12-3.1.20, 3.2.16-3.2.32, 3.3.1-3.3.27, 3.4.0-3.4.24, 3.5.0-3.5.7',
    brokenAs: 'watch-ordered',
  },
  async ({cluster}) => {
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    const watch = follower.client.watch('a');
    for (let i = 0; i < 5; i++) await leader.client.put('a', `${i}`);
    await watch.next();
    await returnBySnapshot(cluster, follower, (i) => leader.client.put('a', `missed ${i}`));
    await leader.client.put('a', 'last');
    await cluster.sleep('100ms');
  },
);
