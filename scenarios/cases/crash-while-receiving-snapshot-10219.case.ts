import {defineCase} from 'etcdsim';
import {FEW_ENTRIES, returnBySnapshot} from './returns-by-snapshot.ts';

export default defineCase(
  '#10219: a member that crashes while it receives a snapshot cannot start again',
  {
    members: 3,
    flags: FEW_ENTRIES,
    seed: 2,
    appliesTo: '3.1-',
    brokenIn: '3.1-3.2, 3.3.0-3.3.20, 3.4.0-3.4.7',
    brokenAs: 'out of range',
  },
  async ({cluster}) => {
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    const crash = await cluster.fault({kind: 'failpoint', name: 'raftAfterSaveSnap', on: follower});
    await returnBySnapshot(cluster, follower, (i) => leader.client.put('a', `${i}`));
    crash.stop(); // starts it again
    await cluster.sleep('5s');
  },
);
