// Faults of single kinds of files: the member notices what etcd notices, says so in etcd's words, and everything ends with the fault.
import assert from 'node:assert/strict';
import {expect, test} from 'vitest';
import type {Context} from '../../../library/run/simulate.ts';
import {runCase} from '../../../library/run/simulate.ts';
import {roleOf} from './file-roles.ts';

const play = (body: (context: Context) => Promise<void>) => runCase({members: 1, release: '3.6.14', seed: 2}, body);

test.each([
  ['/etcd/member/wal/0000000000000001-0000000000000010.wal', 'wal'],
  ['/etcd/member/wal/1.tmp', 'wal'],
  ['/etcd/member/wal.tmp/0000000000000000-0000000000000000.wal', 'wal'],
  ['/etcd/member/wal.tmp', 'directory'],
  ['/etcd/member/snap', 'directory'],
  ['/etcd', 'directory'],
  ['/etcd/member/snap/db', 'db'],
  ['/etcd/member/snap/db.tmp', 'db'],
  ['/etcd/member/snap/0000000000000002-000000000000000b.snap', 'snap'],
  ['/etcd/member/snap/000000000000000b.snap.db', 'snap.db'],
  ['/etcd/member/snap/tmp000000000000000b', 'snap.db'],
])('%s is a file of the role %s', (path, role) => expect(roleOf(path)).toBe(role));

test('flipped bits in the WAL are found at the next start', async () => {
  const {failure} = await play(async ({cluster, client}) => {
    const [member] = cluster.members;
    const fault = await cluster.fault({kind: 'bad-sectors', file: 'wal', damage: 'corrupt'});
    // It fills sectors. After the last record, a flipped bit changes nothing.
    await client.put('a', '1'.repeat(2_000));
    fault.stop();
    assert.equal((await client.get('a')).kvs[0]?.value.length, 2_000);
    await member.kill();
    await member.start({wait: false});
    await member.exited(/the checksum of a record differs/);
  });
  expect(failure).toBeUndefined();
});

test('one call fails for one kind of file only, and the member exits with the error', async () => {
  const {failure} = await play(async ({cluster, client}) => {
    const [member] = cluster.members;
    const other = await cluster.fault({kind: 'disk-error', file: 'snap.db', call: 'fsync'});
    await client.put('a', '1');
    other.stop();
    const fault = await cluster.fault({kind: 'disk-error', file: 'wal', call: 'fsync'});
    await assert.rejects(client.put('a', '2'));
    assert.match(await member.exited(), /EIO|input\/output error/);
    fault.stop();
    await cluster.eventually(() => member.isServing, {within: '10s'});
  });
  expect(failure).toBeUndefined();
});

test('the power fails between a write and its fsync, so no client gets an acknowledgement', async () => {
  const {failure} = await play(async ({cluster, client}) => {
    const [member] = cluster.members;
    await client.put('a', '1');
    const fault = await cluster.fault({kind: 'power-off-before-fsync', file: 'wal', afterWrites: 2});
    await assert.rejects(async () => {
      for (let i = 0; i < 5; i++) await client.put('a', '2');
    });
    assert.equal(member.state.kind, 'down');
    fault.stop();
    await cluster.eventually(() => member.isServing, {within: '10s'});
    assert.equal((await client.get('a')).count, 1);
  });
  expect(failure).toBeUndefined();
});
