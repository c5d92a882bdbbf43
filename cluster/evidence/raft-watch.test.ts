// Entries that a member applies again after a restart are compared only if its store was not ahead of them.
import {expect, test} from 'vitest';
import {runCase} from '../../library/run/simulate.ts';

test('a newer release that exits at once leaves the store of 3.4 ahead of its index', async () => {
  const {findings} = await runCase({members: 3, release: '3.4.45'}, async ({cluster, client}) => {
    const [m1] = cluster.members;
    await client.put('a', '1');
    for (const ttl of [60, 70, 80]) await client.leaseGrant({ttl});
    await cluster.sleep('1s');
    await m1?.stop();
    await m1?.start({release: '3.7.1', wait: false});
    expect(await m1?.exited()).toContain('unmarshal should never fail');
    await m1?.start({release: '3.4.45'});
    await cluster.healthy();
  });
  expect(findings).toEqual([]);
});
