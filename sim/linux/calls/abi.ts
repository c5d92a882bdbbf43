// sim/linux/calls/abi.ts: the numbers of Linux that are the same on each processor, and its words in memory.

/** Errors as a system call returns them: negative. */
// biome-ignore format: a table
export const E = {
  PERM: -1, NOENT: -2, SRCH: -3, INTR: -4, IO: -5, BADF: -9, AGAIN: -11, NOMEM: -12, ACCES: -13, FAULT: -14,
  EXIST: -17, NOTDIR: -20, ISDIR: -21, INVAL: -22, MFILE: -24, NOTTY: -25, NOSPC: -28, SPIPE: -29, PIPE: -32, NOSYS: -38, NOTEMPTY: -39,
  PROTOTYPE: -91, PROTONOSUPPORT: -93, AFNOSUPPORT: -97, ADDRINUSE: -98, ADDRNOTAVAIL: -99,
  NETUNREACH: -101, CONNRESET: -104, NOTCONN: -107,
  TIMEDOUT: -110, CONNREFUSED: -111, INPROGRESS: -115,
} as const;

export const AF = {UNIX: 1, INET: 2, INET6: 10, NETLINK: 16} as const;

export const SIG = {QUIT: 3, ILL: 4, TRAP: 5, KILL: 9, SEGV: 11, TERM: 15, XCPU: 24} as const;

/** The smallest page of any kernel. */
export const PAGE_BYTES = 4096;
const TWO_TO_32 = 4_294_967_296;

// Addresses have 47 bits and virtual times fewer than 53, so a number can hold every 64-bit word that matters here.

export const get64 = (bytes: Buffer, at: number): number =>
  bytes.readInt32LE(at + 4) * TWO_TO_32 + bytes.readUInt32LE(at);

export function set64(bytes: Buffer, at: number, value: number): void {
  bytes.writeUInt32LE(value >>> 0, at);
  bytes.writeInt32LE(Math.floor(value / TWO_TO_32), at + 4);
}

/** Like get64(), without the checks of Buffer, because every stop needs it. `at` is still an offset in bytes. */
export const getWord = (ints: Int32Array, at: number): number =>
  (ints[(at >> 2) + 1] as number) * TWO_TO_32 + ((ints[at >> 2] as number) >>> 0);

export function setWord(ints: Int32Array, at: number, value: number): void {
  ints[at >> 2] = value;
  ints[(at >> 2) + 1] = Math.floor(value / TWO_TO_32);
}

/** The values as 64-bit words. */
export function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(values.length * 8);
  for (const [index, value] of values.entries()) set64(bytes, index * 8, value);
  return bytes;
}

/** The values as 32-bit words. */
export function int32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(values.length * 4);
  for (const [index, value] of values.entries()) bytes.writeInt32LE(value | 0, index * 4);
  return bytes;
}
