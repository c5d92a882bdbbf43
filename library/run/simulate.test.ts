// Cases as users write them: what passes, what fails, and that a run is a pure function of its seed.
import assert from 'node:assert/strict';
import {describe, expect, test} from 'vitest';
import type {Cluster} from '../api/cluster.ts';
import {replayInputs} from '../journal/replay.ts';
import type {Context} from './simulate.ts';
import {runCase} from './simulate.ts';

/** A lease, a watch, a killed leader, and the old leader back with another release. */
const story = async ({cluster, client}: Context): Promise<void> => {
  const lease = await client.lease(5);
  await client.put('svc', 'x', {lease: lease.id});
  const watching = (async () => {
    for await (const {type} of client.watch('svc', {startRevision: 1})) if (type === 'delete') return;
  })();
  const old = await cluster.leader();
  await old.kill();
  await watching;
  await old.start({release: '3.6.14'});
  await Promise.all([client.put('a', '2'), client.put('b', '3'), client.get('a')]);
};

describe('a run is a pure function of its seed', () => {
  const run = (seed: number) => runCase({release: '3.5.33', seed}, story);

  test('one after the other, all at once, and with another seed', async () => {
    const digests = new Set<string>();
    for (let i = 0; i < 5; i++) digests.add((await run(7)).digest);
    for (const {digest} of await Promise.all(Array.from({length: 5}, () => run(7)))) digests.add(digest);
    expect(digests.size).toBe(1);
    expect(digests).not.toContain((await run(8)).digest);
  });

  test("timers, clocks and random numbers of the case are the simulation's", async () => {
    const beat = () =>
      runCase({release: '3.5.33', seed: 5}, async ({cluster, client}) => {
        let isOver = false;
        const loop = (async () => {
          while (!isOver) {
            await client.put('beat', `${new Date().toISOString()} ${Math.random()}`).catch(() => undefined);
            await new Promise((done) => setTimeout(done, 100));
          }
        })();
        await (await cluster.leader()).restart();
        isOver = true;
        await loop;
      });
    const digests = new Set([(await beat()).digest, (await beat()).digest, (await beat()).digest]);
    expect(digests.size).toBe(1);
  });

  test('the journal alone gives the same run', async () => {
    const first = await run(7);
    const journal = JSON.parse(JSON.stringify(first.journal)) as typeof first.journal;
    const again = replayInputs({seed: 7}, journal, first.eventCount);
    expect(again.sim.digest()).toBe(first.digest);
  });
});

test('what the case expects and does not get is its failure', async () => {
  const run = await runCase({members: 1}, async ({client}) => {
    await client.put('a', '1');
    assert.equal((await client.get('a')).count, 2);
  });
  expect(run.verdict).toBe('violation');
  expect(String(run.failure)).toContain('1 !== 2');
});

test('rejected calls throw the message of etcd', async () => {
  const {verdict, failure} = await runCase({members: 1}, async ({client}) => {
    await assert.rejects(client.put('', 'x'), {name: 'EtcdError', message: 'etcdserver: key is not provided'});
    await assert.rejects(client.leaseRevoke({id: '00000000000000ff' as never}), /requested lease not found/);
  });
  expect([verdict, failure]).toEqual(['ok', undefined]);
});

test('any size from 1 to 9; learners; locks; elections; text that is not ASCII', async () => {
  const {verdict, failure} = await runCase({members: 2, release: '3.5.33'}, async ({cluster, client}) => {
    await (await cluster.addMember('m3', {learner: true})).promote();
    await cluster.healthy();
    assert.equal((await client.memberList()).members.length, 3);
    const lock = await client.lock('job');
    await lock.unlock();
    const election = client.election('boss');
    await election.campaign('grüße');
    assert.equal(await election.leader(), 'grüße');
    await client.put('schlüssel', 'größe');
    assert.equal((await client.get('schlüssel')).kvs[0]?.value, 'größe');
  });
  expect([verdict, failure]).toEqual(['ok', undefined]);
  await expect(runCase({members: 10}, async () => undefined)).rejects.toThrow(
    'members: 10 is not supported; use 1 to 9',
  );
});

test('no acknowledged write is lost, no matter which member is killed and when', async () => {
  const {verdict, failure, findings} = await runCase({release: '3.5.33', seed: 3}, async ({cluster, random}) => {
    cluster.traffic();
    for (let i = 0; i < 3; i++) {
      await cluster.sleep(random.below(1_000));
      await cluster.member(`m${1 + random.below(3)}`).restart();
    }
  });
  expect([verdict, failure, findings]).toEqual(['ok', undefined, []]);
});

test('a program is killed, paused and restarted like a process', async () => {
  const log: string[] = [];
  const {verdict, failure} = await runCase({members: 1}, async ({cluster, client}) => {
    const program = cluster.program('counter', async ({client: own}) => {
      log.push('started');
      for (;;) {
        await own.put('count', String(log.length));
        await cluster.sleep(100);
      }
    });
    await cluster.sleep('1s');
    program.kill();
    const {version} = (await client.get('count')).kvs[0] ?? {version: 0};
    await cluster.sleep('1s');
    assert.equal((await client.get('count')).kvs[0]?.version, version);
    program.restart();
    await cluster.eventually(async () => ((await client.get('count')).kvs[0]?.version ?? 0) > version);
  });
  expect([verdict, failure, log]).toEqual(['ok', undefined, ['started', 'started']]);
});

const WAITS: readonly (readonly [string, (cluster: Cluster) => Promise<unknown>])[] = [
  ['cluster', (cluster) => cluster.sleep('5s')],
  ['timer', () => new Promise((done) => setTimeout(done, 5_000))],
  ['member', (cluster) => cluster.member('m1').restart()],
  ['other client', (cluster) => cluster.client().put('a', '1')],
];
test.each(WAITS)('a killed program does nothing more, whatever it waits for: %s', async (_, wait) => {
  const log: string[] = [];
  const {verdict, failure} = await runCase({members: 1}, async ({cluster}) => {
    const program = cluster.program('controller', async () => {
      log.push('waits');
      await wait(cluster);
      log.push('continues');
    });
    program.kill();
    await cluster.sleep('20s');
    program.restart();
    program.pause();
    await cluster.sleep('20s');
    log.push('resumed');
    program.resume();
    await cluster.sleep('20s');
  });
  expect([verdict, failure, log]).toEqual(['ok', undefined, ['waits', 'waits', 'resumed', 'continues']]);
});

test.each(['kill', 'pause'] as const)('%s: the leases of a program expire, and another one leads', async (signal) => {
  const leaders: string[] = [];
  const {verdict, failure} = await runCase({members: 1}, async ({cluster}) => {
    const candidate = (name: string) =>
      cluster.program(name, async ({client}) => {
        await client.election('scheduler', {ttl: 5}).campaign(name);
        leaders.push(name);
      });
    const first = candidate('first');
    await cluster.eventually(() => leaders.length === 1);
    candidate('second');
    await cluster.sleep('20s');
    assert.deepEqual(leaders, ['first']);
    first[signal]();
    await cluster.eventually(() => leaders.length === 2, {within: '10s'});
  });
  expect([verdict, failure, leaders]).toEqual(['ok', undefined, ['first', 'second']]);
});

test('a program that fails, fails the case by its name', async () => {
  const {failure} = await runCase({members: 1}, async ({cluster}) => {
    cluster.program('broken', async () => {
      throw new Error('no configuration');
    });
    await cluster.sleep('1s');
  });
  expect(String(failure)).toContain('program broken: Error: no configuration');
});
