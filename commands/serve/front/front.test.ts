// commands/serve/front/front.test.ts: real sockets in front of a simulated member. Expected statuses are those of real etcd 3.4.23, 3.5.16 and 3.6.14.
import {once} from 'node:events';
import {existsSync, mkdtempSync, rmSync} from 'node:fs';
import {get} from 'node:http';
import {connect} from 'node:net';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {gunzipSync, gzipSync} from 'node:zlib';
import {afterAll, beforeAll, describe, expect, onTestFinished, test, vi} from 'vitest';
import {InputError} from '../../../base/input-error.ts';
import {Random} from '../../../base/random.ts';
import {WireWriter} from '../../../base/wire.ts';
import {OUTSIDE_HOST} from '../../../cluster/clients/outside/gate.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {Front} from './front.ts';
import {callOf, encoded, endOf, frameOf, fronted, messagesIn, sessionTo, streamOf} from './testing/fronted.ts';

const [PUT, RANGE, WATCH] = ['/etcdserverpb.KV/Put', '/etcdserverpb.KV/Range', '/etcdserverpb.Watch/Watch'];
const GZIP = {'grpc-encoding': 'gzip'};
const put = encoded(PUT, {key: 'a', value: 'b'});
const until = (holds) => vi.waitUntil(holds, {timeout: 100_000, interval: 2});
const portOf = (url) => Number(new URL(url).port);

function field(number, bytes) {
  const writer = new WireWriter();
  writer.bytes(number, Buffer.from(bytes));
  return writer.finish();
}
const watchOf = (key) => frameOf(field(1, field(1, key)));
const withUnknown = Buffer.concat([put, field(99, 'x'.repeat(1_600_000))]);

async function started(options) {
  const served = await fronted(options);
  onTestFinished(served.close);
  return served;
}

const bodyOf = (options) =>
  new Promise((resolve, reject) => {
    get(options, async (response) => resolve(Buffer.concat(await response.toArray()).toString())).on('error', reject);
  });

