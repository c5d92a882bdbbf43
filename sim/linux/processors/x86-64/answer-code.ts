// sim/linux/processors/x86-64/answer-code.ts: the code with which a process answers the calls of prepared-calls.ts by itself. It
// continues at the label `done` with the result, or at `stop` with the call as it was. call-detours.ts has the registers.
import {E, int32s} from '../../calls/abi.ts';
import {ANSWER, ANSWER_COUNT, LOGGED, PREPARED, READ_BYTES} from '../../tracing/call-memory.ts';
import {CALL_NS, CLOCK} from '../../tracing/clock-page.ts';
import type {Line} from '../assemble.ts';
import {NR} from './abi.ts';
import {JUMP} from './jumps.ts';

const SEEK_CUR = 1;
const FUTEX_WAKE_PRIVATE = 129;

// biome-ignore format: one instruction per line
const mayAnswer: readonly Line[] = [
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

// biome-ignore format: one instruction per line
const answerSleep: readonly Line[] = [
  [0x41, 0x83, 0x7b, PREPARED.skipsSleep, 0],      // cmp  dword [r11 + skipsSleep], 0
  {jump: JUMP.ifEqual, to: 'stop'},
  [0x45, 0x31, 0xc0],                              // xor  r8d, r8d
  [0x45, 0x89, 0x43, PREPARED.skipsSleep],         // mov  [r11 + skipsSleep], r8d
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
  {jump: JUMP.always, to: 'done'},
];

export const ANSWER_CODE = {
  onDescriptor: [...mayAnswer, ...answerOnDescriptor, ...log],
  futex: [...mayAnswer, ...answerWakeUp, ...log],
  sleep: [...mayAnswer, ...answerSleep, ...log],
} as const;
