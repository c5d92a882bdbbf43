// Data shows only its minor, so the patch that stands for it is not what the cluster runs.
import {join} from 'node:path';
import {expect, test} from 'vitest';
import {filesOf, happen, type Saved, save} from '../../commands/recover/testing/outages.ts';
import {DEFAULT_RELEASES} from '../../deployment/files/import-data.ts';
import {questionOf} from './upgrade-question.ts';

test('a cluster is not up to date because its target is the assumed patch', async () => {
  const saved: Saved = {};
  await happen({release: '3.5.9', members: 1}, async ({cluster, client}) => {
    await client.put('a', '1');
    await cluster.sleep('1s');
    await cluster.members[0].stop();
    saved.m1 = filesOf(cluster.members[0]);
  });
  const to = DEFAULT_RELEASES['3.5'];
  const given = {by: 'in-place', dataDir: join(save(saved), 'm1'), to};
  await expect(questionOf(given, [])).rejects.toThrow(/only that the cluster runs etcd 3\.5; add --from/);
  expect((await questionOf({...given, from: to}, [])).isUpToDate).toBe(true);
});
