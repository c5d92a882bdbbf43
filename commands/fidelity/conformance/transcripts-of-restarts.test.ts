// Members that are killed and started again, as recorded on real servers: the same revisions and errors.

import {describe, expect, test} from 'vitest';
import type {Client} from '../../../library/api/client.ts';
import type {Context} from '../../../library/api/cluster.ts';
import type {Member} from '../../../library/api/member.ts';
import {isAtLeast} from '../../../library/run/is-at-least.ts';
import {runCase} from '../../../library/run/simulate.ts';

/** Runs the steps on a simulated cluster. Its findings are those of the known bug, and not of interest here. */
async function lab(release: string, members: number, steps: (context: Context) => Promise<void>): Promise<void> {
  const {failure} = await runCase({release, members}, steps);
  if (failure !== undefined) throw failure;
}

/** Records that a compaction removes in one batch, and the milliseconds until the next one. */
const compactionOf = (release: string) =>
  isAtLeast(release, '3.4') ? {batch: 1_000, pauseMs: 10} : {batch: 10_000, pauseMs: 100};

/** That many puts, in transactions. */
async function fill(client: Client, count: number): Promise<void> {
  for (let left = count; left > 0; left -= 128) {
    const then = Array.from({length: Math.min(left, 128)}, (_, i) => ({put: {key: `k${i}`, value: 'v'}}));
    await client.txn({then});
  }
}

test.each([
  ['3.3.25', []],
  ['3.4.23', []],
  ['3.4.34', []],
  ['3.4.36', ['delete p']],
  ['3.5.16', []],
  ['3.5.30', ['delete p']],
  ['3.6.0', ['delete p']],
])('19179 in %s: a watch from the revision of an interrupted compaction receives %j', async (release, expected) => {
  await lab(release, 1, async ({cluster, client}) => {
    const [m1] = cluster.members;
    const {batch, pauseMs} = compactionOf(release);
    // The put of p is in the first batch, its deletion in the second.
    await client.put('p', 'v');
    await fill(client, batch);
    const {revision} = (await client.delete('p')).header;
    await client.put('zz', 'v');
    await cluster.sleep('300ms');
    await client.compact({revision});
    await cluster.sleep(pauseMs / 2);
    await m1.kill();
    await m1.start();
    await cluster.sleep('2500ms');
    const events: string[] = [];
    const watch = async () => {
      for await (const {type, kv} of client.watch('p', {startRevision: revision})) events.push(`${type} ${kv.key}`);
    };
    watch().catch(() => {});
    await cluster.sleep('1s');
    expect(events).toEqual(expected);
  });
});

test.each([
  ['3.3.25', 1, 'future revision'],
  ['3.4.23', 1, 'future revision'],
  ['3.5.16', 0, 'has been compacted'],
])('17780 in %s: after a crash the revision is lower by %i', async (release, by, error) => {
  await lab(release, 1, async ({cluster, client}) => {
    const [m1] = cluster.members;
    await fill(client, compactionOf(release).batch - 1);
    const {revision} = (await client.delete('k1')).header;
    await cluster.sleep('300ms');
    const crash = await cluster.fault({kind: 'failpoint', name: 'compactBeforeSetFinishedCompact', on: m1});
    await client.compact({revision});
    await cluster.sleep('1s');
    crash.stop(); // starts it again
    expect((await client.get('k0')).header.revision).toBe(revision - by);
    await expect(client.compact({revision})).rejects.toThrow(
      `etcdserver: mvcc: required revision ${by === 1 ? 'is a ' : ''}${error}`,
    );
    expect((await client.put('k0', 'v')).header.revision).toBe(revision - by + 1);
  });
});

const OBSERVED = ['3.3.25', '3.4.23', '3.5.16', '3.5.30'];

test.each([...OBSERVED, '3.6.14'])(
  '18667 in %s: after a later write, the member that rejected the transaction does not apply it at its next start',
  async (release) => {
    await lab(release, 3, async ({cluster}) => {
      const m1 = cluster.member('m1');
      const revisions = () =>
        Promise.all(
          cluster.members.map(async ({client}) => (await client.get('a', {serializable: true})).header.revision),
        );
      await m1.client.put('a', 'v');
      const txn = m1.client.txn({then: [{put: {key: 'foo', value: 'bar'}}, {get: {key: 'a', revision: 100}}]});
      await expect(txn).rejects.toThrow('required revision is a future revision');
      await m1.client.put('later', 'v');
      await cluster.sleep('500ms');
      expect(await revisions()).toEqual([3, 4, 4]);
      await m1.kill();
      await m1.start();
      expect(await revisions()).toEqual([3, 4, 4]);
    });
  },
);

/** Kills a follower for 1.5 s, and waits until it has been back for 3 s. */
async function revive({cluster}: Context): Promise<Member> {
  const leader = await cluster.leader();
  const [follower = leader] = await cluster.followers();
  await cluster.sleep('10s');
  await follower.kill();
  await cluster.sleep('1500ms');
  await follower.start();
  await cluster.sleep('3s');
  return leader;
}

const UNHEALTHY = 'etcdserver: unhealthy cluster';

describe.each(OBSERVED)('21667: members change while one has been back for less than its due, %s', (release) => {
  test.each([
    [3, true],
    [5, release !== '3.5.30'],
  ])('one of %i, another is added: rejected %s', async (count, isRejected) => {
    await lab(release, count, async (context) => {
      const {client} = await revive(context);
      const added = client.memberAdd({peerUrls: ['http://nowhere:2380']});
      if (isRejected) await expect(added).rejects.toThrow(UNHEALTHY);
      else await added;
    });
  });

  test('a healthy one is removed while one of three is down: rejected', async () => {
    await lab(release, 3, async ({cluster}) => {
      const leader = await cluster.leader();
      const [down = leader, healthy = leader] = await cluster.followers();
      await cluster.sleep('10s');
      const id = await healthy.id();
      await down.kill();
      await cluster.sleep('1500ms');
      await expect(leader.client.memberRemove({id})).rejects.toThrow(UNHEALTHY);
    });
  });
});