describe('one member', () => {
  let served: Awaited<ReturnType<typeof fronted>>;
  beforeAll(async () => {
    served = await fronted();
  });
  afterAll(() => served.close());

  const tooLong = Buffer.from([0, 0xff, 0xff, 0xff, 0xff]);
  const big = 'x'.repeat(3_000_000);
  test.each([
    ['a put', PUT, [frameOf(put)], {}, '0'],
    ['a put in single bytes', PUT, [...frameOf(put)].map((byte) => Buffer.from([byte])), {}, '0'],
    ['no message', PUT, [], {}, '2 EOF'],
    ['half a message', PUT, [frameOf(put).subarray(0, 7)], {}, '2 unexpected EOF'],
    ['two messages', PUT, [frameOf(put), frameOf(put)], {}, '0'],
    ['a length of 4 GB', PUT, [tooLong], {}, '8 grpc: received message larger than max (4294967295 vs. 2097152)'],
    ['a watch of 3 MB', WATCH, [watchOf(big)], {}, '8 grpc: received message larger than max (3000010 vs. 2097152)'],
    ['a long unknown field', PUT, [frameOf(withUnknown)], {}, '3 etcdserver: request is too large'],
    ['the same in a read', RANGE, [frameOf(withUnknown)], {}, '0'],
    ['no protobuf', PUT, [frameOf(Buffer.from([10, 200]))], {}, /^13 grpc: error unmarshalling request: /],
    ['none on a stream', WATCH, [frameOf(Buffer.from([10, 200]))], {}, /^13 grpc: failed to unmarshal the received/],
    ['no gzip', PUT, [frameOf(put, 1)], GZIP, '13 grpc: failed to decompress the message: gzip: invalid header'],
    ['gzip that grows', PUT, [frameOf(gzipSync(big), 1)], GZIP, /^8 .* after decompression larger than max 2097152/],
    ['snappy', PUT, [frameOf(put, 1)], {'grpc-encoding': 'snappy'}, /^12 grpc: Decompressor is not installed/],
    ['a wrong flag', PUT, [frameOf(put, 2)], {}, '13 grpc: received unexpected payload format 2'],
    ['a wrong timeout', PUT, [frameOf(put)], {'grpc-timeout': '1x'}, /^13 malformed grpc-timeout: .* not recognized/],
    ['a watch with a timeout', WATCH, [watchOf('a')], {'grpc-timeout': '20m'}, '4 context deadline exceeded'],
    ['another method', '/etcdserverpb.KV/No', [], {}, '12 unknown method No for service etcdserverpb.KV'],
    ['another service', '/a.B/C', [], {}, '12 unknown service a.B'],
  ])('answers %s', async (_, path, chunks, headers, expected) => {
    const stream = streamOf(await sessionTo(served.url), path, headers);
    for (const chunk of chunks) stream.write(chunk);
    const {status} = await endOf(stream.end());
    if (typeof expected === 'string') expect(status).toBe(expected);
    else expect(status).toMatch(expected);
  });

  test('answers gzip with gzip', async () => {
    const stream = streamOf(await sessionTo(served.url), PUT, GZIP).end(frameOf(gzipSync(put), 1));
    const {messages} = await endOf(stream);
    expect(RPCS[PUT].response.decode(gunzipSync(messages[0])).header.revision).toBeGreaterThan(1);
  });

  test('ends a call that waits when its time is over', async () => {
    const session = await sessionTo(served.url);
    const lock = async (headers) => {
      const grant = '/etcdserverpb.Lease/LeaseGrant';
      const {id} = RPCS[grant].response.decode((await callOf(session, grant, {ttl: 1000})).messages[0]);
      return (await callOf(session, '/v3lockpb.Lock/Lock', {name: 'l', lease: id}, headers)).status;
    };
    expect([await lock({}), await lock({'grpc-timeout': '50m'})]).toEqual(['0', '4 context deadline exceeded']);
  });

  test('serves HTTP in both versions', async () => {
    expect(await bodyOf(`${served.url}/version`)).toContain('"etcdserver":"3.6.14"');
    const chunks = await (await sessionTo(served.url)).request({':path': '/version'}).toArray();
    expect(Buffer.concat(chunks).toString()).toContain('"etcdserver":"3.6.14"');
  });

  test('sends a client away that pings too often', async () => {
    const session = await sessionTo(served.url);
    const ping = () => session.destroyed || session.closed || session.ping((error) => error ?? ping());
    const sent = new Promise((resolve) => session.on('goaway', (code, _, reason) => resolve(`${code} ${reason}`)));
    ping();
    expect(await sent).toBe('11 too_many_pings');
  });

  test('survives random bytes, also inside HTTP/2', async () => {
    const random = Random.fromSeed(1);
    const bytes = (count) => Buffer.from(Array.from({length: count}, () => random.below(256)));
    const frame = () => {
      const length = [0, 4, 5, 8, 30][random.below(5)];
      const head = [0, 0, length, random.below(10), random.below(64), 0, 0, 0, random.below(4)];
      return Buffer.concat([Buffer.from(head), bytes(length)]);
    };
    const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\x04\0\0\0\0\0';
    const starts = [
      '',
      '\x16\x03\x01',
      'POST /v3/kv/put HTTP/1.1\r\ntransfer-encoding: chunked\r\n\r\n',
      preface,
      preface,
    ];
    const sockets = Array.from({length: 100}, (_, index) => {
      const socket = connect(portOf(served.url), '127.0.0.1').on('error', () => undefined);
      socket.write(Buffer.concat([Buffer.from(starts[index % 5], 'latin1'), frame(), frame(), frame()]));
      socket.once('data', () => socket.end());
      socket.setTimeout(200, () => socket.destroy());
      return new Promise((resolve) => socket.on('close', resolve));
    });
    await Promise.all(sockets);
    expect((await callOf(await sessionTo(served.url), PUT, {key: 'a'})).status).toBe('0');
  });

  test('names a port that is in use', async () => {
    const second = new Front(() => undefined).listen('m2', 'client', served.url);
    const message = `cannot listen on ${served.url}: it is in use; end the program that has it, or choose another`;
    await expect(second).rejects.toEqual(new InputError(message));
  });
});

test('3.4 has no gzip, and drops unknown fields', async () => {
  const session = await sessionTo((await started({release: '3.4.23'})).url);
  const statusOf = async (bytes, headers) => (await endOf(streamOf(session, PUT, headers).end(bytes))).status;
  expect(await statusOf(frameOf(gzipSync(put), 1), GZIP)).toMatch(/^12 grpc: Decompressor is not installed/);
  expect(await statusOf(frameOf(withUnknown))).toBe('0');
});

test('a watcher that does not read becomes a slow watcher, and later gets every event', async () => {
  const {url, inputs} = await started();
  const session = await sessionTo(url);
  const watch = streamOf(await sessionTo(url), WATCH);
  watch.write(watchOf('a'));
  await once(watch, 'response');
  const request = {key: 'a', value: 'x'.repeat(8000)};
  for (let round = 0; round < 8; round++)
    await Promise.all(Array.from({length: 50}, () => callOf(session, PUT, request)));
  const slowCount = async () =>
    /^etcd_debugging_mvcc_slow_watcher_total (\d+)/m.exec(await bodyOf(`${url}/metrics`))[1];
  expect(await slowCount()).toBe('1');
  const credited = inputs.reduce((sum, input) => sum + (input.t === 'credit' ? input.bytes : 0), 0);
  expect(credited).toBeLessThan(500_000);
  const chunks = [];
  watch.on('data', (chunk) => chunks.push(chunk));
  const revisions = () =>
    messagesIn(Buffer.concat(chunks)).flatMap((one) =>
      RPCS[WATCH].response.decode(one).events.map(({kv}) => kv.modRevision),
    );
  await until(() => chunks.reduce((sum, {length}) => sum + length, 0) > 400 * 8000 && revisions().length === 400);
  expect(revisions()).toEqual(Array.from({length: 400}, (_, index) => index + 2));
  expect(await slowCount()).toBe('0');
});

