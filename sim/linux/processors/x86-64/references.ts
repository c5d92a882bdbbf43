// sim/linux/processors/x86-64/references.ts: whether two versions of a function differ only in what refers to other code and data.
// That needs no decoding: each differing byte must be a part of a displacement, and both must point to the same thing.
import type {MachineCode} from '../processor.ts';
import type {Code} from '../program.ts';
import {decode} from './instructions.ts';

const DISPLACEMENT_BYTES = 4;
const CALL = 0xe8;
const JUMP = 0xe9;

/** Does a displacement follow this opcode, or this ModRM byte of an operand that is relative to the instruction pointer? */
const isBeforeDisplacement = (byte: number): boolean => byte === CALL || byte === JUMP || (byte & 0xc7) === 0x05;

const targetOf = ({address, bytes}: Code, at: number): number =>
  address + at + DISPLACEMENT_BYTES + bytes.readInt32LE(at);

export const differsOnlyInReferences: MachineCode['differsOnlyInReferences'] = (before, after, isSame) => {
  const {length} = after.bytes;
  const isSameReference = (at: number): boolean =>
    isBeforeDisplacement(after.bytes[at - 1] as number) && isSame(targetOf(before, at), targetOf(after, at));
  for (let at = 0, firstUnexplained = 1; at < length; at++) {
    if (before.bytes[at] === after.bytes[at]) continue;
    let start = Math.max(firstUnexplained, at - DISPLACEMENT_BYTES + 1);
    const last = Math.min(at, length - DISPLACEMENT_BYTES);
    while (start <= last && !isSameReference(start)) start++;
    if (start > last) return false;
    at = start + DISPLACEMENT_BYTES - 1;
    firstUnexplained = at + 2;
  }
  return true;
};

export const withoutReferences: MachineCode['withoutReferences'] = (code) => {
  const instructions = decode(code);
  if (instructions === undefined) return undefined;
  const bytes = Buffer.from(code.bytes);
  const targets: number[] = [];
  for (const {at, end, target} of instructions) {
    if (target === undefined || (target >= 0 && target < bytes.length)) continue;
    // An immediate operand can follow the displacement.
    let start = end - DISPLACEMENT_BYTES;
    while (start > at && bytes.readInt32LE(start) !== target - end) start--;
    if (start > at) bytes.writeInt32LE(0, start);
    targets.push(target);
  }
  return {bytes, targets};
};
