// The history has the requests as the members read them that responded.
import {expect, test} from 'vitest';
import {runCase} from '../../library/run/simulate.ts';

test('in a cluster of 3.0 and 3.1, only the members of 3.1 limit a read by revisions', async () => {
  const {findings} = await runCase({members: 3, release: '3.0.17'}, async ({cluster}) => {
    const [m1, m2] = cluster.members;
    await m2?.restart({release: '3.1.20'});
    const bounds = {maxCreateRevision: 1};
    await m1?.client.put('a', '1');
    expect((await m1?.client.get('a', bounds))?.kvs).toHaveLength(1);
    expect((await m2?.client.get('a', bounds))?.kvs).toEqual([]);
  });
  expect(findings).toEqual([]);
});
