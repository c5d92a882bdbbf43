// sim/linux/processors/x86-64/conditions.ts: what a conditional branch asks, and which instructions only serve the compiler.
import type {Instruction} from '../processor.ts';
import {instructionAt} from './instructions.ts';

const TEST = 0x85;
const WITH_SHORT_CONSTANT = 0x83;
const COMPARE = 7;
const CONDITION = {zero: 4, notZero: 5} as const;
/** MOV, LEA and NOP leave the flags, so the compiler puts them between a comparison and its branch. */
const KEEPS_FLAGS: readonly number[] = [0x88, 0x89, 0x8a, 0x8b, 0x8d, 0x90, 0xc6, 0xc7, 0x0f10, 0x0f11, 0x0f1f, 0x0fd6];

/** Its prefix is REX.W. */
const isOfWord = (code: Buffer, at: number): boolean => (code[at] ?? 0) >> 3 === 9;

export function jumpsUnlessNil(code: Buffer, block: readonly Instruction[]): boolean | undefined {
  const all = block.flatMap(({at}) => instructionAt(code, at) ?? []);
  const condition = (all.pop()?.opcode ?? 0) & 0xf;
  const test = all.findLast(({opcode}) => !KEEPS_FLAGS.includes(opcode));
  if (test === undefined || !isOfWord(code, test.at)) return undefined;
  if (condition !== CONDITION.zero && condition !== CONDITION.notZero) return undefined;
  const {opcode, extension, immediate} = test;
  const isWithZero = opcode === TEST || (opcode === WITH_SHORT_CONSTANT && extension === COMPARE && immediate === 0);
  return isWithZero ? condition === CONDITION.notZero : undefined;
}

const MOVES: readonly number[] = [0x88, 0x89, 0x8b, 0x0f10, 0x0f11, 0x0fb6, 0x0fb7];
const RSP = 4;

export function isSpill(code: Buffer, {at}: Instruction): boolean {
  const {opcode = 0, operand, register} = instructionAt(code, at) ?? {};
  return MOVES.includes(opcode) && operand === 'memory' && register === RSP;
}
