// deployment/examination/logs/squeezed.ts: text without what wrapping, pasting and escaping change: line breaks, spaces, quotes,
// backslashes, the case, and all that is not ASCII. Phrases are compared in this form.

const NEWLINE = 10;
/** The last byte of both signs for micro. Without it, "2µs" would be two seconds. */
const MICRO = [0xb5, 0xbc];

/** By byte: what it becomes, or 0. */
const KEPT = Uint8Array.from({length: 256}, (_, byte) => {
  const char = MICRO.includes(byte) ? 'u' : String.fromCharCode(byte);
  return /[!-~]/.test(char) && !/["'`\\]/.test(char) ? char.toLowerCase().charCodeAt(0) : 0;
});

/** By two bytes, the first one lower: what is kept of them, and above that how many bytes that is. */
const KEPT_OF_PAIR = Uint32Array.from({length: 1 << 16}, (_, pair) => {
  const [first, second] = [KEPT[pair & 255] as number, KEPT[pair >> 8] as number];
  return (first === 0 ? second : first | (second << 8)) | ((Math.sign(first) + Math.sign(second)) << 16);
});

export const viewOf = ({buffer, byteOffset, byteLength}: Uint8Array): DataView =>
  new DataView(buffer, byteOffset, byteLength);

/** Returns the new length of `to`. It takes two bytes at once and has no branch, because it sees all of a log. */
function squeezeInto(to: DataView, length: number, from: DataView, start: number, end: number): number {
  let at = length;
  let i = start;
  for (; i + 1 < end; i += 2) {
    const kept = KEPT_OF_PAIR[from.getUint16(i, true)] as number;
    to.setUint16(at, kept, true);
    at += kept >> 16;
  }
  const last = i < end ? (KEPT[from.getUint8(i)] as number) : 0;
  if (last !== 0) to.setUint8(at++, last);
  return at;
}

export function squeezed(text: string): string {
  const bytes = Buffer.from(text);
  const view = viewOf(bytes);
  return bytes.toString('latin1', 0, squeezeInto(view, 0, view, 0, bytes.length));
}

/** A piece of a log in both forms. */
export class SqueezedLines {
  readonly bytes: Buffer;
  private readonly original: Buffer;
  /** Where each line begins in the two forms, and where the last one ends. */
  private readonly starts = [0];
  private readonly originalStarts = [0];

  constructor(original: Buffer) {
    const bytes = Buffer.allocUnsafe(original.length);
    const [to, from] = [viewOf(bytes), viewOf(original)];
    let length = 0;
    for (let start = 0; start < original.length;) {
      const end = original.indexOf(NEWLINE, start) + 1 || original.length;
      length = squeezeInto(to, length, from, start, end);
      this.starts.push(length);
      this.originalStarts.push(end);
      start = end;
    }
    this.original = original;
    this.bytes = bytes.subarray(0, length);
  }

  get count(): number {
    return this.starts.length - 1;
  }

  /** The index of the line that has this offset of `bytes`. */
  indexAt(offset: number): number {
    let low = 0;
    let high = this.count;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if ((this.starts[middle] as number) <= offset) low = middle;
      else high = middle;
    }
    return low;
  }

  /** As it was written, without its line break. */
  line(index: number): string {
    return this.original
      .toString('utf8', this.originalStarts[index], this.originalStarts[index + 1])
      .replace(/[\r\n]+$/, '');
  }
}
