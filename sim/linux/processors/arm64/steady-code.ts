// sim/linux/processors/arm64/steady-code.ts: the machine code of steady-runtime.ts. Arguments and results are in x0 and x1.

import {POINTER_NUMBERS} from '../../tracing/layout.ts';
import {assemble, type Line} from '../assemble.ts';
import type {SteadyCode, SteadyPlaces} from '../processor.ts';
import type {Code} from '../program.ts';
import {
  ADRP_BYTES,
  add,
  addNumber,
  bitsOf,
  changeQuarter,
  exclusiveOr,
  INSTRUCTION_BYTES,
  JUMP,
  jumpTo,
  jumpToPage,
  load,
  load32,
  multiply,
  multiplyHigh,
  RETURN,
  set,
  setPageOf,
  shiftLeft,
  store,
  store32,
  TEMPORARY,
  word,
} from './encode.ts';
import {firstSourceOf, targetRegisterOf, wordsOf} from './instructions.ts';

/** What Go's generator wyrand adds to its state, and what it mixes in. */
const INCREMENT = 0xa076_1d64_78bd_642fn;
const MIXER = 0xe703_7ed1_a0b4_28dbn;
const [VALUE, SEED, FIRST, SECOND, PLACE] = [0, 1, 2, 3, 4];
const GOROUTINE = 28;

/** Both halves of the product of VALUE and FIRST. */
const fold: readonly Line[] = [
  multiplyHigh(SECOND, VALUE, FIRST),
  multiply(VALUE, VALUE, FIRST),
  exclusiveOr(VALUE, VALUE, SECOND),
];
const mix: readonly Line[] = [set(FIRST, MIXER), exclusiveOr(FIRST, FIRST, VALUE), ...fold, RETURN];

const randOfMaps = ({map}: SteadyPlaces): Buffer => assemble(0, [set(PLACE, map), load(VALUE, PLACE), RETURN]);

const rand = (places: SteadyPlaces): Buffer =>
  assemble(0, [
    set(PLACE, places.rand),
    load(VALUE, PLACE),
    set(FIRST, INCREMENT),
    add(VALUE, VALUE, FIRST),
    store(VALUE, PLACE),
    ...mix,
  ]);

const hash64 = ({pointer}: SteadyPlaces): Buffer =>
  assemble(0, [
    load(VALUE, VALUE),
    // The heap is between these two bits.
    bitsOf(FIRST, VALUE, 32),
    {jump: JUMP.ifZero(FIRST), to: 'mix'},
    bitsOf(FIRST, VALUE, 47),
    {jump: JUMP.ifNotZero(FIRST), to: 'mix'},
    // The number replaces these bits.
    bitsOf(FIRST, VALUE, 3, 27),
    shiftLeft(SECOND, FIRST, 3),
    exclusiveOr(VALUE, VALUE, SECOND),
    shiftLeft(FIRST, FIRST, 2),
    set(PLACE, POINTER_NUMBERS),
    add(PLACE, PLACE, FIRST),
    load32(FIRST, PLACE),
    {jump: JUMP.ifNotZero(FIRST), to: 'known'},
    set(SECOND, pointer),
    load(FIRST, SECOND),
    addNumber(FIRST, FIRST, 2),
    store(FIRST, SECOND),
    // An odd number, because zero means that there is none.
    bitsOf(FIRST, FIRST, 1, 31),
    add(FIRST, FIRST, FIRST),
    addNumber(FIRST, FIRST, 1),
    store32(FIRST, PLACE),
    'known',
    shiftLeft(FIRST, FIRST, 4),
    exclusiveOr(VALUE, VALUE, FIRST),
    'mix',
    exclusiveOr(VALUE, VALUE, SEED),
    set(FIRST, INCREMENT),
    ...fold,
    ...mix,
  ]);

/** `mov v0.d[0], x1` */
const SEED_FROM_REGISTER = 0x4e08_1c20;

/** Only the stub in assembly, with its seed in a register, is the one way to the hash of such a key. */
const hashPatches = ({address, bytes}: Code, {code}: SteadyPlaces): Code[] =>
  wordsOf(bytes).includes(SEED_FROM_REGISTER) ? [{address, bytes: jumpToPage(address, code)}] : [];

