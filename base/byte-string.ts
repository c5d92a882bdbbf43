// base/byte-string.ts: keys and values as immutable strings with one character per byte (U+0000 to U+00FF).
// Why strings: engines store them with one byte per character, compare them by code unit (which is byte order), hash
// them once and accept them as Map keys. A Uint8Array has none of these properties. Only this file orders keys.
import {InvariantError} from './assert.ts';
import {pooledBytes} from './byte-pool.ts';

/** A string in which every character represents one byte. Not branded: a plain ASCII literal is one. */
export type ByteString = string;

/** From this size on, the functions of the engine are faster than a loop: to write a string, and to make one. */
const LONG = 32;
const LONG_TO_MAKE = 12;
const ENCODER = new TextEncoder();
/** One character for each byte, whatever the byte is. TextDecoder has no such encoding. The pages run in browsers, which have no Buffer. */
const {latin1Slice, latin1Write} = (globalThis as {Buffer?: {prototype: Latin1}}).Buffer?.prototype ?? {};
interface Latin1 {
  latin1Slice(this: Uint8Array, start: number, end: number): string;
  latin1Write(this: Uint8Array, text: string, start: number, length: number): number;
}
const ABOVE_ASCII = /[\u0080-\uffff]/;
const ABOVE_BYTE = /[\u0100-\uffff]/;
/** Short strings that were made last, by a hash of their bytes. Keys repeat, and the engine computes the hash of one string only once. */
const recent: ByteString[] = Array.from({length: 1024}, () => '');
/** String.fromCharCode takes its characters as arguments, and their number is limited. */
const ARGUMENTS_MAX = 8192;

/** Bytes to text, one character a byte; those from `start` to before `end`. */
export function fromBytes(bytes: Uint8Array, start = 0, end: number = bytes.length): ByteString {
  if (end - start < LONG_TO_MAKE) return shortFromBytes(bytes, start, end);
  if (latin1Slice !== undefined) return latin1Slice.call(bytes, start, end);
  let text = '';
  for (let at = start; at < end; at += ARGUMENTS_MAX) {
    const part = bytes.subarray(at, Math.min(at + ARGUMENTS_MAX, end));
    text += String.fromCharCode.apply(null, part as unknown as number[]);
  }
  return text;
}

function shortFromBytes(bytes: Uint8Array, start: number, end: number): ByteString {
  let hash = 0;
  for (let at = start; at < end; at++) hash = Math.imul(hash ^ (bytes[at] as number), 0x9e3779b1);
  const slot = hash >>> 22;
  const known = recent[slot] as ByteString;
  let isKnown = known.length === end - start;
  for (let at = start; isKnown && at < end; at++) isKnown = known.charCodeAt(at - start) === bytes[at];
  if (isKnown) return known;
  let text = '';
  for (let at = start; at < end; at++) text += String.fromCharCode(bytes[at] as number);
  recent[slot] = text;
  return text;
}

/** Text to bytes; a character above U+00FF is a bug of ours. */
export function toBytes(text: ByteString): Uint8Array {
  const bytes = pooledBytes(text.length);
  writeBytes(text, bytes, 0);
  return bytes;
}

/** Writes a string into a buffer at an offset; returns the offset after it. */
export function writeBytes(text: ByteString, into: Uint8Array, at: number): number {
  const isLong = text.length >= LONG && at + text.length <= into.length;
  if (isLong && latin1Write !== undefined && !ABOVE_BYTE.test(text))
    return at + latin1Write.call(into, text, at, text.length);
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code > 0xff) throw new InvariantError('byte string holds a character above U+00FF', {code, i});
    into[at + i] = code;
  }
  return at + text.length;
}

/** UTF-16 text (a user's key) to a byte string holding its UTF-8 form. */
export function fromUtf8Text(text: string): ByteString {
  return ABOVE_ASCII.test(text) ? fromBytes(ENCODER.encode(text)) : text;
}

/** Is it UTF-8? */
export function isUtf8(bytes: ByteString): boolean {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: all of ASCII
  if (/^[\x00-\x7f]*$/.test(bytes)) return true;
  try {
    new TextDecoder('utf-8', {fatal: true}).decode(toBytes(bytes));
    return true;
  } catch {
    return false;
  }
}

/** A byte string as people read it: UTF-8 where it is, otherwise each stray byte as \xNN. */
export function describeBytes(bytes: ByteString): string {
  if (/^[\x20-\x7e]*$/.test(bytes)) return bytes;
  try {
    const text = new TextDecoder('utf-8', {fatal: true}).decode(toBytes(bytes));
    // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are to be found
    if (!/[\x00-\x1f\x7f]/.test(text)) return text;
  } catch {
    // not UTF-8: fall through to the escaped form
  }
  return Array.from(bytes, (char) => {
    const code = char.charCodeAt(0);
    return code >= 0x20 && code <= 0x7e ? char : `\\x${code.toString(16).padStart(2, '0')}`;
  }).join('');
}

/** Total order of keys: by bytes, as etcd's bytes.Compare. */
export function compareByteStrings(a: ByteString, b: ByteString): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** The end of the range that holds every key with this prefix; "\0" (no end) for 0xff… or the empty prefix. clientv3: GetPrefixRangeEnd. */
export function prefixEnd(prefix: ByteString): ByteString {
  for (let i = prefix.length - 1; i >= 0; i--) {
    const code = prefix.charCodeAt(i);
    if (code < 0xff) return prefix.slice(0, i) + String.fromCharCode(code + 1);
  }
  return '\0';
}

const HEX = Array.from({length: 256}, (_, byte) => byte.toString(16).padStart(2, '0'));

/** Lower-case hex of bytes. */
export function hexOf(bytes: Uint8Array): string {
  let text = '';
  for (let i = 0; i < bytes.length; i++) text += HEX[bytes[i] as number];
  return text;
}

/** 64 bits as eight bytes, the highest first. */
export function bigEndian(high: number, low: number): Uint8Array {
  const bytes = new Uint8Array(8);
  for (let at = 0; at < 4; at++) {
    bytes[at] = high >>> (24 - 8 * at);
    bytes[at + 4] = low >>> (24 - 8 * at);
  }
  return bytes;
}

/** Equal length and content. */
export function equalBytes(a: Uint8Array, b: Uint8Array): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

/** Is each byte zero? Most of a WAL segment is, so aligned bytes are read 32 at a time. */
export function isZero(bytes: Uint8Array): boolean {
  const {length, byteOffset} = bytes;
  let at = 0;
  if (byteOffset % 4 === 0) {
    const words = new Int32Array(bytes.buffer, byteOffset, Math.floor(length / 32) * 8);
    for (let i = 0; i < words.length; i += 8) {
      const low = (words[i] ?? 0) | (words[i + 1] ?? 0) | (words[i + 2] ?? 0) | (words[i + 3] ?? 0);
      if ((low | (words[i + 4] ?? 0) | (words[i + 5] ?? 0) | (words[i + 6] ?? 0) | (words[i + 7] ?? 0)) !== 0)
        return false;
    }
    at = words.byteLength;
  }
  for (; at < length; at++) if (bytes[at] !== 0) return false;
  return true;
}

/** The length up to the last byte that is not zero. */
export function sizeWithoutZeros(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let end = bytes.length;
  while (end >= 4 && view.getInt32(end - 4) === 0) end -= 4;
  while (end > 0 && bytes[end - 1] === 0) end--;
  return end;
}

/** One buffer out of many. */
export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  let size = 0;
  for (const part of parts) size += part.length;
  const whole = new Uint8Array(size);
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}
