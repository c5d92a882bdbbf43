// sim/linux/processors/arm64/steps.ts: what a function computes, compares and calls, without what follows from the layout of its data.
import type {MachineCode} from '../processor.ts';
import {TEMPORARY, ZERO} from './encode.ts';
import {type Decoded, decode, firstSourceOf, IS, targetRegisterOf} from './instructions.ts';

const FIELD_ALIGNMENT = 4;
/** Where instructions have their registers. */
const BITS = {target: 0x1f, first: 0x3e0, third: 0x7c00, second: 0x1f_0000} as const;
/** Of each kind of branch: what says when it is taken. */
const CONDITION = {onFlags: 0xff00_000f, onZero: 0x7f00_0000, onBit: 0xfff8_0000} as const;

const isCopyOfRegister = (word: number): boolean => (word & 0x7fe0_ffe0) === 0x2a00_03e0;
const isWithNumber = (word: number): boolean => (word & 0x1c00_0000) === 0x1000_0000;
const isSumWithNumber = (word: number): boolean => (word & 0x1f80_0000) === 0x1100_0000;
const isWideConstant = (word: number): boolean => (word & 0x1f80_0000) === 0x1280_0000;
const isProduct = (word: number): boolean => (word & 0x1f00_0000) === 0x1b00_0000;
const isVectorMove = (word: number): boolean => (word & 0xbfe0_fc00) === (0x0ea0_1c00 | 0) || word >>> 19 === 0xde0;
const setsFlags = (word: number): boolean => (word & 0x2000_0000) !== 0;
const isMove = ({kind, word, isAtomic}: Decoded): boolean =>
  kind === 'other' && isAtomic !== true && (IS.loadOrStore(word) || isCopyOfRegister(word) || isVectorMove(word));

export const stepsOf: MachineCode['stepsOf'] = (code, nameAt) => {
  const all = decode(code)?.filter(({kind}) => kind !== 'filler' && kind !== 'padding');
  if (all === undefined) return undefined;
  const skipped = new Set([...copiesIn(all), ...stackCheckOf(all, nameAt)]);
  return all.flatMap((instruction) => {
    const {at, kind, readsGlobal, target = 0} = instruction;
    const callee = kind === 'call' || readsGlobal === true ? nameAt(target) : undefined;
    const text = skipped.has(instruction) ? undefined : (callee ?? stepOf(instruction));
    return text === undefined ? [] : [{at, text}];
  });
};

/** Undefined: the instruction only moves data, or computes an address. */
function stepOf(instruction: Decoded): string | undefined {
  const {kind, word, readsGlobal} = instruction;
  if (readsGlobal === true) return 'global';
  if (kind === 'jump' || isMove(instruction) || IS.nearAddress(word)) return undefined;
  if (kind === 'branch')
    return `branch ${word & CONDITION[IS.branchOnFlags(word) ? 'onFlags' : IS.branchOnZero(word) ? 'onZero' : 'onBit']}`;
  const [target, first, second] = [targetRegisterOf(word), firstSourceOf(word), (word & BITS.second) >> 16];
  // The assembler computes large offsets in this register.
  if (target === TEMPORARY || (!isWithNumber(word) && second === TEMPORARY && !setsFlags(word))) return undefined;
  if (isSumWithNumber(word) && !setsFlags(word)) {
    const isOfStack = target === ZERO || first === ZERO;
    // The address of a field is a sum too. Fields are aligned, and most other summands are not.
    if (isOfStack || (IS.addNumber(word) && (word >> 10) % FIELD_ALIGNMENT === 0)) return undefined;
  }
  if (isWideConstant(word)) return String(word & ~BITS.target);
  const others = isWithNumber(word) ? 0 : BITS.second | (isProduct(word) ? BITS.third : 0);
  return String(word & ~(BITS.target | BITS.first | others));
}

/** The instructions that copy or clear a large value: a count, and a loop of moves that ends with one test. */
function copiesIn(all: readonly Decoded[]): Decoded[] {
  return all.flatMap((last, index) => {
    if (last.kind !== 'branch' || (last.target ?? 0) >= last.at) return [];
    const start = all.findIndex(({at}) => at === last.target);
    const moves = all.slice(start, index - 1);
    if (start < 1 || moves.length === 0 || !moves.every(isMove)) return [];
    const hasCount = IS.branchOnZero(last.word);
    return all.slice(start - Number(hasCount), index + 1);
  });
}

/** The check at the start of a function has three forms, which depend on the size of its frame. */
function stackCheckOf(all: readonly Decoded[], nameAt: (offset: number) => string | undefined): Decoded[] {
  const growth = all.findLast(
    ({kind, target = 0}) => kind === 'call' && nameAt(target)?.startsWith('runtime.morestack'),
  );
  const beforeGrowth = all.findLast(({at, kind}) => at < (growth?.at ?? 0) && kind !== 'other');
  const isCheck = ({kind, target = 0}: Decoded): boolean => kind === 'branch' && target > (beforeGrowth?.at ?? 0);
  return growth === undefined ? [] : all.slice(0, all.findLastIndex(isCheck) + 1);
}
