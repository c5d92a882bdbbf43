// sim/linux/processors/arm64/instructions.ts: the kind and the target of the instructions that Go's compiler emits. Two sequences
// count as one instruction: the pair that refers to a global address, and an exclusive load with its store.
import type {Instruction} from '../processor.ts';
import type {Code} from '../program.ts';
import {ADRP_BYTES, INSTRUCTION_BYTES} from './encode.ts';

export interface Decoded extends Instruction {
  /** Its first 32 bits. */
  readonly word: number;
}

export const wordsOf = (bytes: Buffer): number[] =>
  Array.from({length: bytes.length >> 2}, (_, index) => bytes.readInt32LE(index * INSTRUCTION_BYTES));

export const targetRegisterOf = (word: number): number => word & 0x1f;
export const firstSourceOf = (word: number): number => (word >> 5) & 0x1f;

const matching =
  (mask: number, bits: number) =>
  (word: number): boolean =>
    (word & mask) === (bits | 0);

export const IS = {
  jump: matching(0xfc00_0000, 0x1400_0000),
  call: matching(0xfc00_0000, 0x9400_0000),
  branchOnFlags: matching(0xff00_0010, 0x5400_0000),
  branchOnZero: matching(0x7e00_0000, 0x3400_0000),
  branchOnBit: matching(0x7e00_0000, 0x3600_0000),
  indirectCall: matching(0xffff_fc1f, 0xd63f_0000),
  /** BR and RET. */
  leave: matching(0xffbf_fc1f, 0xd61f_0000),
  noOperation: matching(0xffff_ffff, 0xd503_201f),
  page: matching(0x9f00_0000, 0x9000_0000),
  nearAddress: matching(0x9f00_0000, 0x1000_0000),
  /** MOVZ into the lowest quarter. */
  setNumber: matching(0x7fe0_0000, 0x5280_0000),
  addNumber: matching(0xffc0_0000, 0x9100_0000),
  loadOrStore: matching(0x0a00_0000, 0x0800_0000),
  loadOrStoreAtOffset: matching(0x3b00_0000, 0x3900_0000),
  loadOfLiteral: matching(0x3b00_0000, 0x1800_0000),
  exclusiveLoad: matching(0x3fc0_0000, 0x0840_0000),
  exclusiveStore: matching(0x3fc0_0000, 0x0800_0000),
  /** STLR, with which Go stores atomic values. */
  releasingStore: matching(0x3fe0_8000, 0x0880_8000),
  compareAndSwap: matching(0x3fa0_7c00, 0x08a0_7c00),
  /** LDADD, SWP and their like. */
  atomicChange: matching(0x3f20_0c00, 0x3820_0000),
} as const;

const signed = (word: number, lowest: number, count: number): number => (word << (32 - lowest - count)) >> (32 - count);

/** Of a jump, a call, a branch or a literal, from the instruction. */
export function distanceOf(word: number): number {
  if (IS.jump(word) || IS.call(word)) return signed(word, 0, 26) * INSTRUCTION_BYTES;
  return signed(word, 5, IS.branchOnBit(word) ? 14 : 19) * INSTRUCTION_BYTES;
}

/** The bits of ADRP, and of the instruction after it, that have the address. */
export const ADDRESS_BITS = [0x60ff_ffe0, 0x003f_fc00] as const;

/** What these two instructions at this address refer to. Undefined: they are no such pair. go: R_ADDRARM64, R_ARM64_PCREL_LDST64. */
export function globalOf(address: number, first: number, second: number): number | undefined {
  if (!IS.page(first) || firstSourceOf(second) !== targetRegisterOf(first)) return undefined;
  if (!IS.addNumber(second) && !IS.loadOrStoreAtOffset(second)) return undefined;
  const pages = signed(first, 5, 19) * 4 + ((first >> 29) & 3);
  const isOfVector = (second & 0x0480_0000) === 0x0480_0000;
  const unit = IS.addNumber(second) ? 1 : isOfVector ? 16 : 1 << (second >>> 30);
  return (Math.floor(address / ADRP_BYTES) + pages) * ADRP_BYTES + ((second >> 10) & 0xfff) * unit;
}

function literalBytesOf(word: number): number {
  const size = word >>> 30;
  return (word & 0x0400_0000) !== 0 ? 4 << size : size === 1 ? 8 : 4;
}

const isBranch = (word: number): boolean => IS.branchOnFlags(word) || IS.branchOnZero(word) || IS.branchOnBit(word);
const isSingleAtomic = (word: number): boolean => IS.compareAndSwap(word) || IS.atomicChange(word);

