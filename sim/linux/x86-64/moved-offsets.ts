// sim/linux/x86-64/moved-offsets.ts: tells an edited function from one that only uses a struct whose layout has changed.
// A field more or less changes the offsets in each user of the struct, the size of its frames, and the instructions
// that copy it. It does not change what the function computes, compares and calls, or the lines on which it does that.
import type {GoFunction, GoTable} from '../go-table.ts';
import {decode, type Instruction} from './instructions.ts';

/** MOV, MOVUPS, MOVZX and LEA. */
const MOVES = [0x88, 0x89, 0x8a, 0x8b, 0x8d, 0x0f10, 0x0f11, 0x0fb6, 0x0fb7];
const COPY_ROUTINE = /^runtime\.duff(?:copy|zero)$/;
const RSP = 4;
const ADD = 0;
const FIELD_ALIGNMENT = 4;

/** What a function does on each of its lines, whatever the layout of its data is. Undefined: it cannot be decoded. */
export function stepsOf(table: GoTable, one: GoFunction): string | undefined {
  const all = decode(table.codeOf(one))?.filter(({kind}) => kind !== 'filler');
  if (all === undefined) return undefined;
  const framesAt = table.sourceOf(one);
  const firstLine = framesAt(one.address).at(-1)?.line ?? 0;
  const skipped = new Set([...copiesIn(all), ...stackCheckOf(table, one, all)]);
  const steps: string[] = [];
  for (const instruction of all.filter((other) => !skipped.has(other))) {
    const {at, kind, operand, target = 0} = instruction;
    const callee = kind === 'call' || operand === 'global' ? table.at(one.address + target) : undefined;
    const step = callee?.fullName ?? stepOf(instruction);
    if (step === undefined || COPY_ROUTINE.test(step)) continue;
    steps.push(`${(framesAt(one.address + at).at(-1)?.line ?? 0) - firstLine} ${step}`);
  }
  return steps.sort().join('\n');
}

/** Undefined: the instruction only moves data, or computes an address. */
function stepOf({kind, opcode, extension, operand, register, immediate}: Instruction): string | undefined {
  if (kind === 'jump' || kind === 'repeat') return undefined;
  if (kind === 'branch') return `branch ${opcode & 0xf}`;
  if (MOVES.includes(opcode)) return operand === 'global' ? 'global' : undefined;
  if (opcode === 0x81 || opcode === 0x83) {
    if (operand === 'register' && register === RSP) return undefined;
    // The address of a field is a sum too. Fields are aligned, and most other summands are not.
    if (extension === ADD && operand === 'register' && (immediate ?? 0) % FIELD_ALIGNMENT === 0) return undefined;
    return `arithmetic ${extension} ${immediate}`;
  }
  // rax has a short form of ADD.
  if (opcode === 0x05 && (immediate ?? 0) % FIELD_ALIGNMENT === 0) return undefined;
  if (opcode >> 3 === 0x17) return `constant ${immediate}`;
  const hasExtension = immediate !== undefined || (opcode >= 0xd0 && opcode <= 0xff);
  return `${opcode} ${hasExtension && opcode !== 0x69 && opcode !== 0x6b ? extension : ''} ${immediate}`;
}

const isMove = ({opcode}: Instruction): boolean => MOVES.includes(opcode);
const isCount = ({opcode}: Instruction): boolean => opcode >> 3 === 0x17;

/** The instructions that copy or clear a large value: a count, and then REP or a loop of moves. */
function copiesIn(all: readonly Instruction[]): Instruction[] {
  return all.flatMap((last, index) => {
    const isLoop = last.kind === 'branch' && (last.target ?? 0) < last.at && all[index - 1]?.opcode === 0xff;
    if (!isLoop && last.kind !== 'repeat') return [];
    const start = all.findLastIndex((one, at) => at < index && isCount(one));
    const part = all.slice(start, index + 1);
    const isPlain = (one: Instruction): boolean => isMove(one) || [0x31, 0x83].includes(one.opcode);
    return start >= 0 && part.slice(1, isLoop ? -2 : -1).every(isPlain)
      ? part.filter(({operand}) => operand !== 'global')
      : [];
  });
}

/** The check at the start of a function has three forms, which depend on the size of its frame. */
function stackCheckOf(table: GoTable, one: GoFunction, all: readonly Instruction[]): Instruction[] {
  const growth = all.findLastIndex(
    ({kind, target = 0}) => kind === 'call' && table.at(one.address + target)?.fullName.startsWith('runtime.morestack'),
  );
  // PUSH rbp begins the frame.
  return growth < 0 ? [] : all.slice(0, all.findIndex(({opcode}) => opcode === 0x55) + 1);
}
