// sim/linux/tracing/thread.ts: one thread of a real process. It is stopped, except while its fiber runs: that continues it up to
// its next system call, emulates the call, and waits on the virtual clock where the call does.
import type {Fiber, Task, Wait} from '../../../base/env/fiber.ts';
import {E, getWord, SIG, setWord} from '../calls/abi.ts';
import type {Supervision, ThreadTraps} from '../supervision.ts';
import {DATA} from './call-memory.ts';
import type {Reply} from './mailbox.ts';
import {REG, stackOf} from './registers.ts';
import {EVENT, stopEvent, stopSignal} from './tracee.ts';

/** In place of a result: the kernel executes the call. */
export const NATIVE = Number.MIN_SAFE_INTEGER;
/** In place of a result: the thread or its process has ended. */
export const ENDED = NATIVE + 1;

export type Arguments = [number, number, number, number, number, number];
/** Emulates a system call. It returns the result, or a fiber that waits for it. */
export type Handler = (thread: Thread, args: Readonly<Arguments>) => number | Fiber<number>;

/** CPU seconds that a thread may use without a system call or a reading of the clock. */
const SPIN_SECONDS_MAX = 4;

/** A thread keeps running without a system call and without reading the clock, so no other thread gets a turn. */
export class ThreadSpins extends Error {
  override readonly name = 'ThreadSpins';
  /** Where it is, and the return addresses of its callers. */
  readonly addresses: readonly number[];
  constructor(addresses: readonly number[]) {
    super(`a thread used more than ${SPIN_SECONDS_MAX} s of CPU time without a system call`);
    this.addresses = addresses;
  }
}

export class Thread implements Wait {
  readonly process: Supervision;
  /** The kernel's id, and the one that the program sees. */
  readonly tid: number;
  readonly id: number;
  readonly args: Arguments = [0, 0, 0, 0, 0, 0];
  /** False: it has not begun, or is stopped at a breakpoint. */
  isInCall = false;
  /** If it has posted its call to the mailbox: the address at which it continues after that call. */
  site: number | undefined;
  private readonly regs = new Int32Array(REG.ints);
  private reply: Reply | undefined;
  private task: Task | undefined;
  private deadlineUs = Number.POSITIVE_INFINITY;
  /** Of the wait that it is in: undefined while that goes on. */
  private waitResult: number | undefined = 0;

  constructor(process: Supervision, tid: number, id: number) {
    this.process = process;
    this.tid = tid;
    this.id = id;
  }

  /** Returns 0 after wake(), EINTR after a signal, or ETIMEDOUT. */
  *block(timeoutUs: number): Fiber<number> {
    const {clock} = this.process;
    this.deadlineUs = clock.nowUs + timeoutUs;
    this.waitResult = undefined;
    while (this.waitResult === undefined) {
      if (clock.machineUs >= this.deadlineUs) this.waitResult = E.TIMEDOUT;
      else yield this;
    }
    return this.waitResult;
  }

  park(task: Task): void {
    this.task = task;
    if (this.deadlineUs !== Number.POSITIVE_INFINITY) task.wakeAt(this.deadlineUs);
  }

  wake(isEvent = false, result = 0): void {
    if (this.waitResult !== undefined) return;
    this.waitResult = result;
    this.task?.wake(isEvent);
  }

  /** Changes an argument of a call that the kernel is about to execute. */
  setArguments(args: Readonly<Arguments>): void {
    for (const [index, register] of REG.arguments.entries()) setWord(this.regs, register, args[index] ?? 0);
    this.process.tracee.setRegs(this.tid, this.regs);
  }

  /** Writes into memory that no other thread reads before the present call has ended. */
  replyWith(address: number, ints: readonly number[]): void {
    if (this.site !== undefined && ints.length * 4 <= DATA.bytesMax) this.reply = {address, ints};
    else this.process.tracee.poke(address, new Uint8Array(Int32Array.from(ints).buffer));
  }

  /**
   * Completes the present call with this result, and runs up to the next one. Returns its number, or undefined if a
   * signal has ended the process. If a fault acts at a breakpoint before that, it returns what the thread must do
   * first. Throws ThreadSpins.
   */
  continueWith(result: number): number | Fiber<void> | undefined {
    const {process, regs, tid, args} = this;
    const {mailbox} = process;
    mailbox?.clear();
    if (this.site !== undefined) {
      mailbox?.answer(result, this.reply);
    } else if (result !== NATIVE) {
      setWord(regs, REG.result, result);
      REG.skipCall(process.tracee, tid, regs);
    }
    const stop = this.runToCall();
    this.isInCall = stop === 'call';
    if (stop !== 'call') return stop;
    if (mailbox?.hasCall === true) {
      this.site = mailbox.site;
      return mailbox.takeCall(args);
    }
    process.tracee.getRegs(tid, regs);
    for (let index = 0; index < 6; index++) args[index] = getWord(regs, REG.arguments[index] as number);
    return getWord(regs, REG.call);
  }

  private runToCall(): 'call' | Fiber<void> | undefined {
    const {process, site, tid} = this;
    const {tracee} = process;
    this.site = undefined;
    this.reply = undefined;
    for (let signal = 0, cpuSeconds = 0, ticks = 0; ;) {
      const status = tracee.run(tid, signal);
      const event = stopEvent(status);
      signal = event === EVENT.NONE ? stopSignal(status) : 0;
      // SIGXCPU comes at any instruction, also in the middle of an entry of the log.
      if (signal !== SIG.XCPU) process.prepared?.catchUp(this);
      if (event === EVENT.SECCOMP) return 'call';
      if (site !== undefined && signal !== SIG.XCPU) process.mailbox?.deliver(tracee, tid, site);
      if (event === EVENT.CLONE) process.addThread(tracee.newThread(tid));
      const trap = signal === SIG.TRAP ? this.trapped() : 'foreign';
      if (typeof trap !== 'string') return trap;
      if (trap === 'passed') {
        signal = 0;
      } else if (signal === SIG.XCPU) {
        process.usedCpuSecond();
        // A thread that reads the clock is only busy, and will be preempted.
        if (ticks !== process.clock.ticks()) cpuSeconds = 0;
        ticks = process.clock.ticks();
        if (++cpuSeconds > SPIN_SECONDS_MAX) throw new ThreadSpins(this.stack());
        signal = 0;
      } else if (REG.emulateCounter(tracee, tid, signal, process.clock)) {
        signal = 0;
      } else if (signal !== 0 && !tracee.handles(signal)) {
        process.end({signal});
        return undefined;
      }
    }
  }

  private trapped(): ReturnType<ThreadTraps['trapped']> {
    const {breakpoints, runtimeTraps} = this.process;
    let trap = breakpoints?.trapped(this) ?? 'foreign';
    for (const other of runtimeTraps) if (trap === 'foreign') trap = other.trapped(this);
    return trap;
  }

  /** Where it is, and the return addresses of its callers. */
  stack(place?: 'at entry'): number[] {
    const addresses = stackOf(this.process.tracee, this.tid, place);
    return this.site === undefined ? addresses : addresses.with(0, this.site);
  }
}
