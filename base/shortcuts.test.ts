// base/shortcuts.test.ts: what exists only for speed gives the same results as the plain way.
import * as fc from 'fast-check';
import xor128 from 'seedrandom/lib/xor128.js';
import {expect, test} from 'vitest';
import {fromBytes, toBytes} from './byte-string.ts';
import {crc32c, crc32cOfShared} from './crc32c.ts';
import {digestText} from './digest.ts';
import {Fifo} from './fifo.ts';
import {NewestMap} from './newest-map.ts';
import {Random} from './random.ts';
import {RecentResults} from './recent-results.ts';

function crcByBits(previous: number, bytes: Uint8Array): number {
  let crc = ~previous;
  for (const byte of bytes) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
  }
  return ~crc >>> 0;
}

test.each([0, 3, 17, 63, 64, 255, 256, 1001, 4095, 4096, 8192, 8200, 20_003])('checksums of %i bytes', (size) => {
  const random = Random.fromSeed(size);
  const bytes = Uint8Array.from({length: size}, () => random.below(256));
  for (const previous of [0, 1, 0xffff_ffff, random.int32() >>> 0]) {
    expect(crc32c(previous, bytes)).toBe(crcByBits(previous, bytes));
    expect(crc32cOfShared(previous, bytes)).toBe(crcByBits(previous, bytes));
    expect(crc32c(previous, bytes, size >> 1)).toBe(crcByBits(previous, bytes.subarray(0, size >> 1)));
  }
});

test('a stream has the numbers of xor128', () => {
  const random = Random.fromSeed(7);
  const generator = xor128(digestText('seed:7') + digestText('seed:7#'));
  for (let i = 0; i < 100; i++) expect(random.int32()).toBe(generator.int32());
});

test('short and long strings keep their bytes, and a character that is no byte is an error', async () => {
  await fc.assert(
    fc.property(
      fc.uint8Array({maxLength: 40, size: 'max'}),
      (bytes) => void expect(toBytes(fromBytes(bytes))).toEqual(bytes),
    ),
    {numRuns: 2_000},
  );
  expect(() => toBytes(`${'x'.repeat(100)}\u0100`)).toThrow('above U+00FF');
});

test('a queue keeps its order while it grows and shrinks', () => {
  const random = Random.fromSeed(1);
  const fifo = new Fifo<number>();
  const plain: number[] = [];
  for (let i = 0; i < 20_000; i++) {
    if (random.below(10) < (i < 10_000 ? 6 : 3)) {
      fifo.push(i);
      plain.push(i);
    } else expect(fifo.shift()).toBe(plain.shift());
    expect([fifo.first, fifo.length]).toEqual([plain[0], plain.length]);
  }
});

test('a full map forgets the key that came first', () => {
  const map = new NewestMap<string, number>(2);
  for (const [value, key] of ['a', 'b', 'a', 'c'].entries()) map.set(key, value);
  expect(['a', 'b', 'c'].map((key) => map.get(key))).toEqual([undefined, 1, 3]);
});

test('another input at the same place gets its own result', () => {
  const recent = new RecentResults<string, string[]>((text) => [text], Object.is);
  expect(recent.of('a', 1)).toBe(recent.of('a', 1));
  expect(recent.of('b', 1)).toEqual(['b']);
});
