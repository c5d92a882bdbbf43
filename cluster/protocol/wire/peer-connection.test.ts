import {expect, test} from 'vitest';
import {bigEndian, concatBytes, toBytes} from '../../../base/byte-string.ts';
import {toMemberId} from '../../../base/ids.ts';
import {encodeEntry, encodeMessage} from '../../../server-core/raftpb/codec.ts';
import {type Message, makeEntry, makeMessage} from '../../../server-core/raftpb/types.ts';
import {PeerConnection} from './peer-connection.ts';

const ENDS = {from: toMemberId(1), to: toMemberId(2), term: 3};
const VOTE = makeMessage({type: 'MsgVote', ...ENDS});
const OK = toBytes('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n');

const entry = (index: number) => makeEntry({index, term: 3, data: toBytes(`entry ${index}`)});
const sized = (bytes: Uint8Array) => concatBytes([bigEndian(0, bytes.length), bytes]);
const chunk = (bytes: Uint8Array) => concatBytes([toBytes(`${bytes.length.toString(16)}\r\n`), bytes, toBytes('\r\n')]);
const get = (path: string) => toBytes(`GET ${path} HTTP/1.1\r\nHost: m1:2380\r\n\r\n`);

function inPortions(size: number, parts: readonly Uint8Array[], read: (bytes: Uint8Array) => Message[]): Message[] {
  const bytes = concatBytes(parts);
  const messages: Message[] = [];
  for (let at = 0; at < bytes.length; at += size) messages.push(...read(bytes.subarray(at, at + size)));
  return messages;
}

test.each([1, 7, 1_000])('a stream of messages follows a refused one, in portions of %i bytes', (size) => {
  const connection = new PeerConnection();
  const exchange = (...response: Uint8Array[]) => {
    inPortions(size, [get('/raft/stream/message/2')], (bytes) => connection.fromDialer(bytes));
    return inPortions(size, response, (bytes) => connection.fromListener(bytes));
  };
  expect(exchange(toBytes('HTTP/1.1 404 Not Found\r\nContent-Length: 14\r\n\r\nunknown sender'))).toEqual([]);
  const body = concatBytes([makeMessage({type: 'MsgHeartbeat'}), VOTE].map((one) => sized(encodeMessage(one))));
  expect(exchange(OK, chunk(body.subarray(0, 11)), chunk(body.subarray(11)))).toEqual([VOTE]);
});

test.each([1, 1_000])('short appends continue the last whole one, in portions of %i bytes', (size) => {
  const connection = new PeerConnection();
  connection.fromDialer(get('/raft/stream/msgapp/2'));
  const append = (index: number, count: number, commit: number, logTerm = 3) => {
    const entries = Array.from({length: count}, (_, at) => entry(index + 1 + at));
    return makeMessage({type: 'MsgApp', ...ENDS, index, logTerm, entries, commit});
  };
  const short = ({entries, commit}: Message) => [
    Uint8Array.of(1),
    bigEndian(0, entries.length),
    ...entries.map((one) => sized(encodeEntry(one))),
    bigEndian(0, commit),
  ];
  const [whole, ...rest] = [append(4, 1, 4, 2), append(5, 2, 5), append(7, 0, 7)] as const;
  const body = concatBytes([Uint8Array.of(0, 2), sized(encodeMessage(whole)), ...rest.flatMap(short)]);
  expect(inPortions(size, [OK, chunk(body)], (bytes) => connection.fromListener(bytes))).toEqual([whole, ...rest]);
});

test.each([1, 1_000])('posted snapshots and messages share a connection, in portions of %i bytes', (size) => {
  const connection = new PeerConnection();
  const post = (path: string, header: string, ...body: Uint8Array[]) =>
    inPortions(size, [toBytes(`POST ${path} HTTP/1.1\r\n${header}\r\n\r\n`), ...body], (one) =>
      connection.fromDialer(one),
    );
  const snapshot = makeMessage({type: 'MsgSnap', ...ENDS});
  const chunks = [sized(encodeMessage(snapshot)), new Uint8Array(300).fill(9), new Uint8Array(0)].map(chunk);
  expect(post('/raft/snapshot', 'Transfer-Encoding: chunked', ...chunks)).toEqual([snapshot]);
  expect(post('/leases', 'Content-Length: 2', Uint8Array.of(8, 1))).toEqual([]);
  expect(post('/raft', `Content-Length: ${encodeMessage(VOTE).length}`, encodeMessage(VOTE))).toEqual([VOTE]);
});

test('TLS cannot be read', () => {
  expect(() => new PeerConnection().fromDialer(Uint8Array.of(0x16, 3, 1))).toThrow('uses TLS');
});
