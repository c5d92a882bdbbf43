// sim/linux/debugger/debugged-tracee.ts: a debugger's breakpoints, watchpoints and steps, below the supervisor.
// Guarantee: the supervisor sees the same stops, registers and code as without a debugger, so the run is the same.
// Where both have a breakpoint, the supervisor's comes first, and the debugger stops when the instruction is executed.

import {getWord, SIG, setWord} from '../calls/abi.ts';
import type {GoTable} from '../executable/go-table.ts';
import type {Watchpoint} from '../processors/processor.ts';
import {HOST} from '../processors/processors.ts';
import {HostCallError} from '../tracing/native.ts';
import {breakpointAddress, REG} from '../tracing/registers.ts';
import {EVENT, stopEvent, stopSignal, Tracee} from '../tracing/tracee.ts';

const BREAKPOINT = Buffer.from(HOST.code.breakpoint);

export interface Stop {
  readonly tid: number;
  readonly reason: 'breakpoint' | 'step' | 'interrupt';
  /** The address of the watchpoint that was hit. */
  readonly watched?: number | undefined;
}

const isTrap = (status: number): boolean => stopEvent(status) === EVENT.NONE && stopSignal(status) === SIG.TRAP;

export class DebuggedTracee extends Tracee {
  /** It returns when the debugger lets the process go on. */
  onStop: (stop: Stop) => void = () => undefined;
  private readonly table: GoTable;
  /** The code that the supervisor expects at each breakpoint. */
  private readonly covered = new Map<number, Buffer>();
  private watchpoints: readonly Watchpoint[] = [];
  private readonly watchpointsOf = new Map<number, readonly Watchpoint[]>();
  /** The stop that is due when its thread has executed an instruction, and is in the program's own code. */
  private due: Stop | undefined;
  /** That instruction was a system call. */
  private hasSteppedIntoCall = false;
  private hasStopped = false;

  constructor(pid: number, table: GoTable) {
    super(pid);
    this.table = table;
  }

  /** False: that is no code of Go. */
  addBreakpoint(address: number): boolean {
    const {table, covered} = this;
    const inside = table.at(address);
    if (inside === undefined) return false;
    // No thread stops in the middle of an instruction, where assembly code can have a line after a prefix, or of a patch.
    const isStart = table.instructionsOf(inside)?.some(({at}) => inside.address + at === address) ?? true;
    const isReplaced = this.patches.some((one) => address > one.address && address < one.address + one.bytes.length);
    if (!isStart || isReplaced || covered.has(address)) return true;
    covered.set(address, Buffer.from(super.peek(address, BREAKPOINT.length)));
    super.writeCode(address, BREAKPOINT);
    return true;
  }

  removeBreakpoint(address: number): void {
    const code = this.covered.get(address);
    this.covered.delete(address);
    if (code !== undefined) super.writeCode(address, code);
  }

  /** False: the processor cannot watch that. */
  addWatchpoint(one: Watchpoint): boolean {
    const before = this.watchpoints;
    if (before.length >= (HOST.debugging.watchpoints?.countMax ?? 0)) return false;
    this.watchpoints = [...before, one];
    try {
      this.followWatchpoints(this.pid);
      return true;
    } catch (error) {
      if (!(error instanceof HostCallError)) throw error;
      this.watchpoints = [...before];
      return false;
    }
  }

  removeWatchpoint(address: number): void {
    this.watchpoints = this.watchpoints.filter((one) => one.address !== address);
  }

  /** The debugger has left. */
  removeAll(): void {
    for (const address of [...this.covered.keys()]) this.removeBreakpoint(address);
    this.watchpoints = [];
    this.due = undefined;
  }

  /** The thread stops after its next instruction. Until the run gives it a turn, no other thread stops. */
  requestStep(tid: number): void {
    this.due = {tid, reason: 'step'};
  }

  /** Before any thread runs: a step into a system call ends here, so no breakpoint is passed while the call waits. */
  endStepIntoCall(): void {
    if (this.hasSteppedIntoCall && this.due !== undefined) this.stop(this.due);
  }

  stop(stop: Stop): void {
    this.due = undefined;
    this.hasSteppedIntoCall = false;
    this.hasStopped = true;
    this.onStop(stop);
  }

  override run(tid: number, signal = 0): number {
    let status = this.advance(tid, signal);
    while (status === undefined || this.isOwnCpuSecond(status)) status = this.advance(tid, 0);
    return status;
  }

