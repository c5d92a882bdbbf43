// sim/linux/processors/arm64/encode.ts: the instructions that the supervisor writes. Each works on all 64 bits of registers, which
// are given by their numbers. Encodings: Arm Architecture Reference Manual for A-profile, chapter C6.
import {int32s} from '../../calls/abi.ts';
import {assemble, type Jump} from '../assemble.ts';

export const INSTRUCTION_BYTES = 4;
/** As an operand, this register is zero. As the base of an address, it is the stack pointer. */
export const ZERO = 31;
/** Go's assembler keeps this one for itself, so it is free between functions. go: REGTMP. */
export const TEMPORARY = 27;

type Bytes = readonly number[];

export const word = (value: number): Bytes => [...int32s(value)];

const withThree =
  (opcode: number) =>
  (to: number, first: number, second: number): Bytes =>
    word(opcode | (second << 16) | (first << 5) | to);

export const add = withThree(0x8b00_0000);
export const subtract = withThree(0xcb00_0000);
export const and = withThree(0x8a00_0000);
export const exclusiveOr = withThree(0xca00_0000);
export const multiply = withThree(0x9b00_7c00);
export const multiplyHigh = withThree(0x9bc0_7c00);
export const divide = withThree(0x9ac0_0800);
export const compare = (first: number, second: number): Bytes => withThree(0xeb00_0000)(ZERO, first, second);

/** The second operand is a number below 4096. */
const withNumber =
  (opcode: number) =>
  (to: number, from: number, number: number): Bytes =>
    word(opcode | (number << 10) | (from << 5) | to);

export const addNumber = withNumber(0x9100_0000);
export const subtractNumber = withNumber(0xd100_0000);
export const compareNumber = (register: number, number: number): Bytes =>
  withNumber(0xf100_0000)(ZERO, register, number);

export const load = (to: number, base: number, offset = 0): Bytes => withNumber(0xf940_0000)(to, base, offset / 8);
export const store = (from: number, base: number, offset = 0): Bytes => withNumber(0xf900_0000)(from, base, offset / 8);
export const load32 = (to: number, base: number, offset = 0): Bytes => withNumber(0xb940_0000)(to, base, offset / 4);
export const store32 = (from: number, base: number, offset = 0): Bytes =>
  withNumber(0xb900_0000)(from, base, offset / 4);

/** UBFX. */
export const bitsOf = (to: number, from: number, lowest: number, count: number = 64 - lowest): Bytes =>
  word(0xd340_0000 | (lowest << 16) | ((lowest + count - 1) << 10) | (from << 5) | to);

export const shiftLeft = (to: number, from: number, count: number): Bytes =>
  word(0xd340_0000 | ((64 - count) << 16) | ((63 - count) << 10) | (from << 5) | to);

/** MOVZ: 16 bits in this quarter of the register, and zeros in the others. */
export const setQuarter = (to: number, bits: number, quarter = 0): Bytes =>
  word(0xd280_0000 | (quarter << 21) | (bits << 5) | to);

/** MOVK: the other quarters stay. */
export const changeQuarter = (to: number, bits: number, quarter: number): Bytes =>
  word(0xf280_0000 | (quarter << 21) | (bits << 5) | to);

/** Up to four instructions. */
export const set = (to: number, value: number | bigint): Bytes =>
  [0, 1, 2, 3].flatMap((quarter) => {
    const bits = Number((BigInt(value) >> BigInt(quarter * 16)) & 0xffffn);
    return quarter === 0 ? setQuarter(to, bits) : bits === 0 ? [] : changeQuarter(to, bits, quarter);
  });

/** What ADRP counts in, whatever the kernel's pages are. */
export const ADRP_BYTES = 4096;

/** ADRP at the address `from`: `target` without its lowest 12 bits. It reaches 4 GiB. */
export function setPageOf(to: number, from: number, target: number): Bytes {
  const pages = Math.floor(target / ADRP_BYTES) - Math.floor(from / ADRP_BYTES);
  return word(0x9000_0000 | ((pages & 3) << 29) | (((pages >> 2) & 0x7ffff) << 5) | to);
}

export const jumpTo = (register: number): Bytes => word(0xd61f_0000 | (register << 5));

/** Two instructions that reach the beginning of a page near the program. A plain jump reaches only 128 MiB. */
export const jumpToPage = (from: number, page: number): Buffer =>
  Buffer.from([...setPageOf(TEMPORARY, from, page), ...jumpTo(TEMPORARY)]);

export const RETURN = word(0xd65f_03c0);
export const SYSTEM_CALL = word(0xd400_0001);
export const BREAKPOINT = word(0xd420_0000);

const conditional = (opcode: number): Jump => ({
  length: INSTRUCTION_BYTES,
  encode: (distance) => word(opcode | (((distance >> 2) & 0x7ffff) << 5)),
});

export const JUMP = {
  always: {length: INSTRUCTION_BYTES, encode: (distance: number) => word(0x1400_0000 | ((distance >> 2) & 0x3ff_ffff))},
  ifBelow: conditional(0x5400_0003),
  ifBelowOrEqual: conditional(0x5400_0009),
  ifZero: (register: number): Jump => conditional(0xb400_0000 | register),
  ifNotZero: (register: number): Jump => conditional(0xb500_0000 | register),
  /** Its lower 32 bits. */
  ifZero32: (register: number): Jump => conditional(0x3400_0000 | register),
} as const;

export const jump = (from: number, to: number): Buffer => assemble(from, [{jump: JUMP.always, to}]);
