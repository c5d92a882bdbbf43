// sim/linux/processors/x86-64/mailbox-code.ts: the process's side of mailbox.ts. The code continues at the label `done` with the
// result, or at `usual` with the call as it was. call-detours.ts has the registers.
import {int32s, words} from '../../calls/abi.ts';
import {type Attachment, DATA, MAILBOX, MAILBOX_STATE, TIMEOUT} from '../../tracing/call-memory.ts';
import type {Line} from '../assemble.ts';
import {NR, SYSTEM_CALL_CODE} from './abi.ts';
import {JUMP} from './jumps.ts';
import {LAYOUT} from './layout.ts';

const R = {rax: 0, rcx: 1, rdx: 2, rsi: 6, rdi: 7, r8: 8, r9: 9, r10: 10, r11: 11} as const;
const ARGUMENTS = [R.rdi, R.rsi, R.rdx, R.r10, R.r8, R.r9];
const FUTEX_WORD_BYTES = 4;

/** Frequent calls that always stop (seccomp.ts), and that the kernel never executes. */
const WRITES = [NR.write, NR.pwrite64];
// biome-ignore format: a table
const OTHERS = [
  NR.read, NR.fdatasync, NR.fsync, NR.epoll_ctl, NR.close, NR.fcntl, NR.socket, NR.connect, NR.accept4, NR.getsockname,
  NR.getpeername, NR.getsockopt,
];

/** An instruction with a register and the operand [r11 + offset]. */
const withMemory =
  (opcode: number) =>
  (register: number, offset: number): Line => [
    0x49 | ((register >> 3) << 2),
    opcode,
    0x83 | ((register & 7) << 3),
    ...int32s(offset),
  ];
const [store, load, loadAddress] = [withMemory(0x89), withMemory(0x8b), withMemory(0x8d)];
const set = (register: number, value: number): Line => [0x48 | (register >> 3), 0xb8 | (register & 7), ...words(value)];
const setState = (state: number): Line => [0x41, 0xc7, 0x83, ...int32s(MAILBOX.state, state)];
const loadArgument = (register: number, index: number): Line => load(register, MAILBOX.arguments + index * 8);
const ifCall = (call: number, to: string): Line[] => [[0x48, 0x3d, ...int32s(call)], {jump: JUMP.ifEqual, to}];
/** rep movsb */
const COPY: Line = [0xf3, 0xa4];

export const ADDRESS_CALL_MEMORY: Line = set(R.r11, LAYOUT.callMemory);

const storeCall: readonly Line[] = [
  store(R.rax, MAILBOX.call),
  ...ARGUMENTS.map((register, index) => store(register, MAILBOX.arguments + index * 8)),
];

/** Copies rcx bytes from where this argument points. */
const attach = ({address, length, bytes}: Attachment, argument: number): Line[] => [
  loadArgument(R.rsi, argument),
  store(R.rsi, address),
  store(R.rcx, length),
  loadAddress(R.rdi, bytes),
  COPY,
];

/** The kernel executes the call at which the thread stops, so that is one without an effect. */
const post = (site: number): Line[] => [
  'post',
  set(R.rcx, site),
  store(R.rcx, MAILBOX.site),
  setState(MAILBOX_STATE.posted),
  set(R.rax, NR.getppid),
  [...SYSTEM_CALL_CODE],
  ADDRESS_CALL_MEMORY,
  load(R.rdi, DATA.address),
  load(R.rcx, DATA.length),
  loadAddress(R.rsi, DATA.bytes),
  COPY,
  load(R.rax, MAILBOX.result),
  setState(MAILBOX_STATE.empty),
  // The copy has counted rcx down to zero.
  store(R.rcx, DATA.length),
  {jump: JUMP.always, to: 'done'},
];

// biome-ignore format: one instruction per line
const postAnyCall = (site: number): Line[] => [
  ...WRITES.flatMap((call) => ifCall(call, 'write')),
  ...OTHERS.flatMap((call) => ifCall(call, 'other')),
  ...ifCall(NR.epoll_pwait, 'poll'),
  {jump: JUMP.always, to: 'usual'},
  'poll',
  [0x45, 0x85, 0xd2],                           // test r10d, r10d      without a timeout, it does not stop
  {jump: JUMP.ifEqual, to: 'usual'},
  'other',
  ...storeCall,
  {jump: JUMP.always, to: 'post'},
  'write',
  [0x48, 0x81, 0xfa, ...int32s(DATA.bytesMax)], // cmp  rdx, bytesMax
  {jump: JUMP.ifAboveOrEqual, to: 'other'},
  ...storeCall,
  loadArgument(R.rcx, 2),
  ...attach(DATA, 1),
  ...post(site),
];

// biome-ignore format: one instruction per line
const postFutex = (site: number): Line[] => [
  ...storeCall,
  [0x40, 0xf6, 0xc6, 0x7f],                     // test sil, 7fh        only a wait reads memory
  {jump: JUMP.ifNotEqual, to: 'post'},
  set(R.rcx, FUTEX_WORD_BYTES),
  ...attach(DATA, 0),
  [0x4d, 0x85, 0xd2],                           // test r10, r10
  {jump: JUMP.ifEqual, to: 'post'},
  set(R.rcx, TIMEOUT.bytesMax),
  ...attach(TIMEOUT, 3),
  ...post(site),
];

const postSleep = (site: number): Line[] => [
  ...storeCall,
  set(R.rcx, TIMEOUT.bytesMax),
  ...attach(TIMEOUT, 0),
  ...post(site),
];

/** Each takes the address after the `syscall` instruction that it stands for. */
export const POST_CODE = {anyCall: postAnyCall, futex: postFutex, sleep: postSleep} as const;
