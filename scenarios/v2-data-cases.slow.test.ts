// Data of the v2 API in the hands of a case: `etcdctl migrate`, and `etcdctl backup` with a cluster that starts from it.
import {expect, test} from 'vitest';
import {asCaseFile} from '../explain/shrink/as-case.ts';
import type {Step} from '../library/api/case.ts';
import {play} from '../library/file/play.ts';
import {recordOf} from '../library/journal/record.ts';
import {replayCase} from '../library/journal/replay.ts';
import type {CaseRun} from '../library/run/simulate.ts';
import {runCase} from '../library/run/simulate.ts';
import {V2_FLAGS, v2Keys} from './cases/v2-keys.ts';

/** Its failure, or that of the checks. */
const problemOf = ({failure, findings}: CaseRun): unknown => failure ?? findings.find(({kind}) => kind === 'violation');

test.each(['3.0.17', '3.4.45'])('after migrate, %s has the keys of the v2 API in the v3 store', async (release) => {
  const options = {release, flags: V2_FLAGS};
  const done = await runCase(options, async ({cluster, client}) => {
    await v2Keys(cluster).put('/a', '1');
    await v2Keys(cluster).put('/b', '2', {ttl: 600});
    for (const member of cluster.members) await member.stop();
    await cluster.migrate(release === '3.0.17' ? {noTtl: true} : {});
    for (const member of cluster.members) member.launch();
    await cluster.healthy();
    expect((await client.get('/a')).kvs[0]?.value).toBe('1');
    expect((await client.get('/b')).count).toBe(release === '3.0.17' ? 0 : 1);
  });
  expect(problemOf(done)).toBeUndefined();
  const record = recordOf(done, {title: 'migrate', name: 'migrate', options, seed: 1, isBroken: false});
  expect(replayCase(record, 'migrate', {}).sim.digest()).toBe(done.digest);
});

// Up to 3.0.12, the tool changes values with a percent sign (#6690). The case itself expects nothing.
test.each([
  ['3.0.12', [{rule: 'migration-wrong-value', key: '/a'}]],
  ['3.0.17', []],
])('the migration of a case is checked: %s', async (release, expected) => {
  const {failure, findings} = await runCase({release, flags: V2_FLAGS}, async ({cluster}) => {
    const keys = v2Keys(cluster);
    for (const key of ['/gone/x', '/ends/x', '/_hidden', '/deleted', '/%C3%A9']) await keys.put(key, 'é<');
    await keys.put('/ends', '', {dir: true, ttl: 1, prevExist: true});
    await keys.put('/empty', '', {dir: true});
    await keys.delete('/deleted');
    await cluster.member('m1').http('/v2/keys/gone?recursive=true', {method: 'DELETE'});
    await keys.put('/a', 'user%name');
    await cluster.sleep('3s');
    for (const member of cluster.members) await member.stop();
    await cluster.migrate();
    for (const member of cluster.members) member.launch();
    await cluster.healthy();
  });
  expect(failure).toBeUndefined();
  expect(findings).toMatchObject(expected);
});

test.each(['2.0.13', '2.3.8', '3.4.45'])(
  'a new cluster of %s starts from a backup, and others join',
  async (release) => {
    const options = {release, flags: V2_FLAGS};
    const done = await runCase(options, async ({cluster}) => {
      const [m1] = cluster.members;
      await v2Keys(cluster).put('/a', '1');
      // The log says with the next entry that this one is committed, and --force-new-cluster keeps no others.
      await v2Keys(cluster).put('/b', '1');
      if (release === '2.0.13') await m1.stop();
      const backup = await m1.backup();
      const m4 = await cluster.restoreBackup(backup, {member: 'm4', release});
      await cluster.addMember('m5', {release});
      await cluster.healthy();
      expect(cluster.members.map(({name}) => name)).toEqual(['m4', 'm5']);
      expect((await m4.http('/v2/keys/a?quorum=true')).body).toContain('"value":"1"');
    });
    expect(problemOf(done)).toBeUndefined();
    const record = recordOf(done, {title: 'backup', name: 'backup', options, seed: 1, isBroken: false});
    expect(replayCase(record, 'backup', {}).sim.digest()).toBe(done.digest);
  },
);

test('the steps of a case file do the same', async () => {
  const steps: Step[] = [
    {http: {member: 'm1', path: '/v2/keys/a', method: 'PUT', body: 'value=1'}, expect: {status: 201}},
    {backup: 'm1', as: 'saved'},
    {restoreBackup: {from: '$saved', member: 'm2'}},
    {http: {member: 'm2', path: '/v2/keys/a'}, expect: {status: 200}},
    {stop: 'm2'},
    {migrate: {}},
    {start: 'm2'},
    {get: {key: '/a'}, on: 'm2', expect: {count: 1}},
  ];
  const done = await runCase({members: 1, release: '3.3.27'}, async (context) => void (await play(context, steps)));
  expect(problemOf(done)).toBeUndefined();
  const entries = done.journal.map((entry, place) => ({...entry, place})).slice(0, 6);
  const plan = {title: 'again', cluster: done.releases};
  const written = asCaseFile(entries, {plan, seed: 1, owners: new Map(), unitUs: undefined});
  expect(written.steps.slice(0, 2)).toEqual([
    steps[0] && {http: steps[0]['http']},
    {backup: {member: 'm1', withV3: false}, as: 'copy0'},
  ]);
});

test.each([
  ['3.5.33', 'migrate: etcdctl 3.5.33 has no such command'],
  ['3.4.45', 'migrate: m1 is running; stop all members before'],
])('migrate on %s says what is missing', async (release, message) => {
  const run = runCase({members: 1, release}, async ({cluster}) => {
    if (release === '3.5.33') await cluster.members[0].stop();
    await cluster.migrate();
  });
  await expect(run).rejects.toThrow(message);
});

test('backup on 3.5 says what to do instead', async () => {
  const run = runCase({members: 1, release: '3.5.33'}, async ({cluster}) => void (await cluster.members[0].backup()));
  await expect(run).rejects.toThrow('backup: m1: etcd 3.5.33 has no backup of its own for the v2 API; save a snapshot');
});
