// sim/linux/x86-64/call-detours.ts: the code with which a process answers the calls of prepared-calls.ts by itself. It
// runs just before two `syscall` instructions of Go's runtime. Those stay where they are, so a thread that does stop
// has its usual stack.
import {type GoTable, tableOf} from '../go-table.ts';
import {mapCode, mapMemory} from '../launch.ts';
import {belowProgram, PREPARED_CALLS} from '../layout.ts';
import {CALL_NS} from '../process-clock.ts';
import type {Tracee} from '../tracee.ts';
import {E, int32s, NR, PAGE_BYTES, SYSTEM_CALL_CODE, words} from './abi.ts';
import {assemble, JUMP, type Line} from './assemble.ts';
import {CLOCK} from './vdso.ts';

/** Only descriptors below this number have answers. */
export const ANSWER_COUNT = 256;
/** An answer is the number of a call, or -1, and its result. */
export const ANSWER = {call: 0, result: 8, bytes: 16} as const;
/** An entry of the log: a call, its first and third argument, and its result. The log is filled from its end. */
export const LOGGED = {call: 0, first: 8, third: 16, result: 24, bytes: 32} as const;
export const LOG_ENTRIES = 64;
/** The most that a prepared read gives. */
export const READ_BYTES = PAGE_BYTES;

/** Offsets in the shared memory, which begins with the clock page. `room`: how many more calls the log takes. */
export const PREPARED = {
  room: 112,
  log: 128,
  answers: PAGE_BYTES,
  reads: 2 * PAGE_BYTES,
  end: 2 * PAGE_BYTES + ANSWER_COUNT * READ_BYTES,
} as const;

const SEEK_CUR = 1;
const FUTEX_WAKE_PRIVATE = 129;
/** Pages below the program. The nearer ones belong to other changes of its code. */
const CODE_PAGE = 16;

// In the following code, the registers are those of a system call. The kernel would overwrite rcx and r11, so they are
// free. The other registers change only once the call is certain to be answered; Go's callers keep nothing in them.

// biome-ignore format: one instruction per line
const mayAnswer: readonly Line[] = [
  [0x49, 0xbb, ...words(PREPARED_CALLS)],          // mov  r11, shared
  [0x49, 0x83, 0x7b, PREPARED.room, 0],            // cmp  qword [r11 + room], 0
  {jump: JUMP.ifEqual, to: 'stop'},
  [0x49, 0x8b, 0x4b, CLOCK.now],                   // mov  rcx, [r11 + now]
  [0x49, 0x3b, 0x4b, CLOCK.limit],                 // cmp  rcx, [r11 + limit]       time must pass first
  {jump: JUMP.ifAboveOrEqual, to: 'stop'},
];

// biome-ignore format: one instruction per line
const answerOnDescriptor: readonly Line[] = [
  [0x48, 0x81, 0xff, ...int32s(ANSWER_COUNT)],     // cmp  rdi, count
  {jump: JUMP.ifAboveOrEqual, to: 'stop'},
  [0x6b, 0xcf, ANSWER.bytes],                      // imul ecx, edi, bytes
  [0x49, 0x8d, 0x8c, 0x0b, ...int32s(PREPARED.answers)], // lea  rcx, [r11 + rcx + answers]
  [0x48, 0x3b, 0x41, ANSWER.call],                 // cmp  rax, [rcx + call]
  {jump: JUMP.ifNotEqual, to: 'stop'},
  [0x48, 0x83, 0xf8, NR.read],                     // cmp  rax, read
  {jump: JUMP.ifEqual, to: 'read'},
  [0x48, 0x83, 0xf8, NR.lseek],                    // cmp  rax, lseek
  {jump: JUMP.ifNotEqual, to: 'stop'},
  [0x48, 0x85, 0xf6],                              // test rsi, rsi                 it must not move
  {jump: JUMP.ifNotEqual, to: 'stop'},
  [0x83, 0xfa, SEEK_CUR],                          // cmp  edx, SEEK_CUR
  {jump: JUMP.ifNotEqual, to: 'stop'},
  [0x4c, 0x8b, 0x41, ANSWER.result],               // mov  r8, [rcx + result]
  {jump: JUMP.always, to: 'log'},
  'read',
  [0x48, 0x3b, 0x51, ANSWER.result],               // cmp  rdx, [rcx + result]      it must take everything
  {jump: JUMP.ifLess, to: 'stop'},
  [0x4c, 0x8b, 0x41, ANSWER.result],               // mov  r8, [rcx + result]
  [0x4d, 0x85, 0xc0],                              // test r8, r8
  {jump: JUMP.ifNegative, to: 'log'},
  [0x48, 0xc7, 0x41, ANSWER.result, ...int32s(E.AGAIN)], // mov  qword [rcx + result], EAGAIN
  [0x49, 0x89, 0xf9],                              // mov  r9, rdi
  [0x69, 0xcf, ...int32s(READ_BYTES)],             // imul ecx, edi, bytes
  [0x48, 0x89, 0xf7],                              // mov  rdi, rsi
  [0x49, 0x8d, 0xb4, 0x0b, ...int32s(PREPARED.reads)], // lea  rsi, [r11 + rcx + reads]
  [0x4c, 0x89, 0xc1],                              // mov  rcx, r8
  [0xf3, 0xa4],                                    // rep movsb
  [0x4c, 0x89, 0xcf],                              // mov  rdi, r9
];

