// sim/linux/processors/x86-64/steps.ts: what a function computes, compares and calls, without what follows from the layout of its data.
import type {MachineCode} from '../processor.ts';
import {type Decoded, decode} from './instructions.ts';

/** MOV, MOVUPS, MOVZX and LEA. */
const MOVES = [0x88, 0x89, 0x8a, 0x8b, 0x8d, 0x0f10, 0x0f11, 0x0fb6, 0x0fb7];
const RSP = 4;
const ADD = 0;
const FIELD_ALIGNMENT = 4;

export const stepsOf: MachineCode['stepsOf'] = (code, nameAt) => {
  const all = decode(code)?.filter(({kind}) => kind !== 'filler' && kind !== 'padding');
  if (all === undefined) return undefined;
  const skipped = new Set([...copiesIn(all), ...stackCheckOf(all, nameAt)]);
  return all.flatMap((instruction) => {
    const {at, kind, operand, target = 0} = instruction;
    const callee = kind === 'call' || operand === 'global' ? nameAt(target) : undefined;
    const text = skipped.has(instruction) ? undefined : (callee ?? stepOf(instruction));
    return text === undefined ? [] : [{at, text}];
  });
};

/** Undefined: the instruction only moves data, or computes an address. */
function stepOf({kind, opcode, extension, operand, register, immediate}: Decoded): string | undefined {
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

const isMove = ({opcode}: Decoded): boolean => MOVES.includes(opcode);
const isCount = ({opcode}: Decoded): boolean => opcode >> 3 === 0x17;

/** The instructions that copy or clear a large value: a count, and then REP or a loop of moves. */
function copiesIn(all: readonly Decoded[]): Decoded[] {
  return all.flatMap((last, index) => {
    const isLoop = last.kind === 'branch' && (last.target ?? 0) < last.at && all[index - 1]?.opcode === 0xff;
    if (!isLoop && last.kind !== 'repeat') return [];
    const start = all.findLastIndex((one, at) => at < index && isCount(one));
    const part = all.slice(start, index + 1);
    const isPlain = (one: Decoded): boolean => isMove(one) || [0x31, 0x83].includes(one.opcode);
    return start >= 0 && part.slice(1, isLoop ? -2 : -1).every(isPlain)
      ? part.filter(({operand}) => operand !== 'global')
      : [];
  });
}

/** The check at the start of a function has three forms, which depend on the size of its frame. */
function stackCheckOf(all: readonly Decoded[], nameAt: (offset: number) => string | undefined): Decoded[] {
  const growth = all.findLastIndex(
    ({kind, target = 0}) => kind === 'call' && nameAt(target)?.startsWith('runtime.morestack'),
  );
  // PUSH rbp begins the frame.
  return growth < 0 ? [] : all.slice(0, all.findIndex(({opcode}) => opcode === 0x55) + 1);
}
