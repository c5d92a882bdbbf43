// The examination after an upgrade asks only for what a sound cluster can do.
import {expect, test} from 'vitest';
import {runCase} from '../../library/run/simulate.ts';
import {Clients} from './clients.ts';
import {Executor} from './execute.ts';
import {Trial} from './trial.ts';

test('a new member joins only after the leader has ended the downgrade job', async () => {
  // A slower check stands for a leader that has last checked while another member was restarting.
  const flags = {'experimental-downgrade-check-time': '8s'};
  const {failure} = await runCase({members: 3, release: '3.6.14', flags, seed: 1}, async ({cluster}) => {
    const clients = new Clients(cluster, 'plain');
    const executor = new Executor(cluster, clients, {});
    await executor.execute([
      {kind: 'downgrade', action: 'enable', target: '3.5'},
      {kind: 'check-storage-version', target: '3.5'},
      {kind: 'wait', seconds: 5},
    ]);
    for (const member of cluster.members) await member.restart({release: '3.5.33'});
    await new Trial(executor, clients, {writes: 'few'}, true).examine();
  });
  expect(failure).toBeUndefined();
});
