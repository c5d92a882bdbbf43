// sim/linux/x86-64/registers.ts: the registers of a stopped thread, by what they mean, and what takes several of them: a
// call, the stack, and the instruction that reads the time stamp counter.
import type {Tracee} from '../tracee.ts';
import {getWord, setWord, words} from './abi.ts';

/** Offsets in user_regs_struct. */
// biome-ignore format: a table
const AT = {r14: 8, rbp: 32, r10: 56, r9: 64, r8: 72, rax: 80, rcx: 88, rdx: 96, rsi: 104, rdi: 112, origRax: 120, rip: 128, rsp: 152} as const;

export const REG = {
  programCounter: AT.rip,
  stackPointer: AT.rsp,
  /** In Go code, since Go 1.17. */
  goroutine: AT.r14,
  /** The number of the system call that the next instruction makes, and of the one at which the thread has stopped. */
  nextCall: AT.rax,
  call: AT.origRax,
  result: AT.rax,
} as const;
export const ARGUMENT_REGS = [AT.rdi, AT.rsi, AT.rdx, AT.r10, AT.r8, AT.r9] as const;
const STACK_FRAMES_MAX = 32;

/** Of the breakpoint at which a thread has stopped. The processor has already passed it. */
export const breakpointAddress = (regs: Int32Array): number => getWord(regs, AT.rip) - 1;

/** Makes the thread call a function without arguments. */
export function callFunction(tracee: Tracee, tid: number, target: number, returnAddress: number): void {
  const regs = tracee.getRegs(tid);
  const top = getWord(regs, AT.rsp) - 8;
  tracee.poke(top, words(returnAddress));
  setWord(regs, AT.rsp, top);
  setWord(regs, AT.rip, target);
  tracee.setRegs(tid, regs);
}

/** Go keeps frame pointers. At its entry, a function has no frame yet. */
export function stackOf(tracee: Tracee, tid: number, place?: 'at entry'): number[] {
  const regs = tracee.getRegs(tid);
  const addresses = [getWord(regs, AT.rip)];
  try {
    if (place !== undefined) addresses.push(getWord(tracee.peekInts(getWord(regs, AT.rsp), 8), 0));
    for (let frame = getWord(regs, AT.rbp); frame !== 0 && addresses.length < STACK_FRAMES_MAX; ) {
      const link = tracee.peekInts(frame, 16);
      addresses.push(getWord(link, 8));
      frame = getWord(link, 0);
    }
  } catch {
    // Assembly code may use the register for something else. The frames so far are still true.
  }
  return addresses;
}

/** For a thread that has faulted: if it tried to read the counter, it gets `ticks`. False: the fault has another reason. */
export function emulateCounter(tracee: Tracee, tid: number, ticks: number): boolean {
  const regs = tracee.getRegs(tid);
  const rip = getWord(regs, AT.rip);
  const code = rip < 4096 ? '' : tracee.peek(rip, 3).toString('hex');
  const isRdtscp = code === '0f01f9';
  if (!isRdtscp && !code.startsWith('0f31')) return false;
  setWord(regs, AT.rax, ticks % 2 ** 32);
  setWord(regs, AT.rdx, Math.floor(ticks / 2 ** 32));
  if (isRdtscp) setWord(regs, AT.rcx, 0);
  setWord(regs, AT.rip, rip + (isRdtscp ? 3 : 2));
  tracee.setRegs(tid, regs);
  return true;
}
