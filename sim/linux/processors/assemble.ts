// sim/linux/processors/assemble.ts: joins instructions into code, and computes the distances of their jumps.
import {must} from '../../../base/assert.ts';

export interface Jump {
  readonly length: number;
  /** `distance`: from the beginning of the instruction. */
  encode(distance: number): Iterable<number>;
}

/** The bytes of instructions, a label, or a jump to a label or an address. */
export type Line = readonly number[] | string | {readonly jump: Jump; readonly to: string | number};

function sizeOf(line: Line): number {
  if (typeof line === 'string') return 0;
  return 'jump' in line ? line.jump.length : line.length;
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
      code.push(...line.jump.encode(target - (address + code.length)));
    } else {
      code.push(...line);
    }
  }
  return Buffer.from(code);
}
