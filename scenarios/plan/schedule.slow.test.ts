// What is removed from a run does not change what came before it.
import {expect, test} from 'vitest';
import {runCase} from '../../library/run/simulate.ts';
import {planOf} from '../run-scenario.ts';
import {runPlan} from './run-plan.ts';

const endedBefore = (atUs: number, {operations}) => operations.filter(({returnUs}) => returnUs < atUs);

test.each([2, 4])('a later fault of seed %i changes nothing before it', (seed) => {
  const drawn = planOf('power-loss', {seed});
  const faults = drawn.faults.toSorted((a, b) => a.atUs - b.atUs).slice(0, 2);
  const {atUs} = faults.at(-1);
  const [whole, shorter] = [faults, faults.slice(0, -1)].map(
    (some) => runPlan({...drawn, faults: some}, {seed}).record,
  );
  expect(endedBefore(atUs, whole).length).toBeGreaterThan(10);
  expect(endedBefore(atUs, shorter)).toEqual(endedBefore(atUs, whole));
  expect(shorter.digest).not.toBe(whole.digest);
});

/** The times at which ten writes end. Something else may be due after them. */
async function timesOfWrites(seed: number, later = undefined): Promise<number[]> {
  const times = [];
  const {failure, findings} = await runCase({members: 3, seed}, async (context) => {
    const {client, cluster} = context;
    const other = later && cluster.sleep('5s').then(() => later(context));
    for (let count = 0; count < 10; count++) {
      await client.put('a', `${count}`);
      times.push(Date.now());
    }
    await other;
  });
  expect([failure, findings]).toEqual([undefined, []]);
  return times;
}

test('a later request or client changes nothing before it, and another seed does', async () => {
  const times = await timesOfWrites(1);
  expect(new Set(times).size).toBeGreaterThan(5);
  expect(await timesOfWrites(1, ({client}) => client.put('b', '1'))).toEqual(times);
  expect(await timesOfWrites(1, ({cluster}) => cluster.client().put('b', '1'))).toEqual(times);
  expect(await timesOfWrites(2)).not.toEqual(times);
});