/** Go asks only whether a wake-up has failed, so the process need not know how many threads it wakes. */
// biome-ignore format: one instruction per line
const answerWakeUp: readonly Line[] = [
  [0x81, 0xfe, ...int32s(FUTEX_WAKE_PRIVATE)],     // cmp  esi, wake
  {jump: JUMP.ifNotEqual, to: 'stop'},
  [0x45, 0x31, 0xc0],                              // xor  r8d, r8d
];

/** The result is in r8. */
// biome-ignore format: one instruction per line
const log: readonly Line[] = [
  'log',
  [0x49, 0xff, 0x4b, PREPARED.room],               // dec  qword [r11 + room]
  [0x41, 0x6b, 0x4b, PREPARED.room, LOGGED.bytes], // imul ecx, [r11 + room], bytes
  [0x49, 0x8d, 0x8c, 0x0b, ...int32s(PREPARED.log)], // lea  rcx, [r11 + rcx + log]
  [0x48, 0x89, 0x41, LOGGED.call],                 // mov  [rcx + call], rax
  [0x48, 0x89, 0x79, LOGGED.first],                // mov  [rcx + first], rdi
  [0x48, 0x89, 0x51, LOGGED.third],                // mov  [rcx + third], rdx
  [0x4c, 0x89, 0x41, LOGGED.result],               // mov  [rcx + result], r8
  [0x49, 0x81, 0x43, CLOCK.now, ...int32s(CALL_NS)], // add  qword [r11 + now], what a call counts
  [0x4c, 0x89, 0xc0],                              // mov  rax, r8
];

interface Site {
  /** Of the function, in the releases of Go from 1.19 on. */
  readonly names: readonly string[];
  /** The instructions before `syscall`, which a jump replaces. */
  readonly before: readonly number[];
  readonly answer: readonly Line[];
}

const SITES: readonly Site[] = [
  {
    names: ['internal/runtime/syscall/linux', 'internal/runtime/syscall', 'runtime/internal/syscall'].map(
      (path) => `${path}.Syscall6`,
    ),
    // mov rsi, rcx; mov rdi, rbx
    before: [0x48, 0x89, 0xce, 0x48, 0x89, 0xdf],
    answer: answerOnDescriptor,
  },
  // mov eax, futex
  {names: ['runtime.futex'], before: [0xb8, ...int32s(NR.futex)], answer: answerWakeUp},
];

function addressOf(table: GoTable, {names, before}: Site): number | undefined {
  const found = names.map((name) => table.named(name)).find((one) => one !== undefined);
  const at = found && table.codeOf(found).indexOf(Uint8Array.of(...before, ...SYSTEM_CALL_CODE));
  return found === undefined || at === undefined || at < 0 ? undefined : found.address + at;
}

/** For a process that has not begun. False: its code is not recognised, so all its calls stop. */
export function addCallDetours(tracee: Tracee, path: string): boolean {
  const table = tableOf(path);
  const first = table?.functions[0]?.address;
  if (table === undefined || first === undefined) return false;
  const page = belowProgram(first) - CODE_PAGE * PAGE_BYTES;
  let code: Buffer = Buffer.alloc(0);
  for (const site of SITES) {
    const address = addressOf(table, site);
    if (address === undefined) continue;
    const [detour, call] = [page + code.length, address + site.before.length];
    const ends = [{jump: JUMP.always, to: call + SYSTEM_CALL_CODE.length}, 'stop', {jump: JUMP.always, to: call}];
    code = Buffer.concat([code, assemble(detour, [site.before, ...mayAnswer, ...site.answer, ...log, ...ends])]);
    tracee.writeCode(address, assemble(address, [{jump: JUMP.always, to: detour}]));
  }
  if (code.length === 0) return false;
  mapMemory(tracee, PREPARED_CALLS, PREPARED.end, 'clock page');
  mapCode(tracee, page, code);
  return true;
}
