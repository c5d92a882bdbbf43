// `etcdsim upgrade --snapshot FILE --by restoring`. The snapshots were saved by real members.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findRealBinaries} from '../../base/testing/outside.ts';
import {runCase} from '../../library/run/simulate.ts';
import {TRAILER_SIZE} from '../../server-core/datadir/db-file.ts';
import {etcdsim} from '../testing/stored.ts';

const REAL = findRealBinaries().get('3.5.16');
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
afterAll(() => rmSync(folder, {recursive: true}));

const savedBy = (release) => join(import.meta.dirname, `../../server-core/datadir/testdata/snapshot-${release}.gz`);
const restore = (file, to, ...more) => etcdsim('upgrade', '--snapshot', file, '--to', to, '--by', 'restoring', ...more);
const ask = async (...args) => JSON.parse((await restore(...args, '--json')).stdout);

test('a snapshot of 3.6 restores on 3.5, but one of 3.7 not on 3.6, as on real servers', async () => {
  const good = await restore(savedBy('3.6.0'), '3.5.33');
  expect(good.stdout).toMatch(/^NO PROBLEM FOUND .*: the backup restores, and the cluster accepts writes\n/);
  const bad = await restore(savedBy('3.7.0'), '3.6.14', '--from', '3.7.0');
  expect(bad.stdout).toMatch(/^NOT SAFE\. Restore on 3\.7\.0 instead/);
  expect(bad.stdout).toContain('version "3.7.0" is not supported');
  expect([good.status, bad.status]).toEqual([0, 1]);
});

test('a copy of a database with an alarm needs two more steps, and the plan has both', async () => {
  const file = join(folder, 'alarm.db');
  await runCase({members: 1, release: '3.5.33'}, async ({cluster, client}) => {
    const [member] = cluster.members;
    await client.put('a', '1');
    await client.alarm({action: 'activate', memberId: await member.id(), alarm: 'nospace'});
    writeFileSync(file, cluster.driver.snapshot((await member.snapshot()).id).subarray(0, -TRAILER_SIZE));
  });
  const {safety, recommended, plan, upgrade} = await ask(file, '3.5.33', '--from', '3.5.33', '--steps');
  expect([safety, recommended[1]]).toEqual(['not-safe', {release: '3.5.33', skipsHashCheck: true, disarms: true}]);
  expect(plan.join('\n')).toMatch(/restore_file "\$backup" .* --skip-hash-check.*etcdctl alarm disarm.*write_keys/s);
  expect(upgrade.backup).toBeUndefined();
});

test('a rejected flag and a quota below the size of the database are problems', async () => {
  const flags = '--flags=--enable-v2=true --quota-backend-bytes=8192';
  const {stdout} = await restore(savedBy('3.5.16'), '3.6.14', flags);
  expect(stdout).toMatch(/^NOT SAFE\. The database exceeds the quota\. Raise --quota-backend-bytes/);
  expect(stdout).toContain('flag provided but not defined: -enable-v2');
});

test.runIf(REAL !== undefined)('the binaries of the target are enough', async () => {
  const {safety, binaries} = await ask(savedBy('3.3.25'), '3.5.16', '--binary', `${REAL}/etcd`);
  expect([safety, binaries.results]).toEqual(['no-problem-found', [expect.stringContaining('as requested: passes')]]);
});

test.each([
  [[], '--by restoring: add --snapshot'],
  [['--snapshot', savedBy('3.5.16'), '--via', '3.5.33'], '--via has no effect with --by restoring'],
])('bad input: %#', async (args, message) => {
  const {status, stderr} = await etcdsim('upgrade', '--to', '3.6.14', '--by', 'restoring', ...args);
  expect([status, stderr]).toEqual([2, expect.stringContaining(message)]);
});
