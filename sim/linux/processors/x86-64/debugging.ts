// sim/linux/processors/x86-64/debugging.ts: what a debugger sees of a thread, and its watchpoints.
import {getWord} from '../../calls/abi.ts';
import type {Debugging, ShownRegister, Watchpoints} from '../processor.ts';
import {REGISTERS} from './registers.ts';

/** In the order of user_regs_struct. */
// biome-ignore format: a table
const GENERAL = [
  'r15', 'r14', 'r13', 'r12', 'rbp', 'rbx', 'r11', 'r10', 'r9', 'r8', 'rax', 'rcx', 'rdx', 'rsi', 'rdi', 'orig_rax', 'rip',
  'cs', 'rflags', 'rsp', 'ss', 'fs_base', 'gs_base',
];
/** In user_fpregs_struct. */
const FLOATS = {bytes: 512, first: 160, count: 16} as const;
const PUSH_FLAGS = 0x9c;
/** It is the lowest bit of the second byte. */
const TRAP_FLAG = 1;

/** Offsets in struct user. */
const debugRegister = (number: number): number => 848 + number * 8;
const [STATUS, CONTROL] = [debugRegister(6), debugRegister(7)];
const LENGTH_BITS: Readonly<Record<number, number>> = {1: 0, 2: 1, 4: 3, 8: 2};
const ACCESS_BITS = {write: 1, any: 3} as const;

const watchpoints: Watchpoints = {
  countMax: 4,
  set(tracee, tid, all) {
    // The kernel checks each address against the length that is set at that moment.
    tracee.pokeUser(tid, CONTROL, 0);
    let control = 0;
    for (const [index, {address, bytes, access}] of all.entries()) {
      tracee.pokeUser(tid, debugRegister(index), address);
      const kind = ACCESS_BITS[access] + 4 * (LENGTH_BITS[bytes] ?? 0);
      control += 4 ** index + kind * 2 ** (16 + 4 * index);
    }
    tracee.pokeUser(tid, CONTROL, control);
  },
  takeHit(tracee, tid) {
    const hits = tracee.peekUser(tid, STATUS) & 0xf;
    if (hits === 0) return undefined;
    tracee.pokeUser(tid, STATUS, 0);
    return 31 - Math.clz32(hits);
  },
};

export const DEBUGGING: Debugging = {
  registers: [
    ...GENERAL.map((name, index): ShownRegister => ({name, set: 'general', offset: index * 8, bytes: 8})).filter(
      ({name}) => name !== 'orig_rax',
    ),
    ...Array.from(
      {length: FLOATS.count},
      (_, index): ShownRegister => ({name: `xmm${index}`, set: 'float', offset: FLOATS.first + index * 16, bytes: 16}),
    ),
  ],
  floatBytes: FLOATS.bytes,
  // asyncPreempt saves the flags. With the trap flag among them, the thread would trap when it restores them.
  afterStep(tracee, tid, instruction) {
    if (instruction[0] !== PUSH_FLAGS) return;
    const second = getWord(tracee.getRegs(tid), REGISTERS.stackPointer) + 1;
    tracee.poke(second, Uint8Array.of(tracee.peek(second, 1).readUInt8() & ~TRAP_FLAG));
  },
  watchpoints,
};
