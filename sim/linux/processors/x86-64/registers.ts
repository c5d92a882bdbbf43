// sim/linux/processors/x86-64/registers.ts: the registers of a stopped thread, by what they mean.
import {get64, getWord, SIG, setWord, words} from '../../calls/abi.ts';
import type {Counter, Registers, StoppedProcess} from '../processor.ts';

/** Offsets in user_regs_struct. */
// biome-ignore format: a table
const AT = {r14: 8, rbp: 32, r10: 56, r9: 64, r8: 72, rax: 80, rcx: 88, rdx: 96, rsi: 104, rdi: 112, origRax: 120, rip: 128, rsp: 152} as const;

function pushCall(tracee: StoppedProcess, regs: Int32Array, target: number, returnAddress: number): void {
  const top = getWord(regs, AT.rsp) - 8;
  tracee.poke(top, words(returnAddress));
  setWord(regs, AT.rsp, top);
  setWord(regs, AT.rip, target);
}

/** counter.ts has made the kernel forbid `rdtsc`. */
function emulateCounter(tracee: StoppedProcess, tid: number, signal: number, counter: Counter): boolean {
  if (signal !== SIG.SEGV) return false;
  const regs = tracee.getRegs(tid);
  const rip = getWord(regs, AT.rip);
  const code = rip < 4096 ? '' : tracee.peek(rip, 3).toString('hex');
  const isRdtscp = code === '0f01f9';
  if (!isRdtscp && !code.startsWith('0f31')) return false;
  const ticks = counter.ticks();
  setWord(regs, AT.rax, ticks % 2 ** 32);
  setWord(regs, AT.rdx, Math.floor(ticks / 2 ** 32));
  if (isRdtscp) setWord(regs, AT.rcx, 0);
  setWord(regs, AT.rip, rip + (isRdtscp ? 3 : 2));
  tracee.setRegs(tid, regs);
  return true;
}

export const REGISTERS: Registers = {
  ints: 54,
  programCounter: AT.rip,
  stackPointer: AT.rsp,
  framePointer: AT.rbp,
  goroutine: AT.r14,
  nextCall: AT.rax,
  call: AT.origRax,
  arguments: [AT.rdi, AT.rsi, AT.rdx, AT.r10, AT.r8, AT.r9],
  result: AT.rax,
  firstName: 'rax',
  pastBreakpoint: 1,
  skipCall(tracee, tid, regs) {
    setWord(regs, AT.origRax, -1);
    tracee.setRegs(tid, regs);
  },
  returnAddress: (tracee, regs) => get64(tracee.peek(getWord(regs, AT.rsp), 8), 0),
  pushCall,
  pushPreemption: (tracee, regs, target) => pushCall(tracee, regs, target, getWord(regs, AT.rip)),
  emulateCounter,
};
