// cluster.healthy(): what it demands, and what a case may have without being unhealthy.
import {expect, test} from 'vitest';
import {runCase} from './simulate.ts';

test('members without a quorum are not healthy, also where they list each other without one', async () => {
  await runCase({members: 3, release: '3.4.45'}, async ({cluster}) => {
    await cluster.healthy();
    for (const on of cluster.members) await cluster.fault({kind: 'partition', on});
    await cluster.healthy({within: '3s'});
  }).then(({failure}) => expect(failure.failure).toMatchObject({kind: 'late', cause: {member: 'm1'}}));
});

test.each([
  ['3.3.27', 'nospace'],
  ['3.5.33', 'nospace'],
  ['3.6.14', 'corrupt'],
])('etcd %s is healthy for a case that has raised the alarm %s and has users', async (release, alarm) => {
  const {failure} = await runCase({members: 1, release}, async ({cluster, client}) => {
    await client.userAdd({name: 'root', password: 'pw'});
    await client.roleAdd({name: 'root'});
    await client.userGrantRole({user: 'root', role: 'root'});
    const memberId = await cluster.members[0].id();
    await client.authEnable();
    await cluster.healthy({within: '5s'});
    await cluster.client({name: 'root', password: 'pw'}).alarm({action: 'activate', alarm, memberId});
    await cluster.healthy({within: '5s'});
  });
  expect(failure).toBeUndefined();
});

test.each([
  ['3.4.23', {}],
  ['3.4.45', {'3.4:enable-v2': true, '3.5:enable-v2': true}],
])('the check leaves nothing in the log of %s %j on which 3.6 does not start', async (release, flags) => {
  const {failure} = await runCase({members: 1, release, flags}, async ({cluster}) => {
    for (const next of ['3.5.33', '3.6.14']) {
      await cluster.healthy();
      await cluster.members[0].restart({release: next});
    }
  });
  expect(failure).toBeUndefined();
});
