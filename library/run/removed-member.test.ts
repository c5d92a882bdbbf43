import {expect, test} from 'vitest';
import {runCase} from './simulate.ts';

test('a member that removes itself sometimes answers "server stopped", and is removed all the same', async () => {
  const answers = new Set();
  for (let seed = 1; seed <= 30 && answers.size < 2; seed++) {
    const run = await runCase({members: 3, release: '3.5.16', seed}, async ({cluster}) => {
      await cluster.sleep('6s');
      const [leaving, staying] = await cluster.followers();
      const call = leaving.client.memberRemove({id: await leaving.id()});
      answers.add(
        await call.then(
          () => 'ok',
          (error) => error.message,
        ),
      );
      expect(await leaving.exited('permanently removed')).toContain('the member has been');
      expect((await staying.client.memberList()).members).toHaveLength(2);
    });
    expect([run.verdict, run.failure]).toEqual(['ok', undefined]);
  }
  expect([...answers].sort()).toEqual(['etcdserver: server stopped', 'ok']);
});

test('a member that was stopped has not exited on its own', async () => {
  const run = await runCase({members: 3}, async ({cluster}) => {
    const [member] = cluster.members;
    await member.stop();
    await expect(member.exited(undefined, {within: '2s'})).rejects.toThrow('did not exit');
  });
  expect([run.verdict, run.failure]).toEqual(['ok', undefined]);
});
