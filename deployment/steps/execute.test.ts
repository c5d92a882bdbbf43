// The order in which the members take their turns.
import {expect, test} from 'vitest';
import {runCase} from '../../library/run/simulate.ts';
import {Clients} from './clients.ts';
import {Executor} from './execute.ts';

test('a fixed order begins with the given member, and the last one of a round is the first of the next', async () => {
  const names = [];
  await runCase({members: 3}, async ({cluster}) => {
    const executor = new Executor(cluster, new Clients(cluster, 'plain'), {});
    executor.firstMember = 2;
    const round = {kind: 'each-member', order: 'leader-last', steps: []};
    await executor.execute([round, round], {isLeaderFirst: false, afterMember: async ({name}) => names.push(name)});
  });
  expect(names).toEqual(['m3', 'm1', 'm2', 'm2', 'm1', 'm3']);
});
