// sim/linux/tracing/registers.ts: what takes several registers of a stopped thread: a call, and its stack.
import {getWord} from '../calls/abi.ts';
import {HOST} from '../processors/processors.ts';
import type {Tracee} from './tracee.ts';

export const REG = HOST.registers;
const STACK_FRAMES_MAX = 32;

/** Of the breakpoint at which a thread has stopped. */
export const breakpointAddress = (regs: Int32Array): number => getWord(regs, REG.programCounter) - REG.pastBreakpoint;

/** Makes the thread call a function without arguments, at a place where the code has a call. */
export function callFunction(tracee: Tracee, tid: number, target: number, returnAddress: number): void {
  const regs = tracee.getRegs(tid);
  REG.pushCall(tracee, regs, target, returnAddress);
  tracee.setRegs(tid, regs);
}

/** Go keeps frame pointers. At its entry, a function has no frame yet. */
export function stackOf(tracee: Tracee, tid: number, place?: 'at entry'): number[] {
  const regs = tracee.getRegs(tid);
  const addresses = [getWord(regs, REG.programCounter)];
  try {
    if (place !== undefined) addresses.push(REG.returnAddress(tracee, regs));
    for (let frame = getWord(regs, REG.framePointer); frame !== 0 && addresses.length < STACK_FRAMES_MAX;) {
      const link = tracee.peekInts(frame, 16);
      addresses.push(getWord(link, 8));
      frame = getWord(link, 0);
    }
  } catch {
    // Assembly code may use the register for something else. The frames so far are still true.
  }
  return addresses;
}
