// Faults that a case causes: they hit whom they name, end when they should, and a replay repeats them.

import assert from 'node:assert/strict';
import {expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {isFullSweep, sampled} from '../../base/testing/sample.ts';
import type {CaseBody, ClusterOptions} from '../api/case.ts';
import {replayInputs} from '../journal/replay.ts';
import {FAULT_KINDS, faultOf} from './faults.ts';
import {outcomeOf} from './outcome.ts';
import {runCase} from './simulate.ts';

const binaries = [...findRealBinaries()];
const worlds: readonly (readonly [string, ClusterOptions])[] = [
  ['simulated', {members: 3}],
  ...binaries.map(([release, path]) => [`real ${release}`, {members: 3, etcd: {[release]: path}}] as const),
];

test.each(sampled(worlds, 2))(
  '%s: a partitioned leader is replaced, and follows when the partition ends',
  async (_, options) => {
    const {verdict, failure, evidence} = await runCase(options, async ({cluster, client}) => {
      await client.put('a', '1');
      const old = await cluster.leader();
      const partition = await cluster.fault({kind: 'partition', on: old});
      const next = await cluster.leader({not: old});
      await next.client.put('a', '2');
      await assert.rejects(cluster.client({members: [old], timeout: '2s'}).get('a'), {name: 'EtcdError'});
      partition.stop();
      assert.equal((await old.client.get('a')).kvs[0]?.value, '2');
    });
    expect([verdict, failure]).toEqual(['ok', undefined]);
    const answered = evidence.operations.flatMap(({outcome}) => (outcome.kind === 'ok' ? outcome.response.member : []));
    expect(answered.length).toBeGreaterThan(2);
    for (const member of answered) expect(member).toMatch(/^m[123]$/);
  },
);

const newest = worlds.filter((_, index) => index === 0 || index === worlds.length - 1);

test.each(newest)(
  '%s: slow links delay writes, and writes pass after a reset and after congestion',
  async (_, options) => {
    const {verdict, failure} = await runCase(options, async ({cluster}) => {
      const {client} = await cluster.leader();
      const putMs = async (fromMs = Date.now()): Promise<number> => {
        await client.put('a', '1');
        return Date.now() - fromMs;
      };
      await putMs();
      const slow = await cluster.fault({kind: 'bad-link', latency: '150ms'});
      assert.ok((await putMs()) >= 300, 'an entry and its acknowledgement cross the slow links');
      slow.stop();
      const narrow = await cluster.fault({kind: 'bad-link', latency: 0, bandwidth: '100kB/s'});
      const narrowMs = Date.now();
      await client.put('large', 'x'.repeat(30_000));
      assert.ok(Date.now() - narrowMs >= 290, 'the entry crosses the narrow links');
      narrow.stop();
      await cluster.fault({kind: 'reset-connections'});
      await putMs();
      const clogMs = Date.now();
      await cluster.fault({kind: 'clog', for: '400ms'});
      assert.ok((await putMs(clogMs)) >= 350, 'the leader gets no acknowledgement during the congestion');
    });
    expect([verdict, failure]).toEqual(['ok', undefined]);
  },
);

test.runIf(isFullSweep).each(newest)(
  '%s: a partition hits members that joined later or started again',
  async (_, options) => {
    const {verdict, failure} = await runCase(options, async ({cluster}) => {
      const late = await cluster.addMember('m4');
      await cluster.members[0].restart();
      for (const member of [late, cluster.members[0]]) {
        const partition = await cluster.fault({kind: 'partition', on: member});
        const others = cluster.client({members: cluster.members.filter((one) => one !== member)});
        await cluster.eventually(() => others.put('a', member.name));
        await assert.rejects(cluster.client({members: [member], timeout: '1s'}).get('a'), {name: 'EtcdError'});
        partition.stop();
        assert.equal((await member.client.get('a')).kvs[0]?.value, member.name);
      }
    });
    expect([verdict, failure]).toEqual(['ok', undefined]);
  },
);

test.each(binaries.slice(-1))(
  'real %s: what only the simulation can do ends the run without a result',
  async (release, path) => {
    const steps: Readonly<Record<string, CaseBody>> = {
      'fault disk-full needs the simulation': async ({cluster}) => void (await cluster.fault({kind: 'disk-full'})),
      'fault clock needs the simulation': async ({cluster}) => void cluster.chaos({kinds: ['kill', 'clock']}),
      'powerOff needs the simulation': ({cluster}) => cluster.members[0].powerOff(),
    };
    for (const [reason, step] of Object.entries(steps)) {
      const run = await runCase({members: 1, etcd: {[release]: path}}, step);
      expect(outcomeOf(run, {})).toMatchObject({verdict: 'unknown', reason});
    }
  },
);

test('a member with a full disk exits, and starts again when the fault ends', async () => {
  const {verdict, failure} = await runCase({members: 3}, async ({cluster}) => {
    cluster.traffic({rate: 300});
    const leader = await cluster.leader();
    await cluster.fault({kind: 'disk-full', on: leader, for: '5s'});
    await cluster.eventually(() => !leader.isServing, {within: '3s'});
    await cluster.eventually(() => leader.isServing, {within: '10s'});
  });
  expect([verdict, failure]).toEqual(['ok', undefined]);
});

test('a fault of links may concern one pair of members only', async () => {
  const {verdict, failure} = await runCase({members: 3}, async ({cluster}) => {
    const leader = await cluster.leader();
    const [near = leader, far = leader] = await cluster.followers();
    await cluster.fault({kind: 'partition', on: leader, from: far});
    await leader.client.put('a', '1');
    const read = async (member: typeof leader) =>
      (await cluster.client({members: [member], timeout: '500ms'}).get('a', {serializable: true})).count;
    await cluster.sleep('100ms');
    assert.deepEqual([await read(near), await read(far)], [1, 0]);
    await assert.rejects(
      cluster.fault({kind: 'kill', on: leader, from: far}),
      /'from' is for partition, bad-link, clog/,
    );
  });
  expect([verdict, failure]).toEqual(['ok', undefined]);
});

test('random faults next to random clients are journalled: the inputs alone give the same run', async () => {
  const run = await runCase({members: 3, seed: 4}, async ({cluster}) => {
    cluster.traffic();
    cluster.chaos({every: '500ms'});
    await cluster.sleep('8s');
  });
  expect([run.verdict, run.failure]).toEqual(['ok', undefined]);
  expect(run.journal.filter(({input}) => input.do === 'begin-fault').length).toBeGreaterThan(5);
  expect(replayInputs({seed: 4}, run.journal, run.eventCount).sim.digest()).toBe(run.digest);
});

test('every kind has defaults, except for the name of a failpoint', () => {
  const kinds = Object.keys(FAULT_KINDS) as (keyof typeof FAULT_KINDS)[];
  for (const kind of kinds) expect(faultOf({kind, name: 'walBeforeSync'} as never).kind).toBe(kind);
  expect(() => faultOf({kind: 'bad-link', latency: 'long'})).toThrow('is not a duration');
});
