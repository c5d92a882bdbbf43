// etcd's guides warn of members that need up to two minutes to catch up with more than 50 MB of v2 data.
import {expect, test} from 'vitest';
import {runCase} from '../library/run/simulate.ts';
import {alone, Lab} from '../server-core/server/testing/lab.ts';
import {v2Keys} from './cases/v2-keys.ts';

const MEGABYTE = 'x'.repeat(1_000_000);

test('on a disk of 1 MB/s, a new member needs seconds without data, and more than 90 s with 52 MB', async () => {
  const secondsWith = async (megabytes: number): Promise<number> => {
    let seconds = 0;
    const {failure, findings} = await runCase({members: 1, release: '2.3.8', seed: 1}, async ({cluster}) => {
      for (let i = 0; i < megabytes; i++) await v2Keys(cluster).put(`/${i}`, MEGABYTE);
      await cluster.fault({kind: 'slow-disk', on: cluster.member('m2'), factor: 400});
      const startMs = Date.now();
      const added = await cluster.addMember('m2', {wait: false});
      await cluster.eventually(async () => added.state.kind === 'serving', {within: '180s'});
      seconds = (Date.now() - startMs) / 1000;
    });
    expect([failure, findings]).toEqual([undefined, []]);
    return seconds;
  };
  expect(await secondsWith(0)).toBeLessThan(20);
  expect(await secondsWith(52)).toBeGreaterThan(90);
});

test('an upgraded member needs time to read a large snapshot', () => {
  const lab = new Lab(alone(23791));
  lab.startAll('2.3.8', {snapshotCount: 25});
  // The history of events has each value once more.
  lab.http('m1', 'PUT', '/v2/keys/a', `value=${MEGABYTE.repeat(4)}`);
  lab.pass(8);
  lab.kill('m1');
  lab.start('m1', '3.0.17');
  lab.pass(0.1);
  expect(lab.running.has('m1')).toBe(false);
  lab.pass(0.3);
  expect(lab.running.has('m1')).toBe(true);
});
