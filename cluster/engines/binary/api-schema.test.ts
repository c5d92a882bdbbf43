import {gzipSync} from 'node:zlib';
import {expect, test} from 'vitest';
import {apiIn, unknownNamesIn} from './api-schema.ts';

const part = (number, ...contents) => {
  const bytes = Buffer.concat(contents.map((one) => Buffer.from(one)));
  const length = bytes.length < 128 ? [bytes.length] : [(bytes.length & 127) | 128, bytes.length >> 7];
  return Buffer.concat([Buffer.from([(number << 3) | 2, ...length]), bytes]);
};
const field = (name, type) => part(2, part(1, name), ...(type === undefined ? [] : [part(6, `.etcdserverpb.${type}`)]));
const method = (name, input) =>
  part(2, part(1, name), part(2, `.etcdserverpb.${input}`), part(3, `.etcdserverpb.${name}Response`));

const DESCRIPTOR = Buffer.concat([
  part(1, 'rpc.proto'),
  part(2, 'etcdserverpb'),
  part(4, part(1, 'RangeRequest'), field('key')),
  part(4, part(1, 'RangeResponse'), field('count'), field('token')),
  part(4, part(1, 'PutRequest'), field('key'), field('ttl')),
  part(4, part(1, 'RequestOp'), field('request_put', 'PutRequest')),
  part(4, part(1, 'TxnRequest'), field('success', 'RequestOp')),
  part(6, part(1, 'KV'), method('Range', 'RangeRequest'), method('Txn', 'TxnRequest'), method('Scan', 'RangeRequest')),
  part(12, 'proto3'),
]);

const compressed = () => Buffer.concat([Buffer.from('1f8b08000000000002ff', 'hex'), gzipSync(DESCRIPTOR).subarray(10)]);
const inBinary = (bytes) =>
  Buffer.concat([Buffer.from('1f8b08000000000002ff0707', 'hex'), bytes, Buffer.from('other data')]);

test.each([
  ['as it is', DESCRIPTOR],
  ['compressed', compressed()],
])('a descriptor %s shows a new RPC, a new field inside a request, and one of a response', (_, bytes) => {
  expect(unknownNamesIn(apiIn(inBinary(bytes)))).toEqual(['KV/Scan', 'PutRequest.ttl', 'RangeResponse.token']);
});

test('a binary without descriptors has no answer', () => {
  expect(apiIn(inBinary(Buffer.alloc(0)))).toBeUndefined();
});
