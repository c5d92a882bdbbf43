// Whatever a case calls is judged, and a correct etcd causes no finding: every option of the KV service, leases, locks and elections.
import {describe, expect, test} from 'vitest';
import type {LeaseId} from '../../base/ids.ts';
import type {Random} from '../../base/random.ts';
import type {Client} from '../api/client.ts';
import type {TxnCompare, TxnOp} from '../api/kv.ts';
import type {Context} from './simulate.ts';
import {runCase} from './simulate.ts';

const KEYS = ['a', 'b', 'c', 'd'];
const ORDERS = ['none', 'ascend', 'descend'] as const;
const TARGETS = ['key', 'version', 'create', 'mod', 'value'] as const;
const RELATIONS = ['equal', 'not-equal', 'greater', 'less'] as const;

const perhaps = <T extends object>(random: Random, options: T): T | object => (random.below(3) === 0 ? options : {});

function drawGet(random: Random, revision: number) {
  const bound = () => random.below(revision + 2);
  return {
    key: random.pick(KEYS),
    ...random.pick([{}, {prefix: true}, {rangeEnd: 'z'}, {fromKey: true}]),
    ...perhaps(random, {sortTarget: random.pick(TARGETS)}),
    ...perhaps(random, {sortOrder: random.pick(ORDERS)}),
    ...perhaps(random, {limit: random.below(3)}),
    ...perhaps(random, {keysOnly: true}),
    ...perhaps(random, {countOnly: random.below(2) === 0}),
    ...perhaps(random, {minModRevision: bound(), maxCreateRevision: bound()}),
    ...perhaps(random, {maxModRevision: bound(), minCreateRevision: bound()}),
    ...perhaps(random, {revision: Math.max(0, revision - random.below(3))}),
  };
}

const drawPut = (random: Random, leases: readonly string[]) => ({
  key: random.pick(KEYS),
  ...(random.below(5) === 0 ? {value: '', ignoreValue: true} : {value: `${random.below(4)}`}),
  ...(random.below(5) === 0 ? {ignoreLease: true} : perhaps(random, {lease: random.pick(leases)})),
  ...perhaps(random, {prevKv: true}),
});

function drawCompare(random: Random, revision: number, leases: readonly string[]): TxnCompare {
  const key = random.pick(KEYS);
  const is = random.pick(RELATIONS);
  const number = random.below(revision + 1);
  const operands = [
    {value: `${random.below(4)}`},
    {version: random.below(4)},
    {create: number},
    {mod: number},
  ] as const;
  return {key, is, ...random.pick([...operands, {lease: random.pick(leases)}])};
}

function drawOps(random: Random, revision: number, leases: readonly string[], depth = 0): TxnOp[] {
  return Array.from({length: random.below(3)}, (): TxnOp => {
    const dice = random.below(depth === 0 ? 8 : 7);
    if (dice < 3) return {put: drawPut(random, leases)};
    if (dice < 5) return {get: drawGet(random, revision)};
    if (dice < 7) return {delete: {key: random.pick(KEYS), ...perhaps(random, {prevKv: true})}};
    return {txn: drawTxn(random, revision, leases, 1)};
  });
}

const drawTxn = (random: Random, revision: number, leases: readonly string[], depth = 0) => ({
  if: Array.from({length: random.below(3)}, () => drawCompare(random, revision, leases)),
  then: drawOps(random, revision, leases, depth),
  else: drawOps(random, revision, leases, depth),
});

/** Sends random requests one after the other; etcd may reject any of them. */
async function callAtRandom(client: Client, random: Random, count: number, isNested: boolean): Promise<void> {
  let revision = 1;
  let leases = [(await client.lease(5)).id, (await client.lease(60)).id];
  for (let i = 0; i < count; i++) {
    const dice = random.below(10);
    try {
      if (dice < 4) {
        const {key, value, ...options} = drawPut(random, leases);
        revision = (await client.put(key, value, options)).header.revision;
      } else if (dice < 6) {
        const {key, ...options} = drawGet(random, revision);
        await client.get(key, options);
      } else if (dice < 9) await client.txn(drawTxn(random, revision, leases, isNested ? 0 : 1));
      else if (random.below(3) === 0) {
        await client.leaseRevoke({id: leases[0] as LeaseId});
        leases = [leases[1] ?? '', (await client.lease(5)).id];
      } else await client.delete(random.pick(KEYS), {prevKv: random.below(2) === 0});
    } catch (error) {
      if ((error as Error).name !== 'EtcdError') throw error;
    }
  }
}

