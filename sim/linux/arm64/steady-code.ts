// sim/linux/arm64/steady-code.ts: the machine code of steady-runtime.ts. Arguments and results are in x0 and x1.
import {assemble, type Line} from '../assemble.ts';
import {POINTER_NUMBERS} from '../layout.ts';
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

const OPERATION = 0xffc0_0000;
const OFFSET = 0x003f_fc00;
const [LOAD, STORE] = [0xf940_0000 | 0, 0xf900_0000 | 0];
/** The state is at most so many instructions away from the constant. */
const REACH = 12;

const at = ({address}: Code, index: number, bytes: readonly number[]): Code => ({
  address: address + index * INSTRUCTION_BYTES,
  bytes: Buffer.from(bytes),
});

/** The code loads the thread from the goroutine, and then loads and stores a field of it. A page stands in for the thread. */
function selectPatches(code: Code, {select}: SteadyPlaces): Code[] {
  const all = wordsOf(code.bytes);
  const topOfMixer = Buffer.from(changeQuarter(0, Number(MIXER >> 48n), 3)).readInt32LE();
  const mixer = all.findIndex((one) => one - targetRegisterOf(one) === topOfMixer);
  const near = (fits: (one: number, index: number) => boolean): number =>
    mixer < 0 ? -1 : all.findIndex((one, index) => Math.abs(index - mixer) <= REACH && fits(one, index));
  const ofThread = near((one) => (one & OPERATION) === LOAD && firstSourceOf(one) === GOROUTINE);
  const thread = targetRegisterOf(all[ofThread] ?? 0);
  const [read, written] = [LOAD, STORE].map((operation) =>
    near((one, index) => index > ofThread && (one & OPERATION) === operation && firstSourceOf(one) === thread),
  ) as [number, number];
  const [reading = 0, writing = 0] = [all[read], all[written]];
  if (ofThread < 0 || read < 0 || written < read || (reading & OFFSET) !== (writing & OFFSET)) return [];
  return [
    at(code, ofThread, setPageOf(thread, code.address + ofThread * INSTRUCTION_BYTES, select)),
    at(code, read, load(targetRegisterOf(reading), thread, select % ADRP_BYTES)),
    at(code, written, store(targetRegisterOf(writing), thread, select % ADRP_BYTES)),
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

export const STEADY_CODE: SteadyCode = {rand, randOfMaps, hash64, hashPatches, selectPatches, heapPatches};
