// reports/run/packing.ts: columns and lines of text as compressed text inside a page, and back.
import {deflateSync, inflateSync, strFromU8, strToU8} from 'fflate';
import {assert} from '../../base/assert.ts';

/** Compressed bytes as base64. Not with Node's zlib: its output differs between Node versions and machines, and a page must not. */
export const pack = (bytes: Uint8Array): string => btoa(strFromU8(deflateSync(bytes), true));
export const unpack = (text: string): Uint8Array => inflateSync(strToU8(atob(text), true));

/** Signed numbers as small positive ones. */
export const zigzag = (value: number): number => (value < 0 ? -2 * value - 1 : 2 * value);
export const unzigzag = (value: number): number => (value % 2 === 1 ? -(value + 1) / 2 : value / 2);

/** One text for each object; none has a line end. */
export const packLines = (texts: readonly string[]): string => pack(new TextEncoder().encode(texts.join('\n')));

/** Reads a line at a time. */
export function lines(packed: string, count: number): (index: number) => string {
  const text = unpack(packed);
  const starts = lineStarts(text, count);
  const decoder = new TextDecoder();
  return (index) => decoder.decode(text.subarray(starts[index] as number, (starts[index + 1] as number) - 1));
}

function lineStarts(text: Uint8Array, count: number): Int32Array {
  const starts = new Int32Array(count + 1);
  let line = 1;
  for (let at = 0; at < text.length; at++) if (text[at] === 10) starts[line++] = at + 1;
  starts[count] = text.length + 1;
  assert(count === 0 || line === count, 'one line for each object', {line, count});
  return starts;
}
