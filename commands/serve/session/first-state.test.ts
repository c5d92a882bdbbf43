// What real clients do on a first state from a snapshot is checked, also if it has users and leases.
import {mkdtempSync, rmSync, writeFileSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {served} from '../../../library/testing/through-gate.ts';
import {WireClients} from '../../../library/testing/wire-client.ts';
import {startServing} from './served-cluster.ts';

const ROOT = {name: 'root', password: 'p'};

test.each([
  [undefined, []],
  ['stale-read', ['linearizability', 'revision-monotonic']],
])('a snapshot with users and a lease, with the defect %s', async (plant, checks) => {
  const out = mkdtempSync(join(tmpdir(), 'etcdsim-first-state-'));
  onTestFinished(() => rmSync(out, {recursive: true, force: true}));
  const snapshot = join(out, 'snapshot.db');
  const lease = '0000000000000007';
  await served({members: 1}, async (clients, {driver, members}) => {
    const line = clients.connect('m1');
    await line.call('Lease/LeaseGrant', {id: lease, ttl: 600});
    await line.call('KV/Put', {key: 'k', value: 'old', lease});
    await line.call('Auth/UserAdd', ROOT);
    await line.call('Auth/UserGrantRole', {user: 'root', role: 'root'});
    await line.call('Auth/AuthEnable');
    writeFileSync(snapshot, driver.snapshot((await members[0].snapshot()).id));
  });

  await using cluster = await startServing({snapshot, out, ...(plant === undefined ? {} : {plant})});
  const {driver, time} = cluster;
  const clients = new WireClients((input) => time.soon(() => driver.perform({do: 'outside', input})), time);
  driver.perform({do: 'open-gate'}).onOutput(clients.output);
  const leader = await cluster.leader();
  const follower = cluster.members.find((member) => member !== leader);
  const [writer, reader] = [clients.connect(leader.name), clients.connect(follower.name)];
  const {token} = await reader.call('Auth/Authenticate', ROOT);
  expect((await writer.call('Auth/UserList', {}, {token})).users).toEqual(['root']);
  await cluster.fault({kind: 'partition', on: follower});
  expect((await writer.call('Lease/LeaseRevoke', {id: lease}, {token})).error).toBeUndefined();
  // A read in the same microsecond would be concurrent. Without the defect it gets no response.
  await cluster.sleep('1ms');
  await reader.call('KV/Range', {key: 'k'}, {token, withinUs: plant === undefined ? 100_000 : 60_000_000});
  const {findings, leftOut} = await cluster.close();
  expect(findings.map(({check}) => check)).toEqual(checks);
  expect(leftOut).toContainEqual({kind: 'check', name: 'users-of-old-data'});
});
