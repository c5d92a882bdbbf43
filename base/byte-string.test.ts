// Bytes become text with one character a byte, and text becomes the same bytes again, whatever they are.
import * as fc from 'fast-check';
import {expect, test} from 'vitest';
import {fromBytes, isZero, sizeWithoutZeros, toBytes} from './byte-string.ts';

const ascii = fc.uint8Array({max: 0x7f, maxLength: 200});
const any = fc.uint8Array({maxLength: 200});
/** What UTF-8 functions treat in a special way: a byte order mark, and a replacement character. */
const special = fc.constantFrom(new Uint8Array([0xef, 0xbb, 0xbf]), new Uint8Array([0xef, 0xbf, 0xbd]));
const parts = fc.array(fc.oneof(ascii, any, special), {maxLength: 4});

test('every byte is one character, and comes back', async () => {
  await fc.assert(
    fc.property(parts, (chosen) => {
      const bytes = new Uint8Array(chosen.flatMap((part) => [...part]));
      const text = fromBytes(bytes);
      expect(Array.from({length: text.length}, (_, i) => text.charCodeAt(i))).toEqual([...bytes]);
      expect(toBytes(text)).toEqual(bytes);
    }),
  );
});

test.each([0, 1, 3, 4, 5, 8, 9, 32, 70])('zeros at the end are found for %i bytes at any place', (size) => {
  for (const offset of [0, 1])
    for (let at = 0; at < size; at++) {
      const bytes = new Uint8Array(size + offset).subarray(offset);
      expect([isZero(bytes), sizeWithoutZeros(bytes)]).toEqual([true, 0]);
      bytes[at] = 1;
      expect([isZero(bytes), sizeWithoutZeros(bytes)]).toEqual([false, at + 1]);
    }
});
