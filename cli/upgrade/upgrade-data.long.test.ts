// `etcdsim upgrade --data-dir`: the data is tried as it is, and what is wrong before the upgrade is not blamed on it.

import {spawnSync} from 'node:child_process';
import {mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {afterAll, expect, test} from 'vitest';
import {findRealBinaries, findShared} from '../../base/testing/outside.ts';
import {isFullSweep} from '../../base/testing/sample.ts';
import {writeDataFiles} from '../../deployment/files/data-dir-files.ts';
import {runCase} from '../../library/run/simulate.ts';
import {NEWEST_35, NEWEST_36, NEWEST_37} from '../../server-core/release/testing/newest.ts';
import {etcdsim} from '../testing/stored.ts';

const REAL = findRealBinaries();
const KUBEADM = findShared('data/kubeadm/kubeadm-3.5.16.tar.gz');
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
afterAll(() => rmSync(folder, {recursive: true}));

const binaries = (...releases) => Object.fromEntries(releases.map((one) => [one, `${REAL.get(one)}/etcd`]));

async function make(options, body) {
  expect((await runCase(options, body)).failure).toBeUndefined();
}

/** Stops the member, and copies its directory. */
async function save(member, name) {
  await member.stop();
  writeDataFiles(join(folder, name), new Map(member.files.list().map((path) => [path, member.files.read(path)])));
}

const run = (from, to, names, ...more) =>
  etcdsim('upgrade', '--from', from, '--to', to, '--data-dir', names.map((one) => join(folder, one)).join(), ...more);
const ask = async (...args) => JSON.parse((await run(...args, '--json')).stdout);

// Real 3.5.33, 3.6.14 and 3.7.1 do the same: docs/upgrades.md.
test('a directory meets the new release without a restart that would repair it', async () => {
  await make({members: 1, release: NEWEST_35}, async ({cluster, client}) => {
    const [member] = cluster.members;
    await client.put('a', '1');
    await member.restart({release: NEWEST_36});
    await cluster.healthy();
    await save(member, 'once');
    await member.start();
    await save(member, 'twice');
  });
  const {safety, problems, recommended} = await ask(NEWEST_36, '3.7.3', ['once']);
  expect([safety, problems[0].cause.ids]).toEqual(['not-safe', ['v2-entries-in-3.7']]);
  expect(recommended).toEqual([{release: NEWEST_36}, {release: NEWEST_37}]);
  expect((await ask(NEWEST_36, '3.7.3', ['twice'])).safety).toBe('no-problem-found');

  const wrong = await run('3.5.16', NEWEST_36, ['once']);
  expect([wrong.status, wrong.stdout]).toEqual([2, '']);
  expect(wrong.stderr).toContain('--from 3.5.16: the data has the cluster version 3.6');
});

test('copies that were made one after the other elect no leader that lacks committed entries', async () => {
  await make({release: '3.5.16'}, async ({cluster, client}) => {
    for (const member of cluster.members) {
      for (let i = 0; i < 20; i++) await cluster.eventually(() => client.put('a', `${i}`));
      await save(member, `late-${member.name}`);
      await member.start();
    }
  });
  const {safety, states} = await ask('3.5.16', NEWEST_35, ['late-m1', 'late-m2', 'late-m3'], '--seeds', '3');
  expect([safety, states]).toEqual(['no-problem-found', []]);
});

test('a learner is a state, and so is a member that does not start on its present release', async () => {
  await make({members: 1, release: NEWEST_35, flags: {'enable-v2': true}}, async ({cluster, client}) => {
    const [member] = cluster.members;
    await client.put('a', '1');
    const learner = await cluster.addMember('m2', {learner: true});
    await save(member, 'learner');
    await member.start();
    await learner.remove();
    await member.restart({flags: {'snapshot-count': 2}});
    for (let i = 0; i < 5; i++) await member.http('/v2/keys/a', {method: 'PUT', body: 'value=1'});
    await save(member, 'rejected');
  });
  expect(await ask(NEWEST_35, NEWEST_36, ['learner'])).toMatchObject({
    safety: 'not-safe',
    problems: [],
    states: [{kind: 'learner', member: 'm2'}],
  });
  expect(await ask(NEWEST_35, NEWEST_36, ['rejected'], '--flags', '--v2-deprecation=write-only')).toMatchObject({
    safety: 'undecided',
    problems: [],
    states: [{kind: 'member-does-not-start', member: 'm1', release: NEWEST_35, preventsVerdict: true}],
  });
});

test.runIf(isFullSweep && REAL.has('3.4.23') && REAL.has('3.5.16'))(
  'users and a full database do not stop the runs, and an alarm needs none',
  async () => {
    const etcd = binaries('3.4.23', '3.5.16');
    await make({members: 1, etcd, flags: {'bcrypt-cost': 4}}, async ({cluster, client}) => {
      const [member] = cluster.members;
      await client.put('a', '1');
      await client.userAdd({name: 'root', password: 'unknown to upgrade'});
      await client.roleAdd({name: 'root'});
      await client.userGrantRole({user: 'root', role: 'root'});
      const memberId = await member.id();
      await client.authEnable();
      await save(member, 'users');
      await member.start();
      const root = () => cluster.client({name: 'root', password: 'unknown to upgrade'});
      await root().alarm({action: 'activate', memberId, alarm: 'nospace'});
      await save(member, 'alarm');
      await member.start({release: '3.5.16'});
      await root().alarm({action: 'deactivate', memberId, alarm: 'nospace'});
      await root().put('a', '2');
    });
    const ofState = {safety: 'not-safe', problems: [], facts: {hasAuth: true}};
    expect(await ask('3.4.23', '3.5.16', ['users'], '--flags', '--quota-backend-bytes=8192')).toMatchObject({
      ...ofState,
      recommended: [{release: '3.4.23'}, {release: '3.5.16'}],
      states: [{kind: 'above-quota', isAssumed: false}],
    });
    expect(await ask('3.4.23', '3.5.16', ['alarm'])).toMatchObject({
      ...ofState,
      runCount: 0,
      states: [{kind: 'alarm', alarm: 'NOSPACE', member: 'm1'}],
    });
  },
);

test.runIf(isFullSweep && REAL.has('3.3.25') && REAL.has('3.4.23'))(
  'keys of the v2 API need --enable-v2 from 3.4 on',
  async () => {
    const path = '/v2/keys/coreos.com/network/config';
    await make({members: 1, etcd: binaries('3.3.25', '3.4.23')}, async ({cluster, client}) => {
      const [member] = cluster.members;
      await client.put('a', '1');
      await member.http(path, {method: 'PUT', body: 'value=1'});
      await save(member, 'v2');
      await member.start({release: '3.4.23'});
      expect((await member.http(path)).status).toBe(404);
      await member.restart({flags: {'enable-v2': true}});
      expect((await member.http(path)).status).toBe(200);
    });
    const {status, stdout} = await run('3.3.25', '3.4.23', ['v2'], '--steps');
    expect(status).toBe(1);
    expect(stdout).toMatch(/^NOT SAFE\. Add --enable-v2=true before a member starts with 3\.4\.23/);
    expect((await ask('3.3.25', '3.4.23', ['v2'], '--flags', '--enable-v2=true')).safety).toBe('no-problem-found');
    expect((await ask('3.3.25', NEWEST_36, ['v2'])).recommended).toMatchObject([
      {release: '3.3.25'},
      {servesV2: true},
      {servesV2: true, emptiesV2: true},
      {release: NEWEST_36},
    ]);
  },
);

test.runIf(isFullSweep && KUBEADM !== undefined)(
  'kubeadm: stale learners, a removed flag and old entries, in one plan',
  async () => {
    expect(spawnSync('tar', ['-xzf', KUBEADM, '-C', folder, '--wildcards', '*young/*']).status).toBe(0);
    const dirs = ['young/cp1', 'young/cp2', 'young/cp3'];
    const flags = '--snapshot-count=10000 --experimental-initial-corrupt-check=true';
    const {problems, recommended} = await ask('3.5.16', '3.7.3', dirs, '--flags', flags);
    expect(problems.map(({flags, cause}) => flags?.release ?? cause.ids[0])).toEqual([
      '3.7.3',
      '19557',
      'v2-entries-in-3.7',
    ]);
    expect(recommended).toMatchObject([
      {release: '3.5.16'},
      {release: NEWEST_35},
      {release: NEWEST_36},
      {release: NEWEST_37},
    ]);
  },
);

// Real 3.6.14 serves after this upgrade.
test.runIf(KUBEADM !== undefined)(
  'kubeadm: stored learners do not stop a cluster that has a raft snapshot',
  async () => {
    expect(spawnSync('tar', ['-xzf', KUBEADM, '-C', folder, '--wildcards', '*aged/*']).status).toBe(0);
    const {stdout} = await run('3.5.16', NEWEST_36, ['aged/cp1', 'aged/cp2', 'aged/cp3']);
    expect(stdout).toMatch(/^NOT SAFE\. On 3\.6\.18, restart every member once more\./);
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain('no member fails for it on this route');
  },
);

test('a member with two peer URLs is no problem', async () => {
  await make({members: 1, release: NEWEST_36}, async ({cluster, client}) => {
    const [member] = cluster.members;
    await client.put('a', '1');
    await client.memberUpdate({id: await member.id(), peerUrls: [member.peerUrl, 'http://second:2380']});
    await cluster.sleep('1s');
    await save(member, 'two-urls');
  });
  expect((await ask(NEWEST_36, NEWEST_37, ['two-urls'])).problems).toEqual([]);
});

test('directories show a member that has started with 3.6', async () => {
  await make({release: NEWEST_35}, async ({cluster}) => {
    const [first, second] = cluster.members;
    await cluster.healthy();
    await first.restart({release: NEWEST_36});
    await cluster.sleep('1s');
    await save(second, 'half-way');
  });
  expect(await ask(NEWEST_36, NEWEST_35, ['half-way'])).toMatchObject({
    runCount: 0,
    halfWay: {way: 'back', members: ['m1']},
  });
});

test('a backup of 3.5 that was restored on 3.4 meets the known bug of 3.5.2, and no assertion', async () => {
  await make({members: 1, release: '3.5.16'}, async ({cluster, client}) => {
    const [member] = cluster.members;
    for (let term = 0; term < 8; term++) await member.restart();
    await cluster.eventually(() => client.put('a', '1'));
    const restored = await cluster.restore(await member.snapshot(), {members: ['m1'], release: '3.4.23'});
    await restored.put('a', '2');
    await save(cluster.members[0], 'stale-term');
  });
  const {safety, problems} = await ask('3.4.23', '3.5.2', ['stale-term']);
  expect([safety, problems[0].cause.ids]).toEqual(['not-safe', ['stale-term-in-3.5']]);
});
