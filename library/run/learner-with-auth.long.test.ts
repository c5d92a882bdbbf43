// Since 3.6, only root gets the status of a member, and a learner takes no login.
import {expect, test} from 'vitest';
import {findCurrentBinaries} from '../../base/testing/outside.ts';
import {runCase} from './simulate.ts';

const binary = findCurrentBinaries().get('3.7.5');

test.runIf(binary)('a learner is seen to catch up although authentication is enabled', async () => {
  const run = await runCase({binary, members: 1}, async ({cluster, client}) => {
    await cluster.addMember('m2', {learner: true});
    await client.userAdd({name: 'root', password: 'pw'});
    await client.userGrantRole({user: 'root', role: 'root'});
    await client.authEnable();
    await cluster.sleep('1s');
  });
  expect([run.verdict, run.failure]).toEqual(['ok', undefined]);
});
