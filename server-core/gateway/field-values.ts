// server-core/gateway/field-values.ts: what both readers of JSON share: the range of numbers, and values in the wire format.
import type {ByteString} from '../../base/byte-string.ts';
import {toId64} from '../../base/ids.ts';
import type {WireWriter} from '../../base/wire.ts';
import {JsonError} from './json-values.ts';
import type {Field} from './schema.ts';

/** Numbers, truth values and enums; bytes and strings; an encoded message. */
export type FieldValue = bigint | ByteString | Uint8Array;

/** Far more than the 128 operations of a transaction allow. Go's limit of 10,000 would need a larger stack. */
const MESSAGE_DEPTH_MAX = 1_000;

export function checkDepth(depth: number): void {
  if (depth > MESSAGE_DEPTH_MAX) throw new JsonError('proto: exceeded max recursion depth');
}

/** Is it a value of Go's `int64`, `uint8` and the like? */
export function fits(value: bigint, type: string): boolean {
  const bits = Number(type.replace(/\D+/, ''));
  return value === (type.startsWith('u') ? BigInt.asUintN(bits, value) : BigInt.asIntN(bits, value));
}

/** Zero values are written, too: in a list or a oneof they count, and elsewhere they do no harm. */
export function writeField(writer: WireWriter, {number}: Field, value: FieldValue): void {
  if (typeof value === 'bigint') writer.id(number, toId64(BigInt.asUintN(64, value).toString(16)));
  else if (typeof value === 'string') writer.text(number, value);
  else writer.bytes(number, value);
}
