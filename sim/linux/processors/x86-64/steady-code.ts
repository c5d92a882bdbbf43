// sim/linux/processors/x86-64/steady-code.ts: the machine code of steady-runtime.ts.
import {int32s, words} from '../../calls/abi.ts';
import {POINTER_NUMBERS} from '../../tracing/layout.ts';
import type {SteadyCode, SteadyPlaces} from '../processor.ts';
import type {Code} from '../program.ts';
import {type Decoded, decode} from './instructions.ts';
import {jump} from './jumps.ts';

/** What Go's generator wyrand adds to its state, and what it mixes in. */
const INCREMENT = Buffer.from('2f64bd78641d76a0', 'hex');
const MIXER = Buffer.from('db28b4a0d17e03e7', 'hex');
/** Since Go 1.27, `select` has a generator of 32 bits. go: cheaprand. */
const SHORT_INCREMENT = Buffer.from('59cac553', 'hex');
/** `mov REGISTER, [REGISTER + offset]`, and the same as a store. */
const MOVE_BYTES = 7;

// biome-ignore format: one instruction per line
const mix = [
  0x48, 0xb9, ...MIXER,     // mov  rcx, mixer
  0x48, 0x31, 0xc1,         // xor  rcx, rax
  0x48, 0xf7, 0xe1,         // mul  rcx
  0x48, 0x31, 0xd0,         // xor  rax, rdx
  0xc3,                     // ret
];

// biome-ignore format: one instruction per line
const randOfMaps = ({map}: SteadyPlaces): Buffer => Buffer.from([
  0x48, 0xa1, ...words(map), // mov  rax, [map]
  0xc3,                      // ret
]);

// biome-ignore format: one instruction per line
const rand = (places: SteadyPlaces): Buffer => Buffer.from([
  0x48, 0xb9, ...words(places.rand), // mov  rcx, rand
  0x48, 0xb8, ...INCREMENT,          // mov  rax, increment
  0x48, 0x03, 0x01,                  // add  rax, [rcx]
  0x48, 0x89, 0x01,                  // mov  [rcx], rax
  ...mix,
]);

// biome-ignore format: one instruction per line
const hash64 = ({pointer}: SteadyPlaces): Buffer => Buffer.from([
  0x48, 0x8b, 0x00,                      //        mov  rax, [rax]       the key; rbx is the seed
  0x48, 0x89, 0xc1,                      //        mov  rcx, rax
  0x48, 0xc1, 0xe9, 32,                  //        shr  rcx, 32
  0x74, 67,                              //        jz   mix              below the heap
  0x48, 0xc1, 0xe9, 15,                  //        shr  rcx, 15
  0x75, 61,                              //        jnz  mix              above it
  0x89, 0xc1,                            //        mov  ecx, eax
  0x81, 0xe1, ...int32s(0x3fff_fff8),    //        and  ecx, 3ffffff8h
  0x48, 0x31, 0xc8,                      //        xor  rax, rcx         the number replaces these bits
  0xc1, 0xe9, 1,                         //        shr  ecx, 1
  0x48, 0xba, ...words(POINTER_NUMBERS), //        mov  rdx, table
  0x48, 0x01, 0xca,                      //        add  rdx, rcx
  0x8b, 0x0a,                            //        mov  ecx, [rdx]
  0x85, 0xc9,                            //        test ecx, ecx
  0x75, 21,                              //        jnz  known
  0x48, 0xb9, ...words(pointer),         //        mov  rcx, pointer
  0x48, 0x83, 0x01, 2,                   //        add  qword [rcx], 2
  0x8b, 0x09,                            //        mov  ecx, [rcx]
  0x83, 0xc9, 1,                         //        or   ecx, 1
  0x89, 0x0a,                            //        mov  [rdx], ecx
  0x48, 0xc1, 0xe1, 4,                   // known: shl  rcx, 4
  0x48, 0x31, 0xc8,                      //        xor  rax, rcx
  0x48, 0x31, 0xd8,                      // mix:   xor  rax, rbx
  0x48, 0xb9, ...INCREMENT,              //        mov  rcx, increment
  0x48, 0xf7, 0xe1,                      //        mul  rcx
  0x48, 0x31, 0xd0,                      //        xor  rax, rdx
  ...mix,
]);

