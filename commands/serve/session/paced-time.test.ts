// Paced time on a clock that the test moves.
import {setTimeout as pause} from 'node:timers/promises';
import {expect, onTestFinished, test, vi} from 'vitest';
import {SimulatedCluster} from '../../../cluster/engines/simulated/simulated-cluster.ts';
import {Cluster} from '../../../library/run/cluster.ts';
import {PacedTime} from './paced-time.ts';

async function paced() {
  const port = new SimulatedCluster({seed: 1});
  const real = {us: 0};
  const time = new PacedTime(port.sim.kernel, () => real.us);
  onTestFinished(() => time.close());
  const cluster = new Cluster({
    stage: {port, time},
    names: ['m1'],
    release: '3.6.14',
    flags: {},
    random: port.random('case'),
  });
  await cluster.bootstrap();
  /** Lets real time pass, and waits for the turn after it. */
  const pass = (us: number) => {
    real.us += us;
    return new Promise<void>((done) => time.soon(done));
  };
  return {port, time, cluster, pass};
}

test('virtual time follows the clock; after a stall it slips, and no lease expires', async () => {
  const {port, time, cluster, pass} = await paced();
  await cluster.client().leaseGrant({ttl: 2});
  const {lessor} = port.server('m1').leases;
  const startUs = port.nowUs();
  time.pace();
  for (let i = 0; i < 20; i++) await pass(50_000);
  expect([Math.round((port.nowUs() - startUs) / 100_000), time.slippedUs]).toEqual([10, 0]);
  await pass(60_000_000);
  expect(port.nowUs() - startUs).toBeLessThan(1_200_000);
  expect(time.slippedUs).toBeGreaterThan(59_800_000);
  expect(lessor.list()).toHaveLength(1);
  for (let i = 0; i < 50; i++) await pass(50_000);
  expect(lessor.list()).toHaveLength(0);
});

test('an event that throws ends the time, and rejects what waits', async () => {
  const {port, time} = await paced();
  const failed = vi.fn();
  time.hooks = {beforeEvents() {}, afterEvents() {}, failed};
  port.at(port.nowUs() + 5, () => {
    throw new Error('ours');
  });
  await expect(time.sleep(10)).rejects.toThrow('ours');
  await pause(0);
  expect(failed).toHaveBeenCalledOnce();
  expect(() => time.enter()).toThrow('ours');
});