/** It skips the first instruction of `hash64`, which loads the key. */
const jumpWithKey = (from: number, keyBits: 32 | 64, {code}: SteadyPlaces): Buffer =>
  assemble(from, [
    setPageOf(TEMPORARY, from, code),
    addNumber(TEMPORARY, TEMPORARY, INSTRUCTION_BYTES),
    bitsOf(VALUE, VALUE, 0, keyBits),
    jumpTo(TEMPORARY),
  ]);

const OPERATION = 0xffc0_0000;
const OFFSET = 0x003f_fc00;
/** The state is at most so many instructions away from the one that was found. */
const REACH = 12;

const at = ({address}: Code, index: number, bytes: readonly number[]): Code => ({
  address: address + index * INSTRUCTION_BYTES,
  bytes: Buffer.from(bytes),
});

const wordOf = (bytes: readonly number[]): number => Buffer.from(bytes).readInt32LE();

const indexOfQuarter = (all: readonly number[], bits: number, quarter: number): number => {
  const wanted = wordOf(changeQuarter(0, bits, quarter));
  return all.findIndex((one) => one - targetRegisterOf(one) === wanted);
};
/** UMULL. */
const isShortProduct = (one: number): boolean => (one & 0xffe0_fc00) === (0x9ba0_7c00 | 0);
const TOP_OF_SHORT_MIXER = 0x7474;

/**
 * The generator of `select` has 64 bits, and since Go 1.27 it has 32 (go: cheaprand). `find` gives the index of one of its
 * instructions, or -1. The constants of the short one can be set far before it.
 */
const GENERATORS = [
  {find: (all: readonly number[]) => indexOfQuarter(all, Number(MIXER >> 48n), 3), loadState: load, storeState: store},
  {
    find: (all: readonly number[]) =>
      indexOfQuarter(all, TOP_OF_SHORT_MIXER, 1) < 0 ? -1 : all.findIndex(isShortProduct),
    loadState: load32,
    storeState: store32,
  },
] as const;

const selectPatches = (code: Code, places: SteadyPlaces): Code[] =>
  GENERATORS.flatMap((generator) => statePatches(code, places, generator));

/** The code loads the thread from the goroutine, and then loads and stores a field of it. A page stands in for the thread. */
function statePatches(code: Code, {select}: SteadyPlaces, generator: (typeof GENERATORS)[number]): Code[] {
  const {loadState, storeState} = generator;
  const all = wordsOf(code.bytes);
  const found = generator.find(all);
  const near = (fits: (one: number, index: number) => boolean): number =>
    found < 0 ? -1 : all.findIndex((one, index) => Math.abs(index - found) <= REACH && fits(one, index));
  const ofThread = near((one) => (one & OPERATION) === wordOf(load(0, 0)) && firstSourceOf(one) === GOROUTINE);
  const thread = targetRegisterOf(all[ofThread] ?? 0);
  const [read, written] = [loadState(0, 0), storeState(0, 0)]
    .map(wordOf)
    .map((operation) =>
      near((one, index) => index > ofThread && (one & OPERATION) === operation && firstSourceOf(one) === thread),
    ) as [number, number];
  const [reading = 0, writing = 0] = [all[read], all[written]];
  if (ofThread < 0 || read < 0 || written < read || (reading & OFFSET) !== (writing & OFFSET)) return [];
  return [
    at(code, ofThread, setPageOf(thread, code.address + ofThread * INSTRUCTION_BYTES, select)),
    at(code, read, loadState(targetRegisterOf(reading), thread, select % ADRP_BYTES)),
    at(code, written, storeState(targetRegisterOf(writing), thread, select % ADRP_BYTES)),
  ];
}

/** `sbfiz to, from, shift, 32`: a shift of 32 bits with a sign, without its registers. */
const shiftOf = (shift: number): number => 0x9340_7c00 | ((64 - shift) << 16);
const REGISTERS = 0x3ff;

function heapPatches(code: Code, usualShift: number, shift: number): Code[] {
  const all = wordsOf(code.bytes);
  const index = all.findIndex((one) => (one & ~REGISTERS) === shiftOf(usualShift));
  return index < 0 ? [] : [at(code, index, word(shiftOf(shift) | ((all[index] ?? 0) & REGISTERS)))];
}

export const STEADY_CODE: SteadyCode = {rand, randOfMaps, hash64, hashPatches, jumpWithKey, selectPatches, heapPatches};
