// `recover` with a real etcd: it tries the recoveries on the virtual clock, and executes one in a rehearsal.
import {expect, test} from 'vitest';
import {findCurrentBinaries} from '../../base/testing/outside.ts';
import {filesOf, happen, save, without} from '../../commands/recover/testing/outages.ts';
import {startEtcdsim} from '../testing/campaigns.ts';

const etcd = findCurrentBinaries().get('3.6.18');

test.runIf(etcd !== undefined)('a binary decides, also with users whose passwords are not known', async () => {
  const saved = {};
  await happen({members: 1, release: '3.6.18', flags: {'snapshot-count': '5'}}, async ({cluster, client}) => {
    const [m1] = cluster.members;
    for (let i = 0; i < 8; i++) await client.put(`k${i}`, 'value');
    await client.userAdd({name: 'root', password: 'unknown'});
    await client.roleAdd({name: 'root'});
    await client.userGrantRole({user: 'root', role: 'root'});
    await client.authEnable();
    await m1.stop();
    saved.m1 = without(filesOf(m1), '/db');
  });
  const words = ['recover', 'm1', '--binary', etcd, '--rehearse', '--recovery', 'force-m1', '--json'];
  const {code, stdout} = await startEtcdsim(words, save(saved)).end();
  expect([code, JSON.parse(stdout)]).toMatchObject([
    0,
    {
      engine: 'binary',
      inputs: [{start: {exit: expect.stringContaining('snapshot')}}],
      recoveries: [
        {name: 'replay', result: 'works', revision: 9},
        {name: 'force-m1', result: 'works', revision: 9},
      ],
      rehearsal: {works: true},
    },
  ]);
});