  override step(tid: number): boolean {
    if (this.due === undefined && this.covered.has(this.placeOf(tid))) this.stop({tid, reason: 'breakpoint'});
    for (;;) {
      const status = this.stepOnce(tid, 0);
      if (status === undefined) return true;
      const signal = stopSignal(status);
      if (signal !== SIG.XCPU) return signal !== SIG.SEGV && signal !== SIG.ILL;
    }
  }

  override peek(address: number, length: number): Buffer {
    const bytes = super.peek(address, length);
    for (const [at, code] of this.coveredIn(address, length)) code.copy(bytes, at - address);
    return bytes;
  }

  override writeCode(address: number, code: Uint8Array): void {
    const bytes = Buffer.from(code);
    for (const [at, kept] of this.coveredIn(address, code.length)) {
      bytes.copy(kept, 0, at - address);
      BREAKPOINT.copy(bytes, at - address);
    }
    super.writeCode(address, bytes);
  }

  private coveredIn(address: number, length: number): [number, Buffer][] {
    return [...this.covered].filter(([at]) => at >= address && at < address + length);
  }

  /** Stops cost CPU time, and a thread that makes many must not look as if it spins. */
  private isOwnCpuSecond(status: number): boolean {
    if (stopSignal(status) !== SIG.XCPU || !this.hasStopped) return false;
    this.hasStopped = false;
    return true;
  }

  /** Returns the status of a stop that is the supervisor's. Undefined: it was the debugger's. */
  private advance(tid: number, signal: number): number | undefined {
    if (this.due?.tid === tid) return this.stepOnce(tid, signal);
    this.followWatchpoints(tid);
    const status = super.run(tid, signal);
    if (!isTrap(status)) return status;
    if (this.takeWatchHit(tid)) return this.stopIfDue(tid);
    const regs = this.getRegs(tid);
    const address = breakpointAddress(regs);
    if (this.covered.get(address)?.equals(BREAKPOINT) ?? true) return status;
    setWord(regs, REG.programCounter, address);
    this.setRegs(tid, regs);
    if (this.due !== undefined) return this.stepOnce(tid, 0);
    this.stop({tid, reason: 'breakpoint'});
    return undefined;
  }

  /** Like advance(), for one instruction. */
  private stepOnce(tid: number, signal: number): number | undefined {
    const address = this.placeOf(tid);
    const covered = this.covered.get(address);
    const code = this.codeAt(address);
    this.followWatchpoints(tid);
    if (covered !== undefined) super.writeCode(address, covered);
    const status = this.runInstruction(tid, signal);
    if (covered !== undefined) super.writeCode(address, BREAKPOINT);
    if (stopEvent(status) === EVENT.SECCOMP && this.due?.tid === tid) this.hasSteppedIntoCall = true;
    if (!isTrap(status)) return status;
    const distance = this.placeOf(tid) - address;
    if (code.equals(BREAKPOINT) && distance === REG.pastBreakpoint) return status;
    // The step can also have ended at the handler of a signal.
    if (distance === code.length) HOST.debugging.afterStep?.(this, tid, code);
    this.takeWatchHit(tid);
    return this.stopIfDue(tid);
  }

  /** The debugger has no source or stack for the supervisor's own code. */
  private stopIfDue(tid: number): undefined {
    if (this.due?.tid === tid && this.table.at(this.placeOf(tid)) !== undefined) this.stop(this.due);
    return undefined;
  }

  private takeWatchHit(tid: number): boolean {
    const set = this.watchpointsOf.get(tid) ?? [];
    const index = set.length === 0 ? undefined : HOST.debugging.watchpoints?.takeHit(this, tid);
    if (index === undefined) return false;
    if ((this.due?.tid ?? tid) === tid) this.due = {tid, reason: 'step', ...this.due, watched: set[index]?.address};
    return true;
  }

  /** Each thread has registers of its own for them. */
  private followWatchpoints(tid: number): void {
    const set = this.watchpointsOf.get(tid);
    if (set === this.watchpoints || (set === undefined && this.watchpoints.length === 0)) return;
    this.watchpointsOf.set(tid, this.watchpoints);
    HOST.debugging.watchpoints?.set(this, tid, this.watchpoints);
  }

  private placeOf(tid: number): number {
    return getWord(this.getRegs(tid), REG.programCounter);
  }

  /** Empty after a call of a nil function. */
  private codeAt(address: number): Buffer {
    try {
      return Buffer.from(this.peek(address, BREAKPOINT.length));
    } catch {
      return Buffer.alloc(0);
    }
  }
}
