// base/byte-pool.ts: small byte arrays as views of shared buffers. A buffer of its own costs the engine a microsecond for an array of more than 64
// bytes; a view costs a twentieth of that. A piece keeps its buffer in memory, so only what is made in the same step shares one.

const POOL_SIZE = 64 * 1024;
/** Larger arrays have their own buffer. */
const POOLED_SIZE_MAX = 4 * 1024;

let pool = new ArrayBuffer(POOL_SIZE);
let usedSize = 0;

/** As many zeros. */
export function pooledBytes(size: number): Uint8Array {
  if (size > POOLED_SIZE_MAX) return new Uint8Array(size);
  if (usedSize + size > POOL_SIZE) {
    pool = new ArrayBuffer(POOL_SIZE);
    usedSize = 0;
  }
  const bytes = new Uint8Array(pool, usedSize, size);
  usedSize += size;
  return bytes;
}

/** The first `size` bytes. The rest, which must still be zeros, can be used again if nothing was taken from the pool since. */
export function trimPooled(bytes: Uint8Array, size: number): Uint8Array {
  if (size === bytes.length) return bytes;
  const end = bytes.byteOffset + bytes.length;
  if (bytes.buffer === pool && end === usedSize) usedSize = bytes.byteOffset + size;
  return bytes.subarray(0, size);
}

/** A copy of the bytes from `start` to before `end`. */
export function pooledCopy(bytes: Uint8Array, start = 0, end: number = bytes.length): Uint8Array {
  const copy = pooledBytes(end - start);
  copy.set(end - start === bytes.length ? bytes : bytes.subarray(start, end));
  return copy;
}
