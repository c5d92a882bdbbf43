// The answer of `recover --json` that 0.7.0 printed for real members whose data differs. Programs of users read its
// fields, so today's answer for such an outage must have them all.
import {expect, test} from 'vitest';
import {etcdsim, jsonIn, unpackStored} from '../../cli/testing/stored.ts';
import {filesOf, happen, save} from '../../commands/recover/testing/outages.ts';
import {missingEntries} from './list.ts';
import {fieldsOf} from './outputs.ts';

const listOf = (document) => new Map([['recover', fieldsOf(document, '$', '')]]);

test('recover prints each field of the answer of 0.7.0, with its type', async () => {
  let files = {};
  await happen({release: '3.5.16'}, async ({cluster, client}) => {
    const [m1, , m3] = cluster.members;
    await client.put('b', 'same');
    await cluster.sleep('1s');
    const ofMajority = await m1.snapshot();
    await client.put('b', 'of the minority');
    await client.put('f', 'of the minority');
    await cluster.sleep('1s');
    await cluster.restore({m1: ofMajority, m2: ofMajority, m3: await m3.snapshot()}, {members: ['m1', 'm2', 'm3']});
    await cluster.eventually(() => m1.client.put('later', 'of all'));
    // Such a condition holds only on the member of its client, so each side has a write that the other lacks.
    for (const {name, client: own} of [m1, m3]) {
      const {revision: mod} = (await own.put(name, 'first')).header;
      await own.txn({if: [{key: name, mod}], then: [{put: {key: name, value: 'second'}}]});
    }
    await cluster.sleep('1s');
    files = Object.fromEntries(cluster.members.map((member) => [member.name, filesOf(member)]));
  });
  const {stdout} = await etcdsim('recover', save(files), '--release', '3.5.16', '--json');
  const stored = jsonIn(unpackStored()('0.7.0/recover.json'));
  expect(missingEntries(listOf(stored), listOf(JSON.parse(stdout)))).toEqual([]);
});
