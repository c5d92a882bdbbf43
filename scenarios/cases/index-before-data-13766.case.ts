import {defineCase} from 'etcdsim';

export default defineCase(
  '#13766: a member that crashes skips an entry that it has not written',
  {members: 3, brokenIn: '3.5.0-3.5.2', brokenAs: 'linearizability'},
  async ({cluster}) => {
    const leader = await cluster.leader();
    const [follower = leader] = await cluster.followers();
    await cluster.fault({kind: 'slow-disk', on: follower, factor: 20});
    // About every second crash follows a commit that came between an index and its data.
    for (let crashes = 0, value = 0; crashes < 5; crashes++) {
      const crash = await cluster.fault({kind: 'failpoint', name: 'afterCommit', afterHits: 3, on: follower});
      while (follower.state.kind === 'serving') {
        // Every snapshot begins with a commit, next to the entries that are applied.
        follower.snapshot().catch(() => {});
        for (let i = 0; i < 5; i++) await leader.client.put('a', `${value++}`);
      }
      crash.stop();
      await follower.client.get('a');
    }
  },
);
