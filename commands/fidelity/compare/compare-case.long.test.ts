// The calls of a case are compared one by one: ids that servers choose may differ, all other fields must be equal.
import {describe, expect, test} from 'vitest';
import {findRealBinaries} from '../../../base/testing/outside.ts';
import type {Case, CaseBody} from '../../../library/api/case.ts';
import {defineCase} from '../../../library/run/define-case.ts';
import {runCase} from '../../../library/run/simulate.ts';
import {CallComparison, compareCase, isSameEnd} from './compare-case.ts';

/** The same code on two simulated clusters. */
async function compare(bodies: readonly [CaseBody, CaseBody], releases: readonly [string, string]) {
  const runs = [];
  for (const [index, body] of bodies.entries()) {
    const run = await runCase({members: 1, seed: index + 1, release: releases[index] ?? ''}, body);
    expect(run.failure).toBeUndefined();
    runs.push(run);
  }
  const [left, right] = runs as [(typeof runs)[0], (typeof runs)[0]];
  return new CallComparison(left, right).compare();
}

const everything: CaseBody = async ({cluster, client}) => {
  const lease = await client.lease(60);
  await client.put('a', '1', {lease: lease.id});
  await client.put('b', '1');
  await client.get('a', {fromKey: true});
  await client.leaseTimeToLive({id: lease.id, keys: true});
  await client.memberAdd({peerUrls: ['http://other:2380'], isLearner: true});
  await client.memberList();
  await cluster.members[0].client.status();
  await client.put('a', '2', {lease: '0000000000000099'}).catch(() => undefined);
};

test('two clusters with other ids and timing are equal', async () => {
  const found = await compare([everything, everything], ['3.5.16', '3.5.16']);
  expect(found).toEqual({exactCount: 9, toldCount: 0, differences: []});
});

describe('differences', () => {
  test('in a response', async () => {
    const body: CaseBody = async ({client}) => {
      await client.put('a', '1');
      await client.authStatus().catch(() => undefined);
    };
    const {differences} = await compare([body, body], ['3.5.16', '3.4.23']);
    expect(differences).toMatchObject([
      {number: 2, call: 'Auth/AuthStatus at m1 {}', field: 'ok', simulated: undefined},
    ]);
  });
  test('in what the case does next', async () => {
    const put =
      (key: string): CaseBody =>
      async ({client}) => {
        await client.put('first', '1');
        await client.put(key, '1');
      };
    const {differences} = await compare([put('a'), put('b')], ['3.5.16', '3.5.16']);
    expect(differences).toMatchObject([{number: 2, real: 'KV/Put at m1 {"key":"a","value":"1"}'}]);
  });
});

test('a request that is repeated while the case waits may take another number of tries', async () => {
  const waiting =
    (tries: number): CaseBody =>
    async ({client}) => {
      for (let i = 0; i < tries; i++) await client.get('a');
      await client.put('a', '1');
    };
  const {exactCount, differences} = await compare([waiting(2), waiting(5)], ['3.5.16', '3.5.16']);
  expect([exactCount, differences]).toEqual([2, []]);
});

test('of writes that race only the outcome is compared', async () => {
  const racing =
    (keys: readonly string[], key = 'a'): CaseBody =>
    async ({client}) => {
      await Promise.all(keys.map((one) => client.put(one, one).catch(() => undefined)));
      await client.get(key);
    };
  const found = await compare([racing(['a', 'b', 'c']), racing(['c', 'a', 'b'])], ['3.5.16', '3.5.16']);
  expect(found).toEqual({exactCount: 0, toldCount: 3, differences: []});
});

// One release is enough: `etcdsim compare` covers the others.
test.runIf(findRealBinaries().has('3.5.16'))('a case runs on a real etcd and in the simulation', async () => {
  const one: Case = defineCase('everything', {members: 1}, everything);
  const etcd = {'3.5.16': findRealBinaries().get('3.5.16') ?? ''};
  const {real, simulated, exactCount, differences} = await compareCase(one, etcd, {release: '3.5.16', seed: 1});
  expect([real.verdict, simulated.verdict, exactCount, differences]).toEqual(['ok', 'ok', 9, []]);
});

test.each([
  ['fails: m2 (0.4.9) exited: another text', true],
  ['fails: m1 (2.0.13) exited: bad flag', false],
  ['fails: 100: Key not found', false],
  ['passes', false],
])('a real member that does not start, and a simulation that %s: the same end is %s', (simulated, isSame) => {
  expect(isSameEnd('fails: m1 (0.4.9) exited: bad flag', simulated)).toBe(isSame);
});
