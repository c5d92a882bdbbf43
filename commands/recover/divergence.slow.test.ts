// The three rules for members whose data differs, and the keys that are saved.
import {beforeAll, describe, expect, test} from 'vitest';
import {answerLines} from '../../reports/recover/text.ts';
import {droppedLines} from './dropped-values.ts';
import {answerFor, filesOf, happen, outageIn, save} from './testing/outages.ts';

/** m3 has higher revisions. `early`: only clients of m1 have written since. `late`: those of m3 too. */
const had = {};
beforeAll(() =>
  happen({release: '3.6.18'}, async ({cluster, client}) => {
    const [m1, , m3] = cluster.members;
    const keep = async () => {
      await cluster.sleep('1s');
      return Object.fromEntries(cluster.members.map((member) => [member.name, filesOf(member)]));
    };
    await client.put('a', 'same');
    await cluster.sleep('1s');
    const old = await m1.snapshot();
    for (let count = 0; count < 20; count++) await client.put('a', 'same');
    await cluster.restore({m1: old, m2: old, m3: await m1.snapshot()}, {members: ['m1', 'm2', 'm3']});
    const change = async ({client: own}, key, value) => {
      const mod = (await cluster.eventually(() => own.put(key, 'first'))).header.revision;
      return own.txn({if: [{key, mod}], then: [value === undefined ? {delete: {key}} : {put: {key, value}}]});
    };
    await change(m1, 'deleted on m1');
    const {header} = await change(m1, 'updated on m1', 'secret of m1');
    await m1.client.compact({revision: header.revision, physical: true});
    had.early = await keep();
    await change(m3, 'deleted on m3');
    for (const number of [1, 2]) await change(m3, `updated on m3 ${number}`, 'secret of m3');
    had.late = await keep();
  }),
);

const countsOf = ({divergence}) =>
  divergence.sides.map((one) => [one.recovery, one.lostCount, one.takenBackCount, one.broughtBackCount]);

async function savedBy(saved, wanted) {
  const {outage} = await outageIn(save(saved), saved, {wanted});
  return [...droppedLines(outage)].map(JSON.parse).map(({key, fate, value}) => [atob(key), fate, value && atob(value)]);
}

test('deletions and overwrites are writes, and a higher revision with more keys proves nothing', async () => {
  const answer = await answerFor(had.early);
  expect([answer.verdict, answer.chosen, answer.divergence.rule]).toEqual(['loses-nothing', 'replace', 'every-write']);
  expect(countsOf(answer)).toEqual([
    ['keep-m1', 0, 0, 0],
    ['keep-m3', 0, 1, 1],
  ]);
  expect(answerLines(answer).join('\n')).toMatch(/^ {2}force-m3 +with the database of m[12]: /m);
});

test('the majority is kept, also if that drops more, and what it drops is saved', async () => {
  const answer = await answerFor(had.late);
  expect([answer.verdict, answer.chosen, answer.divergence.rule]).toEqual(['loses', 'replace', 'majority']);
  expect(countsOf(answer)).toEqual([
    ['keep-m1', 0, 2, 1],
    ['keep-m3', 0, 1, 1],
  ]);
  expect(JSON.stringify(answer)).not.toMatch(new RegExp(`secret|${btoa('secret')}`));
  expect(await savedBy(had.late)).toEqual([
    ['deleted on m3', 'brought-back', undefined],
    ['updated on m3 1', 'taken-back', 'secret of m3'],
    ['updated on m3 2', 'taken-back', 'secret of m3'],
  ]);
});

test('without a majority, there are no steps until a side is chosen', async () => {
  // A second copy of a member is no second vote.
  const given = {m1: had.late.m1, 'copy of m1': had.late.m1, m3: had.late.m3};
  const open = await answerFor(given);
  expect([open.chosen, open.overview, answerLines(open)[0]]).toEqual([undefined, [], 'CHOOSE A SIDE.']);
  expect(answerLines(open).join()).not.toMatch(/newest|not used/);
  await expect(answerFor(given, 'replace')).rejects.toThrow('use keep-m1 or keep-m3');
  const chosen = await answerFor(given, 'keep-m3');
  expect([chosen.verdict, chosen.inputs.map(({agrees}) => agrees)]).toEqual(['loses', [false, false, true]]);
  expect(await savedBy(given, 'keep-m3')).toEqual([
    ['deleted on m1', 'brought-back', undefined],
    ['updated on m1', 'taken-back', 'secret of m1'],
  ]);
});

describe('members that were restored by themselves', () => {
  const saved = {};
  beforeAll(() =>
    happen({release: '3.6.18'}, async ({cluster, client}) => {
      const [m1, m2, m3] = cluster.members;
      await client.put('k', 'v1');
      await cluster.sleep('1s');
      const backup = await m1.snapshot();
      for (const mod of [2, 3]) await client.txn({if: [{key: 'k', mod}], then: [{put: {key: 'k', value: `v${mod}`}}]});
      await client.compact({revision: 4, physical: true});
      await cluster.sleep('1s');
      saved.intoCluster = {m1: filesOf(m1), m2: filesOf(m2)};
      await m3.stop();
      await m3.wipe();
      const initialCluster = cluster.members.map(({name, peerUrl}) => ({name, peerUrl}));
      const spec = {release: '3.6.18', initialCluster, bumpRevision: 0, markCompacted: false, token: 'etcd-cluster'};
      await cluster.driver.perform({do: 'restore', member: 'm3', snapshot: backup.id, spec});
      saved.intoCluster.m3 = filesOf(m3);
      for (const member of [m1, m2]) {
        await cluster.restore(backup, {members: [member.name]});
        for (let count = 0; count < (member === m1 ? 2 : 1); count++)
          await cluster.eventually(() => member.client.put('k', member.name));
        await cluster.sleep('1s');
        saved[member.name] = filesOf(member);
      }
    }),
  );

  test('an old value of the backup is no loss, if the WAL of the cluster shows that it was replaced', async () => {
    const {outage} = await outageIn(save(saved.intoCluster), saved.intoCluster);
    expect([outage.decision.rule, outage.side.title, outage.foreign.length]).toEqual(['every-write', 'm1 and m2', 1]);
  });

  test('the members of the side that is dropped join, also one whose directory is not given', async () => {
    const given = {m1: saved.m1, m2: saved.intoCluster.m2};
    const {outage} = await outageIn(save(given), given, {wanted: 'keep-m1'});
    expect(outage.machines.map(({name}) => name)).toEqual(['m1', 'm2', 'm3']);
  });

  test('with their configurations, they are sides, and a value with a lower version is marked', async () => {
    const given = {m1: saved.m1, m2: saved.m2};
    for (const name of ['m1', 'm2'])
      given[`${name}.sh`] = `etcd --name ${name} --data-dir /data --initial-advertise-peer-urls http://${name}:2380\n`;
    const {outage} = await outageIn(save(given), given, {wanted: 'keep-m1'});
    expect([outage.stored.decision.rule, outage.machines.length]).toEqual(['open', 2]);
    expect([...droppedLines(outage)].map(JSON.parse)).toMatchObject([{value: btoa('m2'), mayBeOlder: true}]);
  });
});
