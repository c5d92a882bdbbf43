import assert from 'node:assert/strict';
import {defineCase} from 'etcdsim';

export default defineCase(
  'our operator keeps its heartbeat through a rolling upgrade',
  {members: 3, release: '3.5', appliesTo: '3.5'},
  async ({cluster, client}) => {
    let worst = 0;
    // Ordinary code: Date.now() and setTimeout() are virtual in here.
    const heartbeat = async (): Promise<void> => {
      const from = Date.now();
      await client.put('heartbeat', new Date().toISOString()).catch(() => {});
      worst = Math.max(worst, Date.now() - from);
      setTimeout(heartbeat, 500);
    };
    void heartbeat();
    for (const member of cluster.members) {
      await member.restart({release: '3.6'});
      await cluster.sleep('10s');
    }
    // A follower answers 7 s later, its request timeout, if the leader stopped before it received the write.
    assert.ok(worst < 8_000, `no heartbeat for ${worst} ms`);
  },
);