describe('random requests with all options', () => {
  test.each(['3.1.20', '3.2.32', '3.3.25', '3.4.23', '3.5.16', '3.6.14'])('%s', async (release) => {
    const run = await runCase({release, seed: 3}, async ({cluster, client, random}) => {
      client.watch('a', {rangeEnd: 'z', prevKv: true});
      const clients = [client, cluster.client(), cluster.client()];
      // Before 3.2.1 a nested transaction ends the server.
      const isNested = release !== '3.1.20';
      await Promise.all(clients.map((one, i) => callAtRandom(one, random.stream(`client ${i}`), 60, isNested)));
      await cluster.sleep('15s');
    });
    expect([run.failure, run.findings]).toEqual([undefined, []]);
    expect(run.evidence.operations.length).toBeGreaterThan(150);
  });
});

test('locks and elections are the calls that their clients made, and their keys are those of leases', async () => {
  const use = async ({cluster, client}: Context): Promise<void> => {
    const lock = await client.lock('lock', {ttl: 5});
    const waiting = cluster.client().lock('lock', {ttl: 5});
    const old = await cluster.leader();
    await old.kill();
    await cluster.leader({not: old});
    await lock.unlock();
    await (await waiting).unlock();
    const election = client.election('election', {ttl: 5});
    await election.campaign('one');
    await election.proclaim('two');
    await cluster.sleep('8s');
  };
  const run = await runCase({release: '3.5.16'}, use);
  expect([run.failure, run.findings]).toEqual([undefined, []]);
  const kinds = run.evidence.operations.map(({request}) => request.kind);
  expect(kinds).toContain('txn');
  expect(kinds).toContain('lease-revoke');
  expect(run.evidence.leases?.some(({renewals}) => renewals.length > 2)).toBe(true);
});

test('a watch without events finds out that its member lost power and runs again', async () => {
  const run = await runCase({release: '3.5.16'}, async ({cluster, client}) => {
    const [, m2] = cluster.members;
    const watch = m2?.client.watch('a');
    await client.get('a');
    await cluster.sleep('1s');
    await m2?.powerOff();
    await m2?.start();
    await cluster.eventually(() => client.put('a', '1'));
    expect((await watch?.next())?.value?.kv.value).toBe('1');
  });
  expect([run.failure, run.findings]).toEqual([undefined, []]);
  expect(run.virtualUs).toBeLessThan(60_000_000);
});

test('a watch of a member without power for a minute is complete at the end', async () => {
  const run = await runCase({release: '3.5.16'}, async ({cluster, client}) => {
    const [, m2] = cluster.members;
    m2?.client.watch('a');
    await client.get('a');
    await cluster.sleep('1s');
    await m2?.powerOff();
    await cluster.sleep('60s');
    await client.put('a', '1');
    await m2?.start();
  });
  expect([run.failure, run.findings]).toEqual([undefined, []]);
});