test('a client that sends requests and does not read loses its connection, and the others keep theirs', async () => {
  const {url} = await started({heldBytesMax: 2_000_000});
  const [good, bad] = [await sessionTo(url), await sessionTo(url)];
  await callOf(good, PUT, {key: 'a', value: 'x'.repeat(500_000)});
  for (let count = 0; count < 10; count++) streamOf(bad, RANGE).end(frameOf(encoded(RANGE, {key: 'a'})));
  await until(() => bad.destroyed);
  for (let count = 0; count < 10; count++) expect((await callOf(good, RANGE, {key: 'a'})).status).toBe('0');
});

test('--max-concurrent-streams is a setting of HTTP/2', async () => {
  const {url} = await started({flags: {'max-concurrent-streams': '3'}});
  expect((await sessionTo(url)).remoteSettings.maxConcurrentStreams).toBe(3);
  await expect(started({flags: {'max-concurrent-streams': 'x'}})).rejects.toThrow('give a whole number');
});

describe('faults', () => {
  /** Sends a ping, and lets 200 ms pass for the member. */
  async function ping({cluster}, session) {
    const seen = {answer: 'none'};
    session.ping((error) => (seen.answer = error === null ? 'pong' : 'closed'));
    const endUs = cluster.nowUs() + 200_000;
    await until(() => cluster.nowUs() > endUs);
    return seen;
  }

  function pause(cluster) {
    cluster.signal('m1', 'SIGSTOP');
    return () => cluster.signal('m1', 'SIGCONT');
  }

  test.each([
    ['paused', pause],
    ['cut off', (cluster) => cluster.network.cut([['m1', OUTSIDE_HOST]]).lift],
  ])('a member that is %s answers no ping and no new connection until that ends', async (_, begin) => {
    const served = await started();
    const session = await sessionTo(served.url);
    const end = begin(served.cluster);
    let isConnected = false;
    void sessionTo(served.url).then(() => (isConnected = true));
    const seen = await ping(served, session);
    expect([seen.answer, isConnected]).toEqual(['none', false]);
    end();
    await until(() => seen.answer === 'pong' && isConnected);
  });

  test('a request to a paused member is an input when it is sent, and is answered later', async () => {
    const {cluster, inputs, url} = await started();
    const session = await sessionTo(url);
    const end = pause(cluster);
    const answered = callOf(session, PUT, {key: 'a'});
    await until(() => inputs.some(({t}) => t === 'call'));
    end();
    expect((await answered).status).toBe('0');
  });

  test('after a power cut a connection is silent, and is reset when the machine is back', async () => {
    const served = await started();
    const session = await sessionTo(served.url);
    served.cluster.machines.machine('m1').powerOff();
    const seen = await ping(served, session);
    expect(seen.answer).toBe('none');
    served.start();
    await until(() => seen.answer === 'closed');
    expect((await callOf(await sessionTo(served.url), PUT, {key: 'a'})).status).toBe('0');
  });

  test('a killed member refuses connections, and has its port again after a start', async () => {
    const {url, cluster, start} = await started();
    const session = await sessionTo(url);
    const closed = new Promise((resolve) => session.on('close', resolve));
    cluster.signal('m1', 'SIGKILL');
    await expect(bodyOf(url)).rejects.toMatchObject({code: 'ECONNREFUSED'});
    await closed;
    start();
    expect(await bodyOf(`${url}/health`)).toContain('"health":"true"');
  });

  test('a member that stops sends GOAWAY', async () => {
    const {url, cluster} = await started();
    const session = await sessionTo(url);
    const watch = streamOf(session, WATCH);
    watch.write(watchOf('a'));
    await once(watch, 'response');
    cluster.signal('m1', 'SIGTERM');
    expect((await once(session, 'goaway')).slice(0, 2)).toEqual([0, 1]);
  });
});

test('listens on a Unix socket, and removes it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'));
  onTestFinished(() => rmSync(folder, {recursive: true}));
  const socketPath = join(folder, 'etcd:0');
  const {url, close} = await started({url: `unix://${socketPath}`});
  expect(url).toBe(`unix://${socketPath}`);
  expect(await bodyOf({socketPath, path: '/version'})).toContain('3.6.14');
  close();
  expect(existsSync(socketPath)).toBe(false);
});
