// Our payloads against Node's own servers for HTTP/2 and HTTP/1, which enforce the protocols and their flow control.
import {once} from 'node:events';
import {createServer} from 'node:http';
import type {ServerHttp2Stream} from 'node:http2';
import {constants, createServer as createHttp2Server, type IncomingHttpHeaders} from 'node:http2';
import type {AddressInfo, Server} from 'node:net';
import {expect, onTestFinished, test} from 'vitest';
import {until} from '../../../base/env/fiber.ts';
import type {Connection} from '../../../base/env/network.ts';
import {Random} from '../../../base/random.ts';
import {type ClientPayload, clientFrame, clientPayloadOf} from '../../../server-core/api/payloads.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {RealHost} from '../../engines/real/real-host.ts';
import {bytesMessage, bytesOf} from './wire-bytes.ts';

const PUT = '/etcdserverpb.KV/Put';
const WATCH = '/etcdserverpb.Watch/Watch';
const OK = {'grpc-status': '0'};

interface Client {
  readonly connection: Connection;
  send(payload: ClientPayload): void;
  /** Undefined at the end of the connection. */
  next(): Promise<ClientPayload | undefined>;
}

async function connect(server: Server, isHttpOnly = false): Promise<Client> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const host = new RealHost({
    name: 'client',
    random: Random.fromSeed(1),
    addressOf: async () => address,
    isHttpOnly: () => isHttpOnly,
    failed: (error) => {
      throw error;
    },
  });
  onTestFinished(() => {
    host.close();
    server.close();
  });
  const connection = await new Promise<Connection>((done) =>
    host.spawn('dial', function* (env) {
      done(yield* env.network.dial('m1:2379', 60_000_000));
    }),
  );
  const next = (): Promise<ClientPayload | undefined> =>
    new Promise((done) =>
      host.spawn('read', function* () {
        const frame = yield* until(connection.receive);
        done(frame && clientPayloadOf(frame));
      }),
    );
  expect(await next()).toEqual({kind: 'settings'});
  return {connection, next, send: (payload) => expect(connection.trySend(clientFrame(payload, 0))).toBe(true)};
}

