// Each rule for the requests of a program reports the client that has the mistake, and not the one that has the remedy.
import {describe, expect, test} from 'vitest';
import {served} from '../../../library/testing/through-gate.ts';
import {watchCreateRequest} from '../../../server-core/etcdserverpb/watch-messages.ts';
import {Recent} from './program-client.ts';

/** The rules that warn. `body` gets a connection to m1, the cluster, and what makes more connections. */
async function warned(body, members = 1) {
  const run = await served({seed: 1, members}, (clients, cluster) => body(clients.connect('m1'), cluster, clients));
  expect(run.findings).toEqual([]);
  return (run.evidence.warnings ?? []).map(({rule}) => rule);
}

function watch(line, startRevision = 0) {
  const stream = line.stream('Watch/Watch');
  stream.send({create: watchCreateRequest.make({key: 'a', startRevision})});
  return stream;
}

const read = async (line) => (await line.call('KV/Range', {key: 'a'})).header.revision;

async function poll(line, pause) {
  for (let count = 0; count < 600; count++) await read(line).then(pause);
}

async function compactAfterWrites(line) {
  for (const value of ['1', '2', '3']) await line.call('KV/Put', {key: 'a', value});
  await line.call('KV/Compact', {revision: 4});
}

describe('a compacted watch', () => {
  test.each([
    ['nothing', async () => {}, ['watch-not-recovered']],
    ['a new watch alone', async (line) => watch(line), ['watch-not-recovered']],
    ['a read alone', read, ['watch-not-recovered']],
    ['polling', (line, cluster) => poll(line, () => cluster.sleep('50ms')), []],
    ['reads without a pause', (line) => poll(line, () => {}), ['watch-not-recovered']],
    ['a read and a new watch', async (line) => watch(line, (await read(line)) + 1), []],
  ])('that is followed by %s', async (_, recover, rules) => {
    const found = await warned(async (line, cluster) => {
      await compactAfterWrites(line);
      watch(line, 2);
      await cluster.sleep('1s');
      await recover(line, cluster);
      await cluster.sleep('25s');
    });
    expect(found).toEqual(rules);
  });

  test.each([
    ['goes on without a connection', false, ['watch-not-recovered']],
    ['ends', true, []],
  ])('in a process that then %s', async (_, ends, rules) => {
    const found = await warned(async (other, cluster, clients) => {
      const follow = (hasEnded) => cluster.driver.perform({do: 'follow-process', process: 7, hasEnded});
      follow(false);
      await compactAfterWrites(other);
      const line = clients.connect('m1', undefined, 7);
      watch(line, 2);
      await cluster.sleep('1s');
      line.close();
      if (ends) follow(true);
      await cluster.sleep('25s');
    });
    expect(found).toEqual(rules);
  });

  test('is no mistake if the run ends before the client has had time', async () => {
    const found = await warned(async (line, cluster) => {
      await compactAfterWrites(line);
      watch(line, 2);
      await cluster.sleep('2s');
    });
    expect(found).toEqual([]);
  });
});

test.each([
  ['from now', false, ['gap-before-watch']],
  ['from the revision of the read', true, []],
])('a write between a read and a watch %s', async (_, continues, rules) => {
  const found = await warned(async (line, cluster) => {
    const revision = await read(line);
    await cluster.client().put('a', '1');
    watch(line, continues ? revision + 1 : 0);
    await cluster.sleep('6s');
  });
  expect(found).toEqual(rules);
});

test.each([
  [3, []],
  [12, ['hopeless-retries']],
])('a read of a compacted revision that is sent %i times', async (count, rules) => {
  const found = await warned(async (line) => {
    await compactAfterWrites(line);
    for (let sent = 0; sent < count; sent++) await line.call('KV/Range', {key: 'a', revision: 2});
  });
  expect(found).toEqual(rules);
});

