// sim/linux/x86-64/assemble.ts: joins instructions into code, and computes the distances of their jumps.
import {must} from '../../../base/assert.ts';
import {int32s} from './abi.ts';

/** The opcodes of jumps with a distance of 32 bits. */
// biome-ignore format: a table
export const JUMP = {
  always: [0xe9], ifAboveOrEqual: [0x0f, 0x83], ifEqual: [0x0f, 0x84], ifNotEqual: [0x0f, 0x85], ifNegative: [0x0f, 0x88],
  ifLess: [0x0f, 0x8c],
} as const;

/** The bytes of an instruction, a label, or a jump to a label or an address. */
export type Line = readonly number[] | string | {readonly jump: readonly number[]; readonly to: string | number};

const DISTANCE_BYTES = 4;

function sizeOf(line: Line): number {
  if (typeof line === 'string') return 0;
  return 'jump' in line ? line.jump.length + DISTANCE_BYTES : line.length;
}

/** The code for this address. */
export function assemble(address: number, lines: readonly Line[]): Buffer {
  const labels = new Map<string, number>();
  let end = address;
  for (const line of lines) {
    if (typeof line === 'string') labels.set(line, end);
    end += sizeOf(line);
  }
  const code: number[] = [];
  for (const line of lines) {
    if (typeof line === 'string') continue;
    if ('jump' in line) {
      const target = typeof line.to === 'number' ? line.to : must(labels.get(line.to), 'a jump has no label');
      code.push(...line.jump, ...int32s(target - (address + code.length + sizeOf(line))));
    } else {
      code.push(...line);
    }
  }
  return Buffer.from(code);
}
