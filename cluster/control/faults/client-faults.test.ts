// Each fault that is aimed at the user's program does to it what its name says. No check blames etcd for that, and a
// replay gives the same run.
import {expect, test} from 'vitest';
import {replayInputs} from '../../../library/journal/replay.ts';
import {runCase} from '../../../library/run/simulate.ts';
import {served} from '../../../library/testing/through-gate.ts';
import {watchCreateRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {idleFaults} from './idle-faults.ts';

/** `body` gets a connection to m1, the cluster, and what makes more connections. */
async function faulted(body, options = {}) {
  const run = await served({seed: 1, ...options}, (clients, cluster) => body(clients.connect('m1'), cluster, clients));
  expect(run.findings).toEqual([]);
  const {timeline} = run.evidence;
  const faults = timeline.filter(({kind}) => kind === 'fault');
  return {run, details: faults.map(({detail}) => detail), idle: idleFaults(timeline)};
}

const valueAt = async (line, key: string) => (await line.call('KV/Range', {key})).kvs[0]?.value;

/** A key with a lease of 2 s, which is kept alive until the result is called. */
async function lock(line, cluster) {
  const {id} = await line.call('Lease/LeaseGrant', {ttl: 2});
  await line.call('KV/Put', {key: 'lock', lease: id});
  const stream = line.stream('Lease/LeaseKeepAlive');
  let isHeld = true;
  void (async () => {
    for (; isHeld; await cluster.sleep('500ms')) stream.send({id});
  })();
  return async () => {
    isHeld = false;
    await cluster.sleep('1s');
  };
}

test('expire-leases waits for a write under a lock, which then arrives after the lock has expired', async () => {
  const {run, details} = await faulted(async (line, cluster, clients) => {
    await cluster.fault({kind: 'expire-leases', at: 'locked-write'});
    await line.call('KV/Put', {key: 'before'});
    const unlock = await lock(line, cluster);
    await cluster.sleep('5s');
    const late = line.call('KV/Put', {key: 'counter', value: '1'}, {withinUs: 10_000_000});
    const other = clients.connect('m2');
    expect(await valueAt(other, 'lock')).toBe('');
    await cluster.sleep('3s');
    expect([await valueAt(other, 'lock'), await valueAt(other, 'counter')]).toEqual([undefined, undefined]);
    await late;
    expect(await valueAt(other, 'counter')).toBe('1');
    await unlock();
  });
  expect(details).toEqual(['the keep-alives of a lease (TTL 2 s) are held, and so is the write of counter through m1']);
  const write = run.evidence.operations.find(({request}) => request.kind === 'put' && request.key === 'counter');
  expect(write.returnUs - write.callUs).toBeGreaterThan(4_000_000);
  expect(replayInputs({seed: 1}, run.journal, run.eventCount).sim.digest()).toBe(run.digest);
});

test('compact ends a watch that has missed a write', async () => {
  await faulted(async (line, cluster, clients) => {
    const {header} = await line.call('KV/Put', {key: 'a'});
    const create = watchCreateRequest.make({key: 'a', startRevision: header.revision + 1});
    const first = line.stream('Watch/Watch');
    first.send({create});
    await cluster.sleep('100ms');
    await cluster.fault({kind: 'compact'});
    expect(await first.ended).toEqual({error: 'reset'});
    const again = clients.connect('m2');
    const resumed = again.stream('Watch/Watch');
    resumed.send({create});
    for (const value of ['1', '2']) await again.call('KV/Put', {key: 'a', value});
    await cluster.sleep('2s');
    expect(resumed.messages.at(-1)).toMatchObject({compactRevision: header.revision + 4, events: []});
  });
});

test('compact also ends the watch of a program that writes nothing, and says so if none has resumed', async () => {
  const compacted = (resumes: boolean) =>
    faulted(async (line, cluster, clients) => {
      const {header} = await line.call('KV/Put', {key: 'a'});
      const create = watchCreateRequest.make({key: 'a', startRevision: header.revision + 1});
      line.stream('Watch/Watch').send({create});
      await cluster.sleep('100ms');
      await cluster.fault({kind: 'compact', for: '5s'});
      const resumed = clients.connect('m2').stream('Watch/Watch');
      if (resumes) resumed.send({create});
      await cluster.sleep('6s');
      expect(resumed.messages.some(({compactRevision}) => compactRevision > 0)).toBe(resumes);
    });
  expect((await compacted(true)).idle).toEqual([]);
  expect((await compacted(false)).idle).toEqual([expect.stringContaining('without effect: compact')]);
});

test('silence-member leaves the connection of a watch open, and answers nothing on it', async () => {
  await faulted(async (line, cluster, clients) => {
    const watch = line.stream('Watch/Watch');
    watch.send({create: watchCreateRequest.make({key: 'a'})});
    await cluster.sleep('100ms');
    await cluster.fault({kind: 'silence-member', hold: '10s'});
    await cluster.sleep('5s');
    expect((await clients.connect('m2').call('KV/Put', {key: 'a'})).error).toBeUndefined();
    expect([await line.call('KV/Range', {key: 'a'}), line.isClosed]).toEqual([{error: 'cancelled'}, false]);
    expect(watch.messages.flatMap(({events}) => events)).toEqual([]);
  });
});

test('delay-request delivers a write after its client has given it up, and lets other calls pass', async () => {
  await faulted(async (line, cluster) => {
    await cluster.fault({kind: 'delay-request', hold: '2s'});
    expect(await line.call('KV/Put', {key: 'a', value: 'old'}, {withinUs: 500_000})).toEqual({error: 'cancelled'});
    await line.call('KV/Put', {key: 'a', value: 'new'});
    expect(await valueAt(line, 'a')).toBe('new');
    await cluster.sleep('2s');
    expect(await valueAt(line, 'a')).toBe('old');
  });
});

test('lose-response takes only a write that has succeeded, also through the JSON gateway', async () => {
  const {run} = await faulted(async (line, cluster, clients) => {
    await cluster.fault({kind: 'lose-response'});
    expect((await line.call('KV/Put', {key: ''})).error).toBe('etcdserver: key is not provided');
    expect((await line.call('KV/Txn')).succeeded).toBe(true);
    const {status} = await line.http('POST', '/v3/kv/put', JSON.stringify({key: btoa('a'), value: btoa('1')}));
    expect([status, line.isClosed, await valueAt(clients.connect('m1'), 'a')]).toEqual([undefined, true, '1']);
  });
  expect(run.evidence.operations.at(-2).outcome).toMatchObject({kind: 'error', effect: 'unknown'});
});

test.each([
  ['one', [false, true]],
  ['all', [true, true]],
] as const)('cut-connections of %s at a write', async (which, closed) => {
  await faulted(async (line, cluster, clients) => {
    const other = clients.connect('m2');
    await cluster.fault({kind: 'cut-connections', at: 'write', afterHits: 2, which});
    await line.call('KV/Put', {key: 'a', value: '1'});
    await other.call('KV/Put', {key: 'a', value: '2'});
    await cluster.sleep('100ms');
    expect([line.isClosed, other.isClosed]).toEqual(closed);
    expect(await valueAt(clients.connect('m3'), 'a')).toBe('1');
  });
});

test.each(['3.4', '3.7'])(
  'expire-tokens in %s rejects the token, and the same password gives a new one',
  async (release) => {
    await faulted(
      async (line, cluster) => {
        const root = {name: 'root', password: 'secret'};
        await line.call('Auth/UserAdd', root);
        await line.call('Auth/UserGrantRole', {user: 'root', role: 'root'});
        await line.call('Auth/AuthEnable');
        const login = async () => ({token: (await line.call('Auth/Authenticate', root)).token});
        const old = await login();
        await cluster.fault({kind: 'expire-tokens'});
        await cluster.sleep('1s');
        expect((await line.call('KV/Put', {key: 'a'}, old)).error).toBe('etcdserver: invalid auth token');
        expect((await line.call('KV/Put', {key: 'a'}, await login())).error).toBeUndefined();
      },
      {release},
    );
  },
);

test('fill-quota rejects puts until it ends, at the latest with the run', async () => {
  await faulted(async (line, cluster) => {
    const put = async () => (await line.call('KV/Put', {key: 'a'})).error;
    await cluster.fault({kind: 'fill-quota', hold: '1s'});
    await cluster.sleep('500ms');
    expect(await put()).toBe('etcdserver: mvcc: database space exceeded');
    await cluster.sleep('1s');
    expect(await put()).toBeUndefined();
    await cluster.fault({kind: 'fill-quota'});
    await cluster.sleep('500ms');
  });
});

test('pause-client stops the program at a read under a lock, until the last of two faults has ended', async () => {
  await faulted(async (line, cluster, clients) => {
    const pauses: boolean[] = [];
    cluster.driver
      .perform({do: 'open-gate'})
      .onOutput((output) => (output.kind === 'pause' ? pauses.push(output.isPaused) : clients.output(output)));
    for (const hold of ['1s', '2s']) await cluster.fault({kind: 'pause-client', at: 'locked-read', hold});
    await valueAt(line, 'a');
    const unlock = await lock(line, cluster);
    await valueAt(line, 'lock');
    expect(pauses).toEqual([]);
    await valueAt(line, 'a');
    await cluster.sleep('1500ms');
    expect(pauses).toEqual([true]);
    await unlock();
    expect(pauses).toEqual([true, false]);
  });
});

test('a fault that cannot act is no fault of the timeline, and says why', async () => {
  const {details, idle} = await faulted(async (_line, cluster) => {
    await cluster.fault({kind: 'expire-leases'});
    await cluster.fault({kind: 'expire-tokens'});
    await cluster.fault({kind: 'delay-request', at: 'watch'});
  });
  expect([details, idle]).toEqual([
    [],
    [
      'fault without effect: expire-leases: the program has no lease',
      'fault without effect: expire-tokens: the program has not logged in',
      'fault without effect: delay-request: the program did not create a watch in time',
    ],
  ]);
  const alone = await runCase({members: 1}, async ({cluster}) => void (await cluster.fault({kind: 'compact'})));
  expect(idleFaults(alone.evidence.timeline)).toEqual([
    'fault without effect: compact: no program takes part in this run',
  ]);
});
