// sim/linux/x86-64/go-diff.ts: the functions whose machine code differs between two builds of one program by the same Go.
// Any change moves other functions and data, and so changes the displacements that refer to them. Those are recognised
// without decoding instructions: each differing byte must be a part of one, and both must point to the same thing.

import type {GoFunction, GoTable} from '../go-table.ts';
import {BREAKPOINT} from './abi.ts';
import {stepsOf} from './moved-offsets.ts';

const DISPLACEMENT_BYTES = 4;
const CALL = 0xe8;
const JUMP = 0xe9;

/** Is this the ModRM byte of an operand that is relative to the instruction pointer? */
const isRelativeOperand = (byte: number): boolean => (byte & 0xc7) === 0x05;

/** One use of a variable, a constant or a type, at its address in each build. */
interface DataUse {
  readonly before: number;
  readonly after: number;
}

interface Side {
  readonly table: GoTable;
  readonly address: number;
  readonly code: Buffer;
}

/** Functions of the later build, in the order of their addresses. */
export interface ChangedFunctions {
  /** They are new, or do something else. */
  readonly edited: GoFunction[];
  /** They differ only in offsets, as after a change of a struct. Using another field or variable looks the same. */
  readonly moved: GoFunction[];
}

export function changedFunctions(before: GoTable, after: GoTable): ChangedFunctions {
  const earlier = new Map<string, GoFunction[]>();
  for (const one of before.functions) earlier.set(one.fullName, [...(earlier.get(one.fullName) ?? []), one]);
  const sideOf = (table: GoTable, one: GoFunction): Side => ({table, address: one.address, code: table.codeOf(one)});
  const compared = after.functions.map((one) => {
    const old = earlier.get(one.fullName)?.shift();
    return {one, old, uses: old && movedData(sideOf(before, old), sideOf(after, one))};
  });
  const isUsualMove = usualMoves(compared.flatMap(({uses}) => uses ?? []));
  const changed: ChangedFunctions = {edited: [], moved: []};
  for (const {one, old, uses} of compared) {
    if (uses?.every(isUsualMove) === true) continue;
    const isMoved = old !== undefined && uses === undefined && hasSameSteps(stepsOf(before, old), stepsOf(after, one));
    changed[isMoved ? 'moved' : 'edited'].push(one);
  }
  return changed;
}

const hasSameSteps = (before: string | undefined, after: string | undefined): boolean =>
  before !== undefined && before === after;

/** Undefined: the code differs in more than displacements. */
function movedData(before: Side, after: Side): DataUse[] | undefined {
  const length = Math.min(before.code.length, after.code.length);
  if ([before, after].some(({code}) => code.subarray(length).some((byte) => byte !== BREAKPOINT))) return undefined;
  const uses: DataUse[] = [];
  for (let at = 0, firstUnexplained = 1; at < length; at++) {
    if (before.code[at] === after.code[at]) continue;
    let start = Math.max(firstUnexplained, at - DISPLACEMENT_BYTES + 1);
    const last = Math.min(at, length - DISPLACEMENT_BYTES);
    while (start <= last && !isSameReference(before, after, start, uses)) start++;
    if (start > last) return undefined;
    at = start + DISPLACEMENT_BYTES - 1;
    firstUnexplained = at + 2;
  }
  return uses;
}

/** Does a displacement begin here, to the same function in both builds or to data? A use of data is added to `uses`. */
function isSameReference(before: Side, after: Side, at: number, uses: DataUse[]): boolean {
  const opcode = after.code[at - 1] as number;
  const isBranch = opcode === CALL || opcode === JUMP;
  if (!isBranch && !isRelativeOperand(opcode)) return false;
  const targetOf = ({address, code}: Side): number => address + at + DISPLACEMENT_BYTES + code.readInt32LE(at);
  const use = {before: targetOf(before), after: targetOf(after)};
  if (before.table.file.offsetOf(use.before) === undefined || after.table.file.offsetOf(use.after) === undefined)
    return false;
  const [old, now] = [before.table.at(use.before), after.table.at(use.after)];
  if (old !== undefined && now !== undefined)
    return old.fullName === now.fullName && use.before - old.address === use.after - now.address;
  uses.push(use);
  return true;
}

/**
 * All uses of one variable move alike. A function that disagrees with the others uses another variable now, such as
 * another error. The only use of a variable has nothing to disagree with, so that change is not noticed.
 */
function usualMoves(uses: readonly DataUse[]): (use: DataUse) => boolean {
  const counts = new Map<number, Map<number, number>>();
  for (const {before, after} of uses) {
    const places = counts.get(before) ?? new Map<number, number>();
    counts.set(before, places.set(after, (places.get(after) ?? 0) + 1));
  }
  return ({before, after}) => {
    const places = counts.get(before) ?? new Map<number, number>();
    return [...places].every(([other, count]) => other === after || count < (places.get(after) ?? 0));
  };
}
