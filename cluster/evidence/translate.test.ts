// The history says what a comparison means, also if its relation or target is a number that etcd does not know.
import {expect, test} from 'vitest';
import {served} from '../../library/testing/through-gate.ts';

test('no check blames a member for its answer to such a comparison', async () => {
  const answers = new Map<string, boolean>();
  const {findings} = await served({seed: 1, members: 1}, async (clients) => {
    const line = clients.connect('m1');
    await line.call('KV/Put', {key: 'present', value: '1'});
    for (const key of ['present', 'absent'])
      for (const target of ['value', 'version', 9])
        for (const result of ['equal', 'less', 9]) {
          const {succeeded} = await line.call('KV/Txn', {compare: [{key, rangeEnd: '', target, result}]});
          answers.set(`${key} ${target} ${result}`, succeeded);
        }
  });
  expect(['present value 9', 'absent value 9', 'absent version 9'].map((one) => answers.get(one))).toEqual([
    true,
    false,
    true,
  ]);
  expect(findings).toEqual([]);
});
