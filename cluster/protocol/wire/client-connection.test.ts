// The calls that are read from a connection do not depend on how its bytes are cut.
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {concatBytes, toBytes} from '../../../base/byte-string.ts';
import {RPCS} from '../../../server-core/etcdserverpb/rpc.ts';
import {ClientConnection} from './client-connection.ts';
import {encodeHeader} from './header-block.ts';
import {encodeFrames, FLAG, FRAME, PREFACE, writeUint32} from './http2-frames.ts';

const PUT = '/etcdserverpb.KV/Put';
const WATCH = '/etcdserverpb.Watch/Watch';

type Turn = readonly ['fromClient' | 'fromServer', Uint8Array];

function read(turns: readonly Turn[], size = Number.POSITIVE_INFINITY) {
  const seen = [];
  const note = (payload) => void seen.push(payload);
  const connection = new ClientConnection({sent: note, received: note}, (bytes) => bytes.toReversed());
  for (const [direction, bytes] of turns)
    for (let at = 0; at < bytes.length; at += size) connection[direction](bytes.subarray(at, at + size));
  return seen;
}

const frame = (type, flags, stream, body) => encodeFrames([{type, flags, stream, body}]);

function headers(stream, fields, flags = 0) {
  const block = Object.entries(fields).map(([name, value]) => encodeHeader(name, value));
  return frame(FRAME.headers, FLAG.endHeaders | flags, stream, toBytes(block.join('')));
}

function message(stream, codec, fields, isCompressed = false) {
  const bytes = codec.encode({...codec.decode(new Uint8Array()), ...fields});
  const prefix = writeUint32(Uint8Array.of(isCompressed ? 1 : 0, 0, 0, 0, 0), 1, bytes.length);
  return frame(FRAME.data, 0, stream, concatBytes([prefix, isCompressed ? bytes.toReversed() : bytes]));
}

const status = (stream, code, text = '') =>
  headers(stream, {'grpc-status': code, 'grpc-message': text}, FLAG.endStream);

const GRPC: readonly Turn[] = [
  ['fromServer', frame(FRAME.settings, 0, 0, new Uint8Array())],
  ['fromClient', toBytes(PREFACE)],
  ['fromClient', headers(1, {':path': PUT, token: 'abc.1'})],
  ['fromClient', headers(3, {':path': WATCH, hasleader: 'true'})],
  ['fromClient', headers(5, {':path': '/other.Service/Call'})],
  ['fromClient', message(1, RPCS[PUT].request, {key: 'a', value: '1'}, true)],
  ['fromServer', message(1, RPCS[PUT].response, {})],
  ['fromServer', message(3, RPCS[WATCH].response, {created: true})],
  ['fromServer', status(5, '12')],
  ['fromServer', status(1, '0')],
  ['fromClient', concatBytes([headers(7, {':path': PUT}), message(7, RPCS[PUT].request, {key: 'b'})])],
  ['fromServer', status(7, '14', 'etcdserver: no%20leader')],
  ['fromClient', frame(FRAME.reset, 0, 3, new Uint8Array(4))],
  ['fromServer', message(3, RPCS[WATCH].response, {canceled: true})],
];

test('gRPC gives calls with their metadata, responses, errors and cancellations', async () => {
  const whole = read(GRPC);
  expect(whole).toMatchObject([
    {kind: 'open', id: 3, method: WATCH, metadata: {requiresLeader: true}},
    {kind: 'call', id: 1, method: PUT, request: {key: 'a', value: '1'}, metadata: {token: 'abc.1'}},
    {kind: 'message', id: 3, message: {created: true}},
    {kind: 'reply', id: 1},
    {kind: 'call', id: 7, request: {key: 'b'}},
    {kind: 'failure', id: 7, error: {code: 'Unavailable', message: 'etcdserver: no leader'}},
    {kind: 'cancel', id: 3},
  ]);
  const property = fc.property(fc.integer({min: 1, max: 40}), (size) => void expect(read(GRPC, size)).toEqual(whole));
  await fc.assert(property, {seed: 1, numRuns: 20});
});

test('HTTP gives one request after the other, and a response in parts', () => {
  const turns = [
    ['fromClient', 'POST /v3/kv/put HTTP/1.1\r\nContent-Length: 2\r\n\r\n{}'],
    ['fromServer', 'HTTP/1.1 400 Bad Request\r\nContent-Length: 2\r\n\r\nno'],
    ['fromClient', 'GET /v2/keys/a?wait=true HTTP/1.1\r\n\r\n'],
    ['fromServer', 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n'],
    ['fromServer', '2\r\n{}\r\n0\r\n\r\n'],
  ];
  expect(read(turns.map(([direction, text]) => [direction, toBytes(text)]))).toMatchObject([
    {kind: 'http', id: 1, method: 'POST', path: '/v3/kv/put', body: '{}'},
    {kind: 'http-reply', id: 1, status: 400, body: 'no'},
    {kind: 'http', id: 2, method: 'GET'},
    {kind: 'http-reply', id: 2, status: 200, isOpen: true},
    {kind: 'message', id: 2, message: {body: '{}'}},
    {kind: 'end', id: 2},
  ]);
});

test('TLS is named as the reason why nothing can be read', () => {
  expect(() => read([['fromClient', Uint8Array.of(0x16, 3, 1)]])).toThrow('TLS');
});
