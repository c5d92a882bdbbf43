// history/short-values.ts: short texts that stand for values in the keys of a Map. The engine would copy and hash the whole value for each key.
// Guarantee: for one instance, two values have the same text only if they are equal, and always if they are.
import type {ByteString} from '../base/byte-string.ts';

/** The values of clients differ within this number of bytes. Others only take longer. */
const HEAD_SIZE = 12;
const SHORT_SIZE_MAX = 128;

export class ShortValues {
  /** The first long value with each beginning. */
  private readonly byHead = new Map<ByteString, ByteString>();

  textOf(value: ByteString): string {
    if (value.length <= SHORT_SIZE_MAX) return `=${value}`;
    const head = value.slice(0, HEAD_SIZE);
    const first = this.byHead.get(head);
    if (first === undefined) this.byHead.set(head, value);
    return first === undefined || first === value ? `^${head}` : `=${value}`;
  }
}