function grpc(
  serve: (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void,
  settings = {},
): Promise<Client> {
  const server = createHttp2Server({paddingStrategy: constants.PADDING_STRATEGY_ALIGNED, settings});
  server.on('stream', (stream: ServerHttp2Stream, headers) =>
    serve(
      stream.on('error', () => undefined),
      headers,
    ),
  );
  return connect(server);
}

function echo(stream: ServerHttp2Stream): void {
  stream.respond({':status': 200}, {waitForTrailers: true});
  stream.on('wantTrailers', () => stream.sendTrailers(OK)).pipe(stream);
}

const filled = (size: number): Buffer => Buffer.alloc(size, `${size} bytes`);
const raw = (size: number): object => bytesMessage(filled(size));
const call = (id: number, size = 1): ClientPayload => ({kind: 'call', id, method: PUT, request: raw(size)});

function bytesIn(payload: ClientPayload | undefined): Buffer {
  const message = payload?.kind === 'reply' ? payload.response : payload?.kind === 'message' ? payload.message : {};
  return Buffer.from(bytesOf(message) ?? 'no message');
}

test('concurrent calls of any size pass the windows in both directions', async () => {
  const client = await grpc(echo);
  const sizes = [0, 1, 16_379, 16_380, 65_531, 2_000_000, 300_000];
  for (const [id, size] of sizes.entries()) client.send(call(id, size));
  const intact: number[] = [];
  for (const _ of sizes) {
    const reply = await client.next();
    if (reply?.kind === 'reply' && bytesIn(reply).equals(filled(sizes[reply.id] ?? 0))) intact.push(reply.id);
  }
  expect(intact.sort()).toEqual([...sizes.keys()]);
});

test('metadata arrives, and an error without a body is decoded, also from several frames', async () => {
  const client = await grpc((stream, {token, hasleader, ':path': path}) => {
    const message = `100%25 %C3%A9 %zz ${path} ${hasleader} ${token}`;
    stream.respond({':status': 200, 'grpc-status': '9', 'grpc-message': message}, {endStream: true});
  });
  for (const [id, token] of ['a.1', 'a.1', 'Z~'.repeat(10_000)].entries()) {
    client.send({kind: 'call', id, method: PUT, request: raw(1), metadata: {token, requiresLeader: true}});
    const error = {kind: 'error', code: 'FailedPrecondition', message: `100% é %zz ${PUT} true ${token}`};
    expect(await client.next()).toEqual({kind: 'failure', id, error});
  }
});

test('a stream passes messages with fields, and ends after a half-close', async () => {
  const client = await grpc(echo);
  const method = '/etcdserverpb.Lease/LeaseKeepAlive';
  const message = RPCS[method].request.decode(new Uint8Array(0));
  client.send({kind: 'open', id: 4, method});
  client.send({kind: 'message', id: 4, message});
  expect(await client.next()).toEqual({
    kind: 'message',
    id: 4,
    message: RPCS[method].response.decode(new Uint8Array(0)),
  });
  client.send({kind: 'half-close', id: 4});
  expect(await client.next()).toEqual({kind: 'end', id: 4});
});

test('a stream with a window gets one whole message for its credit, and holds up no other', async () => {
  const client = await grpc(echo);
  client.send({kind: 'open', id: 1, method: WATCH});
  client.send({kind: 'open', id: 2, method: WATCH, windowBytes: 100});
  for (const size of [5_000, 6_000]) client.send({kind: 'message', id: 2, message: raw(size)});
  expect(bytesIn(await client.next())).toEqual(filled(5_000));
  client.send({kind: 'message', id: 1, message: raw(200_000)});
  expect(await client.next()).toMatchObject({kind: 'message', id: 1});
  client.send(call(3, 200_000));
  expect(await client.next()).toMatchObject({kind: 'reply', id: 3});
  client.send({kind: 'credit', id: 2, bytes: 5_000});
  expect(bytesIn(await client.next())).toEqual(filled(6_000));
});

test('the server learns of a call that is cancelled or expires, and the client of one that is refused', async () => {
  const codes: number[] = [];
  const client = await grpc((stream) => {
    stream.on('close', () => codes.push(stream.rstCode));
    if (stream.id === 5) stream.close(constants.NGHTTP2_REFUSED_STREAM);
  });
  for (const id of [1, 2, 3]) client.send(call(id));
  expect(await client.next()).toMatchObject({kind: 'failure', id: 3, error: {code: 'Unavailable'}});
  client.send({kind: 'cancel', id: 1});
  client.send({kind: 'expire', id: 2});
  expect(await client.next()).toMatchObject({kind: 'failure', id: 2, error: {code: 'DeadlineExceeded'}});
  await expect.poll(() => codes.filter((code) => code === constants.NGHTTP2_CANCEL), {timeout: 30_000}).toHaveLength(2);
});

test('a stopping server finishes the calls that it names, after its ping was answered', async () => {
  const client = await grpc((stream) => {
    if (stream.id !== 1) return;
    stream.session?.goaway(0, 1);
    stream.session?.ping(() => echo(stream));
  });
  for (const id of [10, 20]) client.send(call(id));
  expect(await client.next()).toEqual({kind: 'goaway', lastId: 19});
  expect(await client.next()).toMatchObject({kind: 'reply', id: 10});
  expect([await client.next(), client.connection.ending]).toEqual([undefined, 'closed']);
});

test("calls above the server's limit of streams wait in order, and the server never sees one that gave up", async () => {
  const seen: number[] = [];
  const client = await grpc(
    (stream) => {
      seen.push(stream.id ?? 0);
      echo(stream);
    },
    {maxConcurrentStreams: 1},
  );
  client.send({kind: 'open', id: 1, method: WATCH});
  client.send(call(2, 200_000));
  client.send(call(3));
  client.send({kind: 'open', id: 4, method: WATCH, windowBytes: 100});
  client.send({kind: 'message', id: 4, message: raw(50)});
  client.send({kind: 'expire', id: 3});
  expect(await client.next()).toMatchObject({kind: 'failure', id: 3, error: {code: 'DeadlineExceeded'}});
  client.send({kind: 'half-close', id: 1});
  expect(await client.next()).toEqual({kind: 'end', id: 1});
  expect(bytesIn(await client.next())).toEqual(filled(200_000));
  expect(bytesIn(await client.next())).toEqual(filled(50));
  expect(seen).toEqual([1, 3, 7]);
});

test('a call that waits for a stream is unprocessed when the server begins to stop', async () => {
  const stopping = (stream: ServerHttp2Stream): void => {
    stream.session?.goaway(0, 2 ** 31 - 1);
    stream.session?.ping(() => echo(stream));
  };
  const client = await grpc(stopping, {maxConcurrentStreams: 1});
  for (const id of [10, 20]) client.send(call(id));
  expect(await client.next()).toEqual({kind: 'goaway', lastId: 19});
  expect(await client.next()).toMatchObject({kind: 'reply', id: 10});
});

test('a keep-alive ping is answered on the same connection', async () => {
  const client = await grpc(echo);
  client.send({kind: 'http', id: 1, method: 'GET', path: '/version', isPing: true});
  expect(await client.next()).toMatchObject({kind: 'http-reply', id: 1});
});

test('HTTP responses come whole or in parts, and one that breaks off breaks the connection', async () => {
  let breakOff = (): void => undefined;
  const server = createServer((request, response) => {
    if (request.method === 'GET') return void response.end(request.url);
    response.writeHead(201, {'X-Etcd-Index': '7', 'X-Other': '1'});
    request.on('data', (body) => response.write(body));
    breakOff = () => response.destroy();
  });
  const client = await connect(server, true);
  client.send(call(1));
  expect(await client.next()).toMatchObject({kind: 'failure', id: 1, error: {code: 'Unavailable'}});
  client.send({kind: 'http', id: 2, method: 'GET', path: '/health?a'});
  expect(await client.next()).toEqual({kind: 'http-reply', id: 2, status: 200, body: '/health?a'});
  client.send({kind: 'http', id: 3, method: 'PUT', path: '/', headers: {}, body: 'é'});
  const headers = {'x-etcd-index': '7'};
  expect(await client.next()).toEqual({kind: 'http-reply', id: 3, status: 201, headers, body: '', isOpen: true});
  expect(await client.next()).toEqual({kind: 'message', id: 3, message: {body: 'é'}});
  breakOff();
  expect([await client.next(), client.connection.ending]).toEqual([undefined, 'reset']);
});
