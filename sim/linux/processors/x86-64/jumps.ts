// sim/linux/processors/x86-64/jumps.ts: the jumps with a distance of 32 bits.
import {int32s} from '../../calls/abi.ts';
import {assemble, type Jump} from '../assemble.ts';

const DISTANCE_BYTES = 4;

function withOpcode(...opcode: readonly number[]): Jump {
  const length = opcode.length + DISTANCE_BYTES;
  return {length, encode: (distance) => [...opcode, ...int32s(distance - length)]};
}

export const JUMP = {
  always: withOpcode(0xe9),
  ifAboveOrEqual: withOpcode(0x0f, 0x83),
  ifEqual: withOpcode(0x0f, 0x84),
  ifNotEqual: withOpcode(0x0f, 0x85),
  ifNegative: withOpcode(0x0f, 0x88),
  ifLess: withOpcode(0x0f, 0x8c),
} as const;

export const jump = (from: number, to: number): Buffer => assemble(from, [{jump: JUMP.always, to}]);
