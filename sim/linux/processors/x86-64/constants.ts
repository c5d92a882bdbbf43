// sim/linux/processors/x86-64/constants.ts: the numbers of four or eight bytes that stand in the code of a function.
import type {Constant} from '../processor.ts';
import type {Code} from '../program.ts';
import {type Decoded, decode} from './instructions.ts';

const COMPARE = {opcode: 0x81, extension: 7, withAccumulator: 0x3d} as const;
const LOAD_ADDRESS = 0x8d;
/** A prefix, the opcode, the ModRM byte and a displacement of four bytes. */
const LONG_ADDRESS_BYTES = 7;
const STACK_POINTER = 4;
/** The instructions that set up REP, after the one that gives it its count. */
const BEFORE_REPEAT = 3;

const isComparison = ({opcode, extension}: Decoded): boolean =>
  opcode === COMPARE.withAccumulator || (opcode === COMPARE.opcode && extension === COMPARE.extension);

function constantOf(code: Buffer, instruction: Decoded): Constant | undefined {
  const {at, end, opcode, operand, register, immediate, immediateBytes = 0} = instruction;
  const isOfStack = register === STACK_POINTER && (operand === 'register' || opcode === LOAD_ADDRESS);
  if (isOfStack) return undefined;
  // Go adds and subtracts with LEA too.
  if (opcode === LOAD_ADDRESS && operand === 'memory' && end - at >= LONG_ADDRESS_BYTES)
    return {at: end - 4, bytes: 4, value: code.readInt32LE(end - 4), isCompared: false};
  if (immediate === undefined || immediateBytes < 4) return undefined;
  return {at: end - immediateBytes, bytes: immediateBytes, value: immediate, isCompared: isComparison(instruction)};
}

export function constantsIn(code: Code): Constant[] {
  const instructions = decode(code) ?? [];
  const countsWords = (index: number): boolean =>
    instructions.slice(index + 1, index + 1 + BEFORE_REPEAT).some(({kind}) => kind === 'repeat');
  return instructions.flatMap((instruction, index) => {
    const constant = constantOf(code.bytes, instruction);
    return constant === undefined || countsWords(index) ? [] : constant;
  });
}
