// The readers of HTTP/1, HTTP/2 and HPACK give the same result however the bytes are cut, and reject what is malformed.
import * as fc from 'fast-check';
import huffman from 'hpack.js/lib/hpack/huffman.js';
import {expect, test} from 'vitest';
import {concatBytes, fromBytes, fromUtf8Text, toBytes} from '../../../base/byte-string.ts';
import {NO_BYTES, ProtocolError} from './byte-queue.ts';
import {encodeHeader, HeaderDecoder} from './header-block.ts';
import {encodeRequest, ResponseReader} from './http1.ts';
import {encodeFrames, FLAG, FRAME, FrameReader, type Http2Frame} from './http2-frames.ts';

const SEEDED = {seed: 38, numRuns: 200};
const cutSizes = fc.array(fc.oneof(fc.integer({min: 1, max: 12}), fc.integer({min: 1, max: 900})), {minLength: 1});
const byteString = fc.uint8Array({maxLength: 400, size: 'max'}).map((bytes) => fromBytes(bytes));

function cut(bytes: Uint8Array, sizes: readonly number[]): Uint8Array[] {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += chunks.at(-1)?.length ?? 0) {
    chunks.push(bytes.subarray(at, at + (sizes[chunks.length % sizes.length] ?? 1)));
  }
  return chunks;
}

function readFrames(chunks: readonly Uint8Array[]): [number, number, string][] {
  const reader = new FrameReader();
  const frames: [number, number, string][] = [];
  for (const chunk of chunks) {
    reader.push(chunk);
    for (let frame = reader.next(); frame !== undefined; frame = reader.next()) {
      frames.push([frame.type, frame.stream, fromBytes(frame.body)]);
    }
  }
  return frames;
}

test('frames arrive without padding and priority, and headers with their continuations', async () => {
  const sent = fc.record({
    type: fc.constantFrom<number>(FRAME.data, FRAME.headers),
    stream: fc.integer({min: 1, max: 2 ** 31 - 1}),
    parts: fc.array(byteString, {minLength: 1, maxLength: 3}),
    padding: fc.option(fc.nat(255), {nil: undefined}),
    hasPriority: fc.boolean(),
  });
  const property = fc.property(fc.array(sent), cutSizes, (all, sizes) => {
    const frames = all.flatMap(({type, stream, parts, padding, hasPriority}): Http2Frame[] => {
      const isHeaders = type === FRAME.headers;
      const [first = '', ...others] = isHeaders ? parts : [parts.join('')];
      const priority = isHeaders && hasPriority ? '12345' : '';
      const body = padding === undefined ? priority + first : `${String.fromCharCode(padding)}${priority}${first}`;
      const flags = (padding === undefined ? 0 : FLAG.padded) | (priority === '' ? 0 : FLAG.priority);
      const endFlag = (index: number): number => (isHeaders && index === others.length ? FLAG.endHeaders : 0);
      return [
        {type, flags: flags | endFlag(0), stream, body: toBytes(body + '\0'.repeat(padding ?? 0))},
        ...others.map((part, i) => ({type: FRAME.continuation, flags: endFlag(i + 1), stream, body: toBytes(part)})),
      ];
    });
    const expected = all.map(({type, stream, parts}) => [type, stream, parts.join('')]);
    expect(readFrames(cut(encodeFrames(frames), sizes))).toEqual(expected);
  });
  await fc.assert(property, SEEDED);
});

test.each<[string, [number, number, string][]]>([
  ['more padding than bytes', [[FRAME.data, FLAG.padded, '\x05ab']]],
  ['a continuation of nothing', [[FRAME.continuation, FLAG.endHeaders, '']]],
  [
    'data within headers',
    [
      [FRAME.headers, 0, ''],
      [FRAME.data, 0, ''],
    ],
  ],
])('a frame is rejected: %s', (_, frames) => {
  const bytes = encodeFrames(frames.map(([type, flags, body]) => ({type, flags, stream: 1, body: toBytes(body)})));
  expect(() => readFrames([bytes])).toThrow(ProtocolError);
});

