// cluster.always() and cluster.sometimes() are checked next to the steps of a case.
import {expect, test} from 'vitest';
import {runCase} from './simulate.ts';

/** The key `a` exists for one second. Returns why the case has failed. */
async function failureOf(state) {
  const {failure} = await runCase({members: 1}, async ({cluster, client}) => {
    state(cluster, async () => (await client.get('a')).kvs.length > 0);
    await client.put('a', '1');
    await cluster.sleep('1s');
    await client.delete('a');
    await cluster.sleep('1s');
  });
  return failure?.message;
}

test('always fails for a state that has passed before the end of the case', async () => {
  expect(await failureOf((cluster, exists) => cluster.always('no a', async () => !(await exists())))).toMatch(
    /^not always true: no a \(at /,
  );
  expect(await failureOf((cluster) => cluster.always('nothing', () => true))).toBeUndefined();
});

test('sometimes needs one moment', async () => {
  expect(await failureOf((cluster, exists) => cluster.sometimes('a', exists))).toBeUndefined();
  expect(await failureOf((cluster) => cluster.sometimes('b', () => false))).toBe('never true: b');
});

test('a condition without a function is a mistake of the case', async () => {
  await expect(failureOf((cluster) => cluster.always('a', true))).rejects.toThrow('takes a title and a function');
});
