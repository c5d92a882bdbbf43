// Writes in flight while the leader gets SIGTERM. Real 3.4.23, 3.5.16, 3.5.33 and 3.6.14 answer in the same way.
import {expect, test} from 'vitest';
import {runCase} from './simulate.ts';

const WRITERS = 30;

/** What clients of each member get, without repetitions. */
async function answers(release: string): Promise<Record<'leader' | 'follower', string[]>> {
  const seen = {leader: new Set<string>(), follower: new Set<string>()};
  const run = await runCase({members: 3, release}, async ({cluster}) => {
    const leader = await cluster.leader();
    let isOver = false;
    const writers = Array.from({length: WRITERS}, async (_, i) => {
      const member = cluster.members[i % 3] ?? leader;
      for (let n = 0; !isOver; n++) {
        try {
          await member.client.put(`k${i}`, `${n}`);
        } catch (error) {
          seen[member === leader ? 'leader' : 'follower'].add(error instanceof Error ? error.message : '');
          if (member === leader) return;
        }
      }
    });
    await cluster.sleep('300ms');
    await leader.stop();
    await cluster.sleep('9s');
    isOver = true;
    await Promise.all(writers);
  });
  expect(run.failure).toBeUndefined();
  return {leader: [...seen.leader], follower: [...seen.follower]};
}

test('3.5.16 cuts its clients, which never see that raft drops proposals', async () => {
  const {leader, follower} = await answers('3.5.16');
  expect(leader).toEqual(['error reading from server: connection reset']);
  // The old leader drops what other members forward while it transfers the leadership.
  for (const message of follower) expect(message).toContain('etcdserver: request timed out');
});

test('3.6.14 finishes running calls; a client without another member waits for a connection', async () => {
  expect((await answers('3.6.14')).leader).toEqual(['context deadline exceeded']);
});