async function keptAlive(line, cluster, put) {
  const {id} = await line.call('Lease/LeaseGrant', {ttl: 2});
  await put(id);
  const stream = line.stream('Lease/LeaseKeepAlive');
  stream.send({id});
  await cluster.sleep('100ms');
  return async () => {
    await cluster.sleep('4s');
    stream.send({id});
    await cluster.sleep('100ms');
    expect(stream.messages.at(-1).ttl).toBeLessThanOrEqual(0);
  };
}

test.each([
  ['never', false, ['registration-lost']],
  ['again', true, []],
])('a service whose lease has expired, and which registers %s', async (_, registers, rules) => {
  const found = await warned(async (line, cluster) => {
    const put = (lease) => line.call('KV/Put', {key: '/services/a', lease});
    const expire = await keptAlive(line, cluster, put);
    await expire();
    if (registers) await put((await line.call('Lease/LeaseGrant', {ttl: 60})).id);
    await cluster.sleep('25s');
  });
  expect(found).toEqual(rules);
});

test.each([
  ['a candidate', 'me', ['registration-lost']],
  ['the holder of a mutex', '', []],
])('%s that loses its key, and does not try again', async (_, value, rules) => {
  const found = await warned(async (line, cluster) => {
    const expire = await keptAlive(line, cluster, (lease) => {
      const key = btoa(`/election/${lease}`);
      const compare = [{key, target: 'CREATE', result: 'EQUAL', create_revision: 0}];
      const put = {key, value: btoa(value), lease: BigInt(`0x${lease}`).toString()};
      return line.http('POST', '/v3/kv/txn', JSON.stringify({compare, success: [{request_put: put}]}));
    });
    await expire();
    await cluster.sleep('25s');
  });
  expect(found).toEqual(rules);
});

test.each([
  ['stays', false, ['stays-on-dead-member']],
  ['moves to another member', true, []],
])('a watch on a silent member that %s', async (_, moves, rules) => {
  const found = await warned(async (line, cluster, clients) => {
    const revision = await read(line);
    const first = watch(line, revision + 1);
    await cluster.sleep('100ms');
    await cluster.fault({kind: 'silence-member', hold: '55s'});
    await cluster.sleep('10s');
    if (moves) first.cancel();
    if (moves) watch(clients.connect('m2'), revision + 1);
    await cluster.sleep('44s');
  }, 3);
  expect(found).toEqual(rules);
});

test.each([
  ['has no deadline', false, ['stays-on-dead-member']],
  ['is given up', true, []],
])('a request to a silent member that %s', async (_, givesUp, rules) => {
  const found = await warned(async (line, cluster) => {
    await read(line);
    await cluster.fault({kind: 'silence-member', hold: '55s'});
    const request = line.stream('KV/Range');
    request.send({key: 'a'});
    await cluster.sleep('10s');
    if (givesUp) request.cancel();
    await cluster.sleep('44s');
  }, 3);
  expect(found).toEqual(rules);
});

describe('a write after the lock has expired', () => {
  const txn = (line, compare, put) =>
    line.http('POST', '/v3/kv/txn', JSON.stringify({compare, success: [{request_put: put}]}));
  const isAbsent = [{key: btoa('lock'), target: 'CREATE', result: 'EQUAL', create_revision: 0}];
  const isOwner = [{key: btoa('lock'), target: 'CREATE', result: 'EQUAL', create_revision: 2}];

  test.each([
    ['without a comparison', [], ['write-without-lock']],
    ['that compares the lock', isOwner, []],
  ])('%s', async (_, guard, rules) => {
    const found = await warned(async (line, cluster) => {
      const expire = await keptAlive(line, cluster, (lease) =>
        txn(line, isAbsent, {key: btoa('lock'), lease: BigInt(`0x${lease}`).toString()}),
      );
      const write = () => txn(line, guard, {key: btoa('counter')});
      await write();
      await expire();
      await write();
    });
    expect(found).toEqual(rules);
  });
});

test('the tables of the rules forget their oldest entries', () => {
  const table = new Recent();
  for (let key = 0; key < 5_000; key++) table.set(key, key);
  expect([table.size, table.has(0), table.has(4_999)]).toEqual([1_000, false, true]);
});