test('headers of any length are decoded as they were encoded', async () => {
  const property = fc.property(fc.array(fc.tuple(byteString, byteString)), (headers) => {
    const block = toBytes(headers.map(([name, value]) => encodeHeader(name, value)).join(''));
    expect(new HeaderDecoder().decode(block)).toEqual(new Map(headers));
  });
  await fc.assert(property, SEEDED);
});

test('every byte is decoded from its Huffman code', () => {
  for (const [byte, [bitCount, code]] of huffman.encode.slice(0, 256).entries()) {
    const bits = `${code.toString(2).padStart(bitCount, '0').repeat(3)}1111111`;
    const coded = (bits.match(/.{8}/g) ?? []).map((eight) => Number.parseInt(eight, 2));
    const block = concatBytes([toBytes('\0\x01n'), Uint8Array.of(0x80 + coded.length, ...coded)]);
    expect(new HeaderDecoder().decode(block).get('n')).toBe(String.fromCharCode(byte).repeat(3));
  }
});

test('the table of headers lasts from block to block, and drops its oldest entry when it shrinks', () => {
  const decoder = new HeaderDecoder();
  const decode = (block: string): object => Object.fromEntries(decoder.decode(toBytes(block)));
  expect(decode('\x88\x40\x01a\x011\x40\x01b\x012')).toEqual({':status': '200', a: '1', b: '2'});
  expect(decode('\xbf')).toEqual({a: '1'});
  expect(decode('\x3f\x03\xbe')).toEqual({b: '2'});
  expect(() => decode('\xbf')).toThrow(ProtocolError);
});

test('any bytes are headers or a protocol error', async () => {
  const property = fc.property(fc.uint8Array(), (block) => {
    try {
      new HeaderDecoder().decode(block);
    } catch (error) {
      expect(error).toBeInstanceOf(ProtocolError);
    }
  });
  await fc.assert(property, {...SEEDED, numRuns: 2000});
});

test('the body of a response is the same with a length, in chunks, and up to the end of the connection', async () => {
  const framing = fc.constantFrom('length', 'chunks', 'close');
  const property = fc.property(
    fc.string({unit: fc.constantFrom('a', '\r', '\n', 'é', '\ufeff', '😀')}),
    framing,
    cutSizes,
    cutSizes,
    (text, how, parts, sizes) => {
      const body = fromUtf8Text(text);
      const chunks = cut(toBytes(body), parts).map((part) => `${part.length.toString(16)}\r\n${fromBytes(part)}\r\n`);
      const rest = {
        length: `Content-Length: ${body.length}\r\n\r\n${body}`,
        chunks: `Transfer-Encoding: chunked\r\n\r\n${chunks.join('')}0\r\nTrailer: 1\r\n\r\n`,
        close: `\r\n${body}`,
      }[how];
      const bytes = toBytes(`HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 201 Created\r\nAllow: A\r\nallow: B\r\n${rest}`);
      const reader = new ResponseReader('GET');
      const read = cut(bytes, sizes).map((chunk) => reader.read(chunk));
      expect(reader.isComplete).toBe(how !== 'close');
      expect(read.join('') + reader.read(NO_BYTES)).toBe(text);
      expect([reader.isComplete, reader.head?.status, reader.head?.headers.get('allow')]).toEqual([true, 201, 'A, B']);
    },
  );
  await fc.assert(property, SEEDED);
});

test('a response to HEAD has no body, and any other that ends early is an error', () => {
  const [head, get] = [new ResponseReader('HEAD'), new ResponseReader('GET')];
  for (const reader of [head, get]) reader.read(toBytes('HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n'));
  expect(head.isComplete).toBe(true);
  expect(() => get.read(NO_BYTES)).toThrow(ProtocolError);
});

test('a request counts its body in bytes, and may name another host', () => {
  const bytes = encodeRequest({kind: 'http', id: 1, method: 'PUT', path: '/a?b', headers: {Host: 'h'}, body: 'é'}, 'm');
  expect(fromBytes(bytes)).toBe(
    'PUT /a?b HTTP/1.1\r\nhost: h\r\ncontent-length: 2\r\nconnection: close\r\n\r\n\xc3\xa9',
  );
});