describe('another cluster begins with the data', () => {
  const restore = async ({cluster, client}: Context, bumpRevision: number): Promise<void> => {
    await client.put('kept', '1');
    const lease = await client.lease(5);
    await client.put('leased', '1', {lease: lease.id});
    const snapshot = await cluster.leader().then((leader) => leader.snapshot());
    await client.put('lost', '1');
    const members = ['m4', 'm5', 'm6'];
    const restored = await cluster.restore(snapshot, {members, bumpRevision, markCompacted: bumpRevision > 0});
    await restored.put('new', '1');
    expect((await restored.get('a', {rangeEnd: 'z', keysOnly: true})).count).toBeGreaterThan(1);
    await cluster.sleep('15s');
    expect((await restored.get('a', {rangeEnd: 'z', keysOnly: true})).kvs.map(({key}) => key)).toEqual(['kept', 'new']);
  };

  test('restored from a snapshot, above all revisions that clients have seen', async () => {
    const run = await runCase({release: '3.6.14'}, (context) => restore(context, 1_000_000_000));
    expect([run.failure, run.findings]).toEqual([undefined, []]);
    expect(run.evidence.earlier?.length).toBe(1);
  });

  test('without --bump-revision a revision has two meanings, and nothing else is wrong', async () => {
    const run = await runCase({release: '3.6.14'}, (context) => restore(context, 0));
    expect([run.failure, run.findings.map(({check}) => check)]).toEqual([undefined, ['revision-reuse']]);
  });

  test('a member with files of the old cluster follows the rules of the old raft log', async () => {
    const run = await runCase({release: '3.5.16', members: 2}, async ({cluster, client}) => {
      const [m1, m2] = cluster.members;
      await client.put('a', '1');
      const restored = await cluster.restore(await m1.snapshot(), {
        members: ['m3'],
        bumpRevision: 1000,
        markCompacted: true,
      });
      await restored.put('a', '2');
      await Promise.all([m1.start(), m2?.start()]);
      await cluster.sleep('1s');
      await restored.put('a', '3');
    });
    expect([run.failure, run.findings]).toEqual([undefined, []]);
  });

  test('--force-new-cluster', async () => {
    const run = await runCase({release: '3.5.16'}, async ({cluster, client}) => {
      const [m1] = cluster.members;
      await Promise.all(['a', 'b', 'c'].map((key) => client.put(key, '1')));
      await cluster.sleep('1s');
      for (const member of cluster.members) await member.kill();
      await m1.start({forceNewCluster: true});
      await m1.client.put('a', '2');
      expect((await m1.client.get('a', {rangeEnd: 'z'})).count).toBe(3);
    });
    expect([run.failure, run.findings]).toEqual([undefined, []]);
  });
});

test.each([1, 2, 3])('keys that members write for the Lock and Election services, seed %i', async (seed) => {
  const {failure, findings} = await runCase({members: 3, seed}, async ({cluster, client}) => {
    const counts = async () => [
      (await client.get('e/', {prefix: true})).count,
      (await client.get('job/', {prefix: true})).count,
    ];
    const [a, b] = [await client.leaseGrant({ttl: 60}), await client.leaseGrant({ttl: 60})];
    const {leader} = await client.campaign({name: 'e', lease: a.id, value: 'one'});
    const next = client.campaign({name: 'e', lease: b.id, value: 'two'});
    const free = await client.lockAcquire({name: 'job'});
    await cluster.sleep('1s');
    expect(await counts()).toEqual([2, 1]);
    await client.proclaim({leader, value: 'uno'});
    expect((await client.electionLeader({name: 'e'})).kv.value).toBe('uno');
    await client.resign({leader});
    await next;
    await client.campaign({name: 'e', lease: b.id, value: 'three'});
    expect((await client.electionLeader({name: 'e'})).kv.value).toBe('three');
    await client.unlock({key: free.key});
    await client.lockAcquire({name: 'job'});
    expect(await counts()).toEqual([1, 1]);
    // Every session ends with its lease.
    await cluster.sleep('90s');
    expect(await counts()).toEqual([0, 0]);
  });
  expect([failure, findings]).toEqual([undefined, []]);
});

test('a campaign that its caller gives up: the member deletes its key', async () => {
  const {failure, findings} = await runCase({members: 1}, async ({cluster, client}) => {
    const [a, b] = [await client.lease(60), await client.lease(60)];
    await client.campaign({name: 'e', lease: a.id, value: 'one'});
    const values = async () => (await client.get('e/', {prefix: true})).kvs.map(({value}) => value);
    const impatient = cluster.client({timeout: '2s'});
    const first = impatient.campaign({name: 'e', lease: b.id, value: 'two'}).catch(String);
    await cluster.sleep('1s');
    // The candidate returns with another value, which the member writes at once.
    const second = impatient.campaign({name: 'e', lease: b.id, value: 'three'}).catch(String);
    await cluster.sleep('500ms');
    expect((await values()).sort()).toEqual(['one', 'three']);
    expect(await first).toContain('deadline exceeded');
    expect(await second).toContain('deadline exceeded');
    await cluster.sleep('1s');
    expect(await values()).toEqual(['one']);
  });
  expect([failure, findings]).toEqual([undefined, []]);
});
