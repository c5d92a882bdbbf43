// sim/linux/processors/arm64/registers.ts: the registers of a stopped thread, by what they mean.
import {getWord, setWord, words} from '../../calls/abi.ts';
import type {Registers, StoppedProcess} from '../processor.ts';
import {emulateCounter} from './system-registers.ts';

/** Offsets in user_pt_regs. */
const x = (number: number): number => number * 8;
const AT = {frame: x(29), link: x(30), sp: x(31), pc: x(32)} as const;
const NT_ARM_SYSTEM_CALL = 0x404;
const NO_CALL = Int32Array.of(-1);

/** A function that makes calls has saved the link register already. */
function pushCall(_tracee: StoppedProcess, regs: Int32Array, target: number, returnAddress: number): void {
  setWord(regs, AT.link, returnAddress);
  setWord(regs, AT.pc, target);
}

/** asyncPreempt restores both registers from the stack. go: pushCall in runtime/signal_arm64.go. */
function pushPreemption(tracee: StoppedProcess, regs: Int32Array, target: number): void {
  const top = getWord(regs, AT.sp) - 16;
  tracee.poke(top - 8, words(getWord(regs, AT.frame), getWord(regs, AT.link)));
  setWord(regs, AT.sp, top);
  pushCall(tracee, regs, target, getWord(regs, AT.pc));
}

export const REGISTERS: Registers = {
  ints: 68,
  programCounter: AT.pc,
  stackPointer: AT.sp,
  framePointer: AT.frame,
  goroutine: x(28),
  nextCall: x(8),
  call: x(8),
  arguments: [0, 1, 2, 3, 4, 5].map(x),
  result: x(0),
  firstName: 'r0',
  pastBreakpoint: 0,
  // The kernel has copied the number from x8 by now. linux: el0_svc_common.
  skipCall(tracee, tid, regs) {
    tracee.setRegs(tid, regs);
    tracee.setRegs(tid, NO_CALL, NT_ARM_SYSTEM_CALL);
  },
  returnAddress: (_tracee, regs) => getWord(regs, AT.link),
  pushCall,
  pushPreemption,
  emulateCounter: (tracee, tid, signal, counter) => emulateCounter(tracee, tid, signal, counter, AT.pc),
};
