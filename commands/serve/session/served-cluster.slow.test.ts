// A served cluster as a user of the library has it: real sockets, the verbs of cases, a verdict and a record.
import {createHmac, generateKeyPairSync, sign, verify} from 'node:crypto';
import {once} from 'node:events';
import {existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import {connect} from 'node:net';
import {dirname, join} from 'node:path';
import {expect, test} from 'vitest';
import {playRecord} from '../../../explain/repeat/repeat-record.ts';
import {CaseFailed, InputError, type ServedEvent, serve} from '../../../index.ts';
import {Front} from '../front/front.ts';
import {MemberPorts} from './member-ports.ts';
import {call, folder, get, put, recordAt, served} from './testing/served.ts';

const connectTo = (url = '') => once(connect(Number(new URL(url).port), '127.0.0.1'), 'connect');

test('ports follow the members through a kill, an upgrade, a new member and a restore; the record replays', async () => {
  const cluster = await served({release: '3.5.33'});
  const events: ServedEvent[] = [];
  cluster.onEvent((event) => events.push(event));
  await put(cluster.endpoints[0], 'a', '1');
  const leader = await cluster.leader();
  const snapshot = await leader.snapshot();
  await leader.kill();
  const next = await cluster.leader({not: leader});
  await expect(connectTo(cluster.urls(leader.name).clientUrl)).rejects.toThrow('ECONNREFUSED');
  await leader.start();
  for (const member of cluster.members) await member.restart({release: '3.6.14'});
  await cluster.addMember('m4');
  const added = cluster.urls('m4').clientUrl;
  await cluster.eventually(() => put(added, 'a', '2'));
  const {members} = await call(added, 'Cluster/MemberList');
  expect(members.flatMap((one) => one.clientUrls).sort()).toEqual([...cluster.endpoints].sort());
  await cluster.restore(snapshot, {members: ['n1'], release: '3.5.33'});
  expect(await get(cluster.endpoints[0], 'a')).toBe('1');
  await cluster.member('n1').kill();
  await expect(connectTo(cluster.endpoints[0])).rejects.toThrow('ECONNREFUSED');
  await cluster.member('n1').start({flags: {'advertise-client-urls': 'https://n1.example:2379'}});
  expect((await call(cluster.endpoints[0], 'Cluster/MemberList')).members[0].clientUrls).toEqual([
    'https://n1.example:2379',
  ]);

  const run = await cluster.close();
  expect(run).toMatchObject({verdict: 'ok', findings: [], journal: undefined});
  expect(readdirSync(dirname(cluster.journal))).toEqual(['run.json']);
  expect(events).toContainEqual(expect.objectContaining({kind: 'exit', member: leader.name, how: 'kill'}));
  expect(events).toContainEqual(expect.objectContaining({kind: 'leader', member: next.name}));
  expect(events).toContainEqual(expect.objectContaining({kind: 'serving', member: 'm4'}));
  const record = recordAt(run.record);
  expect(record.operations.filter(({request}) => request.kind === 'put').length).toBeGreaterThanOrEqual(2);
  expect(record.timeline.filter(({kind}) => kind === 'note').map(({text}) => text)).toContain('add m4');
  expect(playRecord(record, 'it').digest).toBe(run.digest);
  await expect(cluster.member('n1').kill()).rejects.toThrow('the served cluster is closed');
});

test('the end of `await using` throws what a real client has seen', async () => {
  const cluster = await served({plant: 'stale-read'});
  const leader = await cluster.leader();
  const [follower = leader] = await cluster.followers();
  await cluster.fault({kind: 'partition', on: follower});
  await put(cluster.urls(leader.name).clientUrl, 'a', '1');
  expect(await get(cluster.urls(follower.name).clientUrl, 'a')).toBeUndefined();
  const thrown = await cluster[Symbol.asyncDispose]().catch((error) => error);
  expect(thrown).toBeInstanceOf(CaseFailed);
  expect(thrown.message).toMatch(/^violation: linearizability: .*run\.json\)$/);
});

test('without `out` a run that passes leaves no file; a start that was rejected or has failed is no finding', async () => {
  const cluster = await serve({members: 1});
  const [member] = cluster.members;
  await member.stop();
  await expect(member.start({flags: {'max-txn-ops': 'x'}})).rejects.toThrow('exited');
  await member.start({flags: {'max-txn-ops': 5}});
  await expect(cluster.member('m2').start({flags: {'no-such-flag': 1}})).rejects.toThrow(InputError);
  expect(await cluster.close()).toMatchObject({verdict: 'ok', record: undefined});
  expect(existsSync(dirname(cluster.journal))).toBe(false);
});

test('bad options get one line, and leave no folder', async () => {
  const out = folder();
  const {endpoints} = await served({members: 1});
  const port = Number(new URL(endpoints[0] ?? '').port);
  for (const [options, message] of [
    [{port}, `m1: cannot listen on http://127.0.0.1:${port}: it is in use`],
    [{release: '3.3.25', flags: {'max-learners': 2}}, 'flag provided but not defined: -max-learners'],
    [{membrs: 1}, 'membrs'],
    [{port: 70_000}, 'port: 70000 is no port'],
    [{plant: 'none'}, 'unknown plant'],
    [{snapshot: join(out, 'none.db')}, 'none.db'],
    [{flags: {'auth-token': 'jwt,priv-key=none.pem,sign-method=RS256'}}, 'none.pem: cannot read it'],
  ] as const) {
    const error = await serve({members: 1, out, ...options}).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(InputError);
    expect(error.message).toContain(message);
  }
  expect(readdirSync(out)).toEqual([]);
});

