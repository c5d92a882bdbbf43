// sim/linux/processors/x86-64/results.ts: whether the code after a call uses a result of it. In Go, a call leaves no register as it
// was, so a register that is read before it is written holds a result. go: cmd/compile/abi-internal.md.
import type {Instruction, ResultUse} from '../processor.ts';
import {type Decoded, instructionAt} from './instructions.ts';

const RAX = 0;
/** Stands for X0, the first result that is a float. */
const FLOAT = 16;
const RESULT_REGISTERS: readonly number[] = [RAX, 1, 3, 6, 7, 8, 9, 10, 11, FLOAT];
/** MOV, LEA, MOVSX and MOVZX into the register of the ModRM byte. */
const LOADS: readonly number[] = [0x8a, 0x8b, 0x8d, 0x63, 0x0fb6, 0x0fb7, 0x0fbe, 0x0fbf];
const STORES: readonly number[] = [0x88, 0x89];
const CONSTANT_STORES: readonly number[] = [0xc6, 0xc7];
/** In these, the ModRM byte selects the operation, and names only one register. */
const GROUPS: readonly number[] = [
  0x80, 0x81, 0x83, 0xc0, 0xc1, 0xd0, 0xd1, 0xd2, 0xd3, 0xf6, 0xf7, 0xfe, 0xff, 0x0fba,
];
const VECTOR_LOADS: readonly number[] = [0x0f10, 0x0f57, 0x0f7e];
const VECTOR_STORES: readonly number[] = [0x0f11, 0x0fd6];
const XOR = 0x31;
/** MOV with a constant. Its lowest three bits are the register. */
const SET_REGISTER = 0xb8;
const INSTRUCTIONS_MAX = 60;

interface Access {
  readonly reads: readonly number[];
  readonly write?: number | undefined;
}

function accessOf(code: Buffer, {at, opcode, extension, operand, register}: Decoded): Access {
  const rex =
    [...code.subarray(at, at + 2)].find((byte, index) => byte >> 4 === 4 && (index === 0 || isPrefix(code, at))) ?? 0;
  if (opcode >> 3 === SET_REGISTER >> 3) return {reads: [], write: (opcode & 7) + ((rex & 1) << 3)};
  // The forms without a ModRM byte work on rax.
  if (operand === undefined) return {reads: [RAX]};
  const named = extension + ((rex & 4) << 1);
  const other = register === undefined ? [] : [register];
  const address = operand === 'memory' ? other : [];
  const target = operand === 'register' ? register : undefined;
  if (LOADS.includes(opcode)) return {reads: other, write: named};
  if (STORES.includes(opcode)) return {reads: [named, ...address], write: target};
  if (CONSTANT_STORES.includes(opcode)) return {reads: address, write: target};
  if (opcode === XOR && target === named) return {reads: [], write: named};
  if (VECTOR_LOADS.includes(opcode)) return {reads: address, write: FLOAT + named};
  if (VECTOR_STORES.includes(opcode)) return {reads: [FLOAT + named, ...address]};
  if (opcode >> 8 !== 0 && !GROUPS.includes(opcode)) return {reads: [named, FLOAT + named, ...other]};
  return {reads: GROUPS.includes(opcode) ? other : [named, ...other]};
}

/** One that can come before REX. */
const isPrefix = (code: Buffer, at: number): boolean => [0x66, 0xf0, 0xf2, 0xf3].includes(code[at] ?? 0);

export function useOfResults(code: Buffer, call: Instruction): ResultUse {
  const paths = [{at: call.end, written: new Set<number>()}];
  let use: ResultUse = 'unused';
  for (let count = 0, path = paths.pop(); path !== undefined; count++, path = paths.pop()) {
    const {at, written} = path;
    const one = count < INSTRUCTIONS_MAX ? instructionAt(code, at) : undefined;
    if (one === undefined) return 'unknown';
    const {kind, end, target = 0} = one;
    const computes = kind === 'other' || kind === 'indirect call' || kind === 'repeat';
    const {reads, write} = computes && !isPop(one) ? accessOf(code, one) : {reads: [], write: undefined};
    if (reads.some((register) => RESULT_REGISTERS.includes(register) && !written.has(register))) return 'used';
    if (write !== undefined) written.add(write);
    if (kind === 'call' || kind === 'indirect call' || kind === 'leave') use = written.has(RAX) ? use : 'unknown';
    else if (kind === 'jump') paths.push({at: target, written});
    else paths.push({at: end, written}, ...(kind === 'branch' ? [{at: target, written: new Set(written)}] : []));
  }
  return use;
}

/** POP rbp, before a return. */
const isPop = ({opcode}: Decoded): boolean => opcode === 0x5d;