function kindOf(word: number): Instruction['kind'] {
  if (isBranch(word)) return 'branch';
  if (IS.jump(word)) return 'jump';
  if (IS.call(word)) return 'call';
  if (IS.indirectCall(word)) return 'indirect call';
  if (IS.leave(word)) return 'leave';
  return word === 0 ? 'padding' : IS.noOperation(word) ? 'filler' : 'other';
}

const EXCLUSIVE_LENGTH_MAX = 8;

/**
 * How many instructions an exclusive load, its store and the branch back are. Each exception between them makes the store
 * fail (Arm ARM, "Load-Exclusive and Store-Exclusive instruction usage restrictions"). So a breakpoint there would never
 * be passed, and how often the load runs depends on real interrupts. Undefined: no store follows.
 */
function exclusiveLengthAt(words: readonly number[], index: number): number | undefined {
  const length = words.slice(index, index + EXCLUSIVE_LENGTH_MAX).findIndex(IS.exclusiveStore) + 1;
  const next = words[index + length] ?? 0;
  if (length === 0) return undefined;
  return length + Number(isBranch(next) && distanceOf(next) === -length * INSTRUCTION_BYTES);
}

function instructionAt(address: number, words: readonly number[], index: number): Decoded | undefined {
  const [word = 0, next = 0, at] = [words[index], words[index + 1], index * INSTRUCTION_BYTES];
  const end = at + INSTRUCTION_BYTES;
  const global = globalOf(address + at, word, next);
  if (global !== undefined)
    return {at, end: end + INSTRUCTION_BYTES, kind: 'other', word, target: global - address, readsGlobal: true};
  if (IS.exclusiveLoad(word)) {
    const length = exclusiveLengthAt(words, index);
    return length === undefined ? undefined : {at, end: at + length * INSTRUCTION_BYTES, kind: 'repeat', word};
  }
  const kind = kindOf(word);
  if (kind === 'branch' || kind === 'jump' || kind === 'call')
    return {at, end, kind, word, target: at + distanceOf(word)};
  const constant = IS.setNumber(word) ? (word >> 5) & 0xffff : undefined;
  return {at, end, kind, word, constant, isAtomic: isSingleAtomic(word) || IS.releasingStore(word)};
}

/**
 * Go cannot preempt a goroutine at an exclusive load. It compiles an atomic operation to a branch, with a single
 * instruction on one side and that loop on the other (go: makeAtomicGuardedIntrinsicARM64). So the branch stands for it.
 */
function withAtomicLoops(all: Decoded[], indexes: ReadonlyMap<number, number>): Decoded[] {
  const mark = (index: number, isAtomic: boolean): void => {
    all[index] = {...(all[index] as Decoded), isAtomic};
  };
  const endOfPlain = (at: number): number => {
    let index = indexes.get(at) ?? all.length;
    while (['other', 'filler'].includes(all[index]?.kind ?? '') && all[index]?.isAtomic !== true) index++;
    return index;
  };
  const loops = new Set(all.flatMap(({kind}, index) => (kind === 'repeat' ? [index] : [])));
  for (const [index, {kind, end, target = 0}] of all.entries()) {
    if (kind !== 'branch' || loops.size === 0) continue;
    const sides = [endOfPlain(end), endOfPlain(target)];
    const single = sides.find((side) => isSingleAtomic(all[side]?.word ?? 0));
    if (single === undefined || !sides.some((side) => loops.delete(side))) continue;
    mark(index, true);
    mark(single, false);
  }
  // Go before 1.16 has only the loop for some operations.
  for (const index of loops) if (index > 0) mark(index - 1, true);
  return all;
}

/** Undefined: a branch does not lead to the start of an instruction, or an exclusive load has no store. */
export function decode({address, bytes}: Code): Decoded[] | undefined {
  const words = wordsOf(bytes);
  const all: Decoded[] = [];
  // Large constants follow the code that loads them. A breakpoint among them would change their values.
  const literals = new Set<number>();
  for (let at = 0; at < words.length * INSTRUCTION_BYTES;) {
    const instruction: Decoded | undefined = literals.has(at)
      ? {at, end: at + INSTRUCTION_BYTES, kind: 'padding', word: 0}
      : instructionAt(address, words, at / INSTRUCTION_BYTES);
    if (instruction === undefined) return undefined;
    const {word, end} = instruction;
    if (IS.loadOfLiteral(word))
      for (let part = 0; part < literalBytesOf(word); part += INSTRUCTION_BYTES)
        literals.add(at + distanceOf(word) + part);
    all.push(instruction);
    at = end;
  }
  const indexes = new Map(all.map(({at}, index) => [at, index]));
  const isSound = all.every(({target = 0}) => target < 0 || target >= bytes.length || indexes.has(target));
  return isSound ? withAtomicLoops(all, indexes) : undefined;
}