/** Only the stub in assembly, with its seed in a register (`movq xmm0, rbx`), is the one way to the hash of such a key. */
const hashPatches = ({address, bytes}: Code, {code}: SteadyPlaces): Code[] =>
  bytes.includes(Buffer.from('66480f6ec3', 'hex')) ? [{address, bytes: jump(address, code)}] : [];

/** The first instruction of `hash64` loads the key. */
const LOAD_OF_KEY_BYTES = 3;

function jumpWithKey(from: number, keyBits: 32 | 64, {code}: SteadyPlaces): Buffer {
  // mov eax, eax
  const widening = keyBits === 32 ? [0x89, 0xc0] : [];
  return Buffer.from([...widening, ...jump(from + widening.length, code + LOAD_OF_KEY_BYTES)]);
}

const [LOAD, STORE, NOP] = [0x8b, 0x89, 0x90];
/** The store of the state is at most so many instructions after the constant. */
const REACH = 24;

/** Moves of 32 bits have a prefix only for some registers, so their lengths vary. */
function shortSelectPatches(code: Code, {select}: SteadyPlaces): Code[] {
  const {bytes} = code;
  const constant = bytes.indexOf(SHORT_INCREMENT);
  const all = decode(code) ?? [];
  const sum = all.findIndex(({end}) => end > constant);
  const fieldOf = (one: Decoded | undefined, opcode: number): number | undefined =>
    one?.opcode === opcode && one.operand === 'memory' && one.end - one.at >= MOVE_BYTES - 1
      ? bytes.readInt32LE(one.end - 4)
      : undefined;
  const load = all[sum - 1];
  const field = fieldOf(load, LOAD);
  const store = all.slice(sum, sum + REACH).find((one) => fieldOf(one, STORE) === field);
  if (load === undefined || field === undefined || store === undefined) return [];
  return [load, store].map(({at, end, opcode, extension}) => {
    const prefix = bytes[at] === opcode ? [] : [bytes.readUInt8(at) & 0xfc];
    const start = [...prefix, opcode, (extension << 3) | 5];
    const address = code.address + at;
    const patch = Buffer.alloc(end - at, NOP);
    patch.set([...start, ...int32s(select - address - start.length - 4)]);
    return {address, bytes: patch};
  });
}

const selectPatches = (code: Code, places: SteadyPlaces): Code[] =>
  code.bytes.includes(SHORT_INCREMENT) ? shortSelectPatches(code, places) : longSelectPatches(code, places);

function longSelectPatches({address: start, bytes: code}: Code, {select}: SteadyPlaces): Code[] {
  const load = code.indexOf(INCREMENT) - 2 - MOVE_BYTES;
  if (load < 0) return [];
  const store = code.indexOf(code.subarray(load + 3, load + MOVE_BYTES), load + MOVE_BYTES) - 3;
  const isMove = (at: number, opcode: number): boolean =>
    at > 0 && (code.readUInt8(at) & 0xfa) === 0x48 && code[at + 1] === opcode && code.readUInt8(at + 2) >> 6 === 2;
  if (!isMove(load, LOAD) || !isMove(store, STORE)) return [];
  return [load, store].map((at) => {
    const address = start + at;
    const fromRip = Buffer.of(code.readUInt8(at) & 0xfc, code.readUInt8(at + 1), (code.readUInt8(at + 2) & 0x38) | 5);
    return {address, bytes: Buffer.concat([fromRip, int32s(select - address - MOVE_BYTES)])};
  });
}

function heapPatches({address, bytes}: Code, usualShift: number, shift: number): Code[] {
  const hex = bytes.toString('hex').replace(/../g, '$& ');
  const at = hex.search(new RegExp(`4[89] c1 e[0-7] ${usualShift.toString(16)} `));
  return at < 0 ? [] : [{address: address + at / 3 + 3, bytes: Buffer.of(shift)}];
}

export const STEADY_CODE: SteadyCode = {rand, randOfMaps, hash64, hashPatches, jumpWithKey, selectPatches, heapPatches};
