// base/crc32c.ts: CRC-32C (Castagnoli), eight bytes at a time, as etcd's WAL and .snap files carry it.
const POLYNOMIAL = 0x82f63b78;
const STEP = 8;
/** By bytes that follow (0 to 7) and byte: its effect on the checksum. */
const TABLE = makeTable();

function makeTable(): Int32Array {
  const table = new Int32Array(256 * STEP);
  for (let byte = 0; byte < 256; byte++) {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc & 1) !== 0 ? (crc >>> 1) ^ POLYNOMIAL : crc >>> 1;
    table[byte] = crc;
  }
  for (let at = 256; at < table.length; at++) {
    const crc = table[at - 256] as number;
    table[at] = (table[crc & 0xff] as number) ^ (crc >>> 8);
  }
  return table;
}

/** From this length on, bytes are copied to a buffer from which words can be read. A view of their own would cost more than the copy. */
const LONG = 64;
const COPY = new Uint8Array(8192);
const WORDS = new DataView(COPY.buffer);

/** From this length on, finding a checksum is faster than computing it. */
const LONG_TO_KEEP = 256;
const kept = new WeakMap<Uint8Array, number>();
const afterZero = (crc: number): number => (TABLE[crc & 0xff] as number) ^ (crc >>> 8);
/** shiftBy() of small sizes. */
const SHIFTS = new Int32Array(4096).fill(1 << 31);
for (let size = 1; size < SHIFTS.length; size++) SHIFTS[size] = afterZero(SHIFTS[size - 1] as number);
const SHIFT_BY_ALL = afterZero(SHIFTS.at(-1) as number);

/** The checksum after the first `size` bytes of the copy, a multiple of eight. */
function overCopy(before: number, size: number): number {
  const table = TABLE;
  const words = WORDS;
  let crc = before;
  for (let at = 0; at < size; at += 8) {
    const low = crc ^ words.getInt32(at, true);
    const high = words.getInt32(at + 4, true);
    crc =
      (table[1792 + (low & 0xff)] as number) ^
      (table[1536 + ((low >>> 8) & 0xff)] as number) ^
      (table[1280 + ((low >>> 16) & 0xff)] as number) ^
      (table[1024 + (low >>> 24)] as number) ^
      (table[768 + (high & 0xff)] as number) ^
      (table[512 + ((high >>> 8) & 0xff)] as number) ^
      (table[256 + ((high >>> 16) & 0xff)] as number) ^
      (table[high >>> 24] as number);
  }
  return crc;
}

/** Continues an earlier checksum with the first `length` bytes; start with 0. Go: crc32.Update(crc, Castagnoli, bytes). */
export function crc32c(previous: number, bytes: Uint8Array, length: number = bytes.length): number {
  let crc = ~previous;
  let at = 0;
  while (length - at >= LONG) {
    const size = Math.min(length - at, COPY.length) & -STEP;
    COPY.set(bytes.length <= COPY.length ? bytes : bytes.subarray(at, at + size));
    crc = overCopy(crc, size);
    at += size;
  }
  for (; at + 4 <= length; at += 4) {
    crc =
      (TABLE[768 + ((crc ^ (bytes[at] as number)) & 0xff)] as number) ^
      (TABLE[512 + (((crc >>> 8) ^ (bytes[at + 1] as number)) & 0xff)] as number) ^
      (TABLE[256 + (((crc >>> 16) ^ (bytes[at + 2] as number)) & 0xff)] as number) ^
      (TABLE[(crc >>> 24) ^ (bytes[at + 3] as number)] as number);
  }
  for (; at < length; at++) crc = (TABLE[(crc ^ (bytes[at] as number)) & 0xff] as number) ^ (crc >>> 8);
  return ~crc >>> 0;
}

/** As crc32c(), for bytes that never change. Members share entries and values; long ones are read only once for all their logs and hashes. */
export function crc32cOfShared(previous: number, bytes: Uint8Array): number {
  if (bytes.length < LONG_TO_KEEP) return crc32c(previous, bytes);
  let own = kept.get(bytes);
  if (own === undefined) {
    own = crc32c(0, bytes) | 0;
    kept.set(bytes, own);
  }
  // The checksum is linear. zlib: crc32_combine.
  return (multiply(shiftBy(bytes.length), previous) ^ own) >>> 0;
}

/** Of two polynomials, modulo that of the checksum. The highest bit stands for 1. */
function multiply(a: number, b: number): number {
  let product = 0;
  let shifted = b | 0;
  for (let rest = a | 0; rest !== 0; rest <<= 1) {
    product ^= shifted & (rest >> 31);
    shifted = (shifted >>> 1) ^ (POLYNOMIAL & -(shifted & 1));
  }
  return product;
}

/** x^(8 * size): what that many further bytes multiply a checksum by. */
function shiftBy(size: number): number {
  let shift = SHIFTS[size % SHIFTS.length] as number;
  for (let rest = size; rest >= SHIFTS.length; rest -= SHIFTS.length) shift = multiply(shift, SHIFT_BY_ALL);
  return shift;
}
