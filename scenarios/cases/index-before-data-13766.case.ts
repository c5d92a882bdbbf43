import {defineCase} from 'etcdsim';

export default defineCase(
  '#13766: a member that crashes skips an entry that it has not written',
  {members: 3, brokenIn: '3.5.0-3.5.2', brokenAs: 'linearizability'},
  async ({cluster}) => {
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    await cluster.fault({kind: 'slow-disk', on: follower, factor: 20});
    const crash = await cluster.fault({kind: 'failpoint', name: 'afterCommit', afterHits: 3, on: follower});
    for (let round = 0; follower.state.kind === 'serving'; round++) {
      // Every snapshot begins with a commit, next to the entries that are applied.
      follower.snapshot().catch(() => {});
      for (let i = 0; i < 5; i++) await leader.client.put('a', `${5 * round + i}`);
    }
    crash.stop();
    await follower.client.get('a');
  },
);
