import {defineCase} from 'etcdsim';
import {FEW_ENTRIES, returnBySnapshot} from './returns-by-snapshot.ts';

export default defineCase(
  '#20221: a watch that waits for a later revision receives earlier events after its member has received a snapshot',
  {
    members: 3,
    flags: FEW_ENTRIES,
    // The others exit: #9775.
    appliesTo: '3.0, 3.1.0-3.1.10, 3.1.16+, 3.2.0-3.2.5, 3.2.21+, 3.3.6+, 3.4-',
    brokenIn: '3.1.16-3.1.20, 3.2.21-3.2.32, 3.3.6-3.3.27, 3.4.0-3.4.37, 3.5.0-3.5.21, 3.6.0-3.6.1',
    brokenAs: 'watch-start-revision',
  },
  async ({cluster}) => {
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    follower.client.watch('a', {startRevision: 1_000});
    await cluster.sleep('100ms');
    await returnBySnapshot(cluster, follower, (i) => leader.client.put('a', `missed ${i}`));
    await leader.client.put('a', 'early');
    await cluster.sleep('100ms');
  },
);