test('URLs: m4 has the fourth pair of ports, and only the option host allows more than loopback', async () => {
  // Nothing listens on these.
  const ports = await MemberPorts.reserve(new Front(() => undefined), {port: 100});
  expect(ports.urlsOf('m4', {'cert-file': 'a'})).toEqual({
    client: ['https://127.0.0.1:106'],
    peer: ['http://127.0.0.1:107'],
  });
  expect(ports.urlsOf('n1', {}).client).toEqual(['http://127.0.0.1:100']);
  expect(() => ports.urlsOf('m1', {'listen-client-urls': 'http://0.0.0.0:1'})).toThrow('other machines could reach');
  await ports.close();
});

test.each(['ES256', 'HS256'])(
  '%s: tokens are those of the key of the user, which no file of the run contains',
  async (method) => {
    const directory = folder();
    const pair = generateKeyPairSync('ec', {namedCurve: 'P-256'});
    const secret = pair.privateKey.export({type: 'sec1', format: 'pem'}).toString();
    writeFileSync(join(directory, 'key'), secret);
    const dsaEncoding = 'ieee-p1363';
    const signed = (text: string) =>
      method === 'HS256'
        ? createHmac('sha256', secret).update(text).digest()
        : sign('sha256', Buffer.from(text), {key: pair.privateKey, dsaEncoding});
    const cluster = await served({
      members: 1,
      directory,
      flags: {'auth-token': `jwt,priv-key=key,sign-method=${method}`},
    });
    const [url] = cluster.endpoints;
    await call(url, 'Auth/UserAdd', {name: 'root', password: 'p'});
    await call(url, 'Auth/UserGrantRole', {user: 'root', role: 'root'});
    await call(url, 'Auth/AuthEnable');
    const {token} = await call(url, 'Auth/Authenticate', {name: 'root', password: 'p'});
    const [head, claims, signature] = token.split('.');
    const text = `${head}.${claims}`;
    if (method === 'HS256') expect(signature).toBe(signed(text).toString('base64url'));
    else
      expect(
        verify('sha256', Buffer.from(text), {key: pair.publicKey, dsaEncoding}, Buffer.from(signature, 'base64url')),
      ).toBe(true);
    const said = JSON.parse(Buffer.from(claims, 'base64url').toString());
    expect(said.exp).toBeGreaterThan(Date.now() / 1000);
    await call(url, 'KV/Put', {key: 'a', value: '1'}, {token});
    const own = `${head}.${Buffer.from(JSON.stringify({...said, exp: said.exp + 1})).toString('base64url')}`;
    expect(await get(url, 'a', {token: `${own}.${signed(own).toString('base64url')}`})).toBe('1');
    await expect(get(url, 'a', {token: `${own}.${signature}`})).rejects.toThrow('invalid auth token');
    // The operator has learned the password from the real client.
    await cluster.members[0].snapshot();

    const run = await cluster.close();
    expect(run.findings).toEqual([]);
    const record = recordAt(run.record);
    expect(record.plan['keyFiles']).toEqual({});
    expect(readFileSync(run.record ?? '', 'utf8')).not.toContain(signature);
    expect(playRecord(record, 'it').digest).toBe(run.digest);
  },
);

test('a snapshot file or data directories are the first state, and the record needs neither', async () => {
  const directory = folder();
  const old = await served({release: '3.5.33'});
  const {id: lease} = await call(old.endpoints[0], 'Lease/LeaseGrant', {ttl: 600});
  await call(old.endpoints[0], 'KV/Put', {key: 'a', value: '1', lease});
  const snapshot = join(directory, 'snapshot.db');
  writeFileSync(snapshot, old.driver.snapshot((await old.members[0].snapshot()).id));
  const dataDirs = [];
  for (const member of old.members) {
    await member.kill();
    dataDirs.push(join(directory, member.name));
    for (const path of member.files.list()) {
      const file = join(directory, member.name, path);
      mkdirSync(dirname(file), {recursive: true});
      writeFileSync(file, member.files.read(path) ?? '');
    }
  }
  for (const [first, isChecked] of [
    [{snapshot}, true],
    [{dataDirs}, false],
  ] as const) {
    const cluster = await served({...first, release: '3.5.33'});
    expect(await get(cluster.endpoints[2], 'a')).toBe('1');
    await call(cluster.endpoints[1], 'KV/Put', {key: 'b', value: '2', lease});
    await call(cluster.endpoints[1], 'Lease/LeaseRevoke', {id: lease});
    expect(await get(cluster.endpoints[0], 'a')).toBeUndefined();
    const run = await cluster.close();
    const record = recordAt(run.record);
    expect(record.findings).toEqual([]);
    expect(record.leftOut?.some(({name}) => name === 'history')).toBe(!isChecked);
    expect(playRecord(record, 'it').digest).toBe(run.digest);
  }
});

test('a failure that the test reports is a finding of its own, and only a command can be paused', async () => {
  const cluster = await served({members: 1});
  await expect(cluster.fault({kind: 'pause-client'})).rejects.toThrow('only a program that it has started');
  expect(() => cluster.mark(' ')).toThrow('mark: give a text');
  cluster.fail('two leaders');
  const {findings} = await cluster.close();
  expect(findings).toMatchObject([{check: 'program', message: 'your program reports a failure: two leaders'}]);
});
