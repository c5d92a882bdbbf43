// library/run/text.ts: keys, values and names between a case, which writes ordinary strings, and the API, whose strings are bytes.
import type {ByteString} from '../../base/byte-string.ts';
import {fromBytes, fromUtf8Text, toBytes} from '../../base/byte-string.ts';
import {InputError} from '../../base/input-error.ts';
import type {Bytes} from '../api/kv.ts';

const UTF_8 = new TextDecoder('utf-8', {fatal: true});

/** Throws InputError for anything else than text or bytes: cases in JavaScript have no types. */
export function toByteString(given: Bytes): ByteString {
  if (typeof given === 'string') return fromUtf8Text(given);
  if (ArrayBuffer.isView(given)) return fromBytes(given);
  throw new InputError(`a key, value or name must be a string or a Uint8Array, but it is ${String(given)}`);
}

/** UTF-8 as text; bytes that are not UTF-8 keep one character a byte. */
export function toText(bytes: ByteString): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the range of ASCII
  if (/^[\x00-\x7f]*$/.test(bytes)) return bytes;
  try {
    return UTF_8.decode(toBytes(bytes));
  } catch {
    return bytes;
  }
}

/** The same message with every string converted, however deep. */
export function mapStrings<T>(value: T, convert: (text: string) => string): T {
  if (typeof value === 'string') return convert(value) as T;
  if (Array.isArray(value)) return value.map((one) => mapStrings(one, convert)) as T;
  if (value === null || typeof value !== 'object' || value instanceof Uint8Array) return value;
  // A transaction may have 10,000 operations: changing a copy is faster than making one from entries.
  const copy = {...value} as Record<string, unknown>;
  for (const key in copy) copy[key] = mapStrings(copy[key], convert);
  return copy as T;
}

/** Bytes of an input in JSON. */
export const toBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
export const fromBase64 = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'base64'));
