// sim/linux/x86-64/steady-runtime.ts: changes to the code of Go's runtime in a process, so that two builds of a program
// make the same choices. Each change needs code that it recognises, and is left out otherwise: the program still runs
// correctly then, and only parts from its twin sooner. docs/contributors/schedules.md has the reasons.

import {type GoTable, tableOf} from '../go-table.ts';
import {mapCode, mapMemory} from '../launch.ts';
import {belowProgram, POINTER_NUMBERS, POINTER_NUMBERS_BYTES} from '../layout.ts';
import type {Tracee} from '../tracee.ts';
import {int32s, PAGE_BYTES, words} from './abi.ts';
import {CLOCK} from './vdso.ts';

interface Patch {
  readonly address: number;
  readonly code: Buffer;
}

/** The addresses of the words that the supervisor draws anew for each microsecond, and of our own code. */
interface Places {
  readonly map: number;
  readonly rand: number;
  readonly select: number;
  readonly pointer: number;
  readonly code: number;
}

/** What Go's generator wyrand adds to its state, and what it mixes in. */
const INCREMENT = Buffer.from('2f64bd78641d76a0', 'hex');
const MIXER = Buffer.from('db28b4a0d17e03e7', 'hex');
/** `mov REGISTER, [REGISTER + offset]`, and the same as a store. */
const MOVE_BYTES = 7;
/** The heap is not collected below 2^26 bytes, in place of 2^22. */
const HEAP_MIN_SHIFT = {usual: 22, steady: 26} as const;

// biome-ignore format: one instruction per line
const mix = [
  0x48, 0xb9, ...MIXER,     // mov  rcx, mixer
  0x48, 0x31, 0xc1,         // xor  rcx, rax
  0x48, 0xf7, 0xe1,         // mul  rcx
  0x48, 0x31, 0xd0,         // xor  rax, rdx
  0xc3,                     // ret
];

/** A map that is made or iterated draws nothing, so one more of them changes no other. */
// biome-ignore format: one instruction per line
const randOfMaps = ({map}: Places): Buffer => Buffer.from([
  0x48, 0xa1, ...words(map), // mov  rax, [map]
  0xc3,                      // ret
]);

/** Go has a generator for each thread, and it is chance which thread runs a goroutine. */
// biome-ignore format: one instruction per line
const rand = (places: Places): Buffer => Buffer.from([
  0x48, 0xb9, ...words(places.rand), // mov  rcx, rand
  0x48, 0xb8, ...INCREMENT,          // mov  rax, increment
  0x48, 0x03, 0x01,                  // add  rax, [rcx]
  0x48, 0x89, 0x01,                  // mov  [rcx], rax
  ...mix,
]);

/**
 * The hash of a key of eight bytes. Addresses move with every allocation, and would order the maps that have pointers as
 * keys. So a pointer into the heap gets a number when it is first hashed, and keeps it. The numbers are in a table with
 * one place for 8 bytes of a GiB; pointers that share a place only collide.
 */
// biome-ignore format: one instruction per line
const hash64 = ({pointer}: Places): Buffer => Buffer.from([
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

const relative = (from: number, length: number, to: number): Buffer => int32s(to - from - length);

function replaced(table: GoTable, name: string, code: Buffer): Patch[] {
  const found = table.named(name);
  return found !== undefined && found.size >= code.length ? [{address: found.address, code}] : [];
}

/** Only the stub in assembly, with its seed in a register (`movq xmm0, rbx`), is the one way to the hash of such a key. */
function hashPatches(table: GoTable, places: Places): Patch[] {
  const stub = table.named('runtime.memhash64');
  if (stub === undefined || !table.codeOf(stub).includes(Buffer.from('66480f6ec3', 'hex'))) return [];
  return [{address: stub.address, code: Buffer.concat([Buffer.of(0xe9), relative(stub.address, 5, places.code)])}];
}

/** `select` has its generator inlined, with a state that it shares with caches of the runtime. It gets its own. */
function selectPatches(table: GoTable, places: Places): Patch[] {
  const select = table.named('runtime.selectgo');
  const code = select && table.codeOf(select);
  const load = (code?.indexOf(INCREMENT) ?? -1) - 2 - MOVE_BYTES;
  if (select === undefined || code === undefined || load < 0) return [];
  const store = code.indexOf(code.subarray(load + 3, load + MOVE_BYTES), load + MOVE_BYTES) - 3;
  const isMove = (at: number, opcode: number): boolean =>
    at > 0 && (code.readUInt8(at) & 0xfa) === 0x48 && code[at + 1] === opcode && code.readUInt8(at + 2) >> 6 === 2;
  if (!isMove(load, 0x8b) || !isMove(store, 0x89)) return [];
  return [load, store].map((at) => {
    const address = select.address + at;
    const fromRip = Buffer.of(code.readUInt8(at) & 0xfc, code.readUInt8(at + 1), (code.readUInt8(at + 2) & 0x38) | 5);
    return {address, code: Buffer.concat([fromRip, relative(address, MOVE_BYTES, places.select)])};
  });
}

/** A collection reorders goroutines, and an added allocation moves it. With a larger minimum, most runs have none. */
function heapPatches(table: GoTable, shift: number): Patch[] {
  const init = table.named('runtime.(*gcControllerState).init');
  const hex = init === undefined ? '' : table.codeOf(init).toString('hex').replace(/../g, '$& ');
  const at = hex.search(new RegExp(`4[89] c1 e[0-7] ${HEAP_MIN_SHIFT.usual.toString(16)} `));
  return init === undefined || at < 0 ? [] : [{address: init.address + at / 3 + 3, code: Buffer.of(shift)}];
}

/** For a process that has not begun. `isOneOfMany`: so many processes run that each gets only half of the heap. */
export function steadyRuntime(tracee: Tracee, path: string, isOneOfMany: boolean): void {
  const table = tableOf(path);
  const first = table?.functions[0]?.address;
  if (table === undefined || first === undefined) return;
  const [code, page] = [belowProgram(first) - PAGE_BYTES, belowProgram(first) - 2 * PAGE_BYTES];
  const word = (index: number): number => page + CLOCK.ofMoment + index * 8;
  const places = {map: word(0), rand: word(1), select: word(2), pointer: word(3), code};
  const patches = [
    ...replaced(table, 'runtime.rand', rand(places)),
    ...replaced(table, 'internal/runtime/maps.rand', randOfMaps(places)),
    ...hashPatches(table, places),
    ...selectPatches(table, places),
    ...heapPatches(table, HEAP_MIN_SHIFT.steady - Number(isOneOfMany)),
  ];
  if (patches.length === 0) return;
  mapMemory(tracee, page, PAGE_BYTES, 'clock page');
  mapMemory(tracee, POINTER_NUMBERS, POINTER_NUMBERS_BYTES, 'zeros');
  mapCode(tracee, code, hash64(places));
  for (const patch of patches) tracee.writeCode(patch.address, patch.code);
}
