// sim/linux/tracing/mailbox.ts: frequent system calls reach the supervisor through shared memory, with the bytes that they point
// to, and their results return the same way (`callDetours` in processor.ts). A stop then takes two system calls of the
// supervisor in place of five. All threads share one mailbox, because only one of them runs at a time.

import {getWord, setWord} from '../calls/abi.ts';
import {type Attachment, DATA, MAILBOX, MAILBOX_STATE, TIMEOUT} from './call-memory.ts';
import type {NativeMemory} from './native.ts';
import {REG} from './registers.ts';
import type {MemoryCopies, Tracee} from './tracee.ts';

/** What a call writes into the process, as 32-bit words. */
export interface Reply {
  readonly address: number;
  readonly ints: readonly number[];
}

const STATE = MAILBOX.state / 4;

function viewOf({address, bytes, ints}: NativeMemory, {bytes: at}: Attachment): NativeMemory {
  return {address: address + at, bytes: bytes.subarray(at), ints: ints.subarray(at / 4)};
}

export class Mailbox implements MemoryCopies {
  private readonly ints: Int32Array;
  private readonly data: NativeMemory;
  private readonly timeout: NativeMemory;
  /** No thread has run since the last call was posted, so its attachments equal the process's memory. */
  private isFresh = false;

  constructor(shared: NativeMemory) {
    this.ints = shared.ints;
    this.data = viewOf(shared, DATA);
    this.timeout = viewOf(shared, TIMEOUT);
  }

  /** A thread has stopped at a system call. Has it posted one? */
  get hasCall(): boolean {
    return this.ints[STATE] === MAILBOX_STATE.posted;
  }

  /** Where the thread that has posted the call would be if it had made it as usual. */
  get site(): number {
    return getWord(this.ints, MAILBOX.site);
  }

  /** Returns the number of the call, and fills in its arguments. */
  takeCall(args: number[]): number {
    const {ints} = this;
    ints[STATE] = MAILBOX_STATE.empty;
    this.isFresh = true;
    for (let index = 0; index < 6; index++) args[index] = getWord(ints, MAILBOX.arguments + index * 8);
    return getWord(ints, MAILBOX.call);
  }

  copyOf(address: number, length: number): NativeMemory | undefined {
    if (!this.isFresh) return undefined;
    if (this.holds(DATA, address, length)) return this.data;
    return this.holds(TIMEOUT, address, length) ? this.timeout : undefined;
  }

  private holds(attachment: Attachment, address: number, length: number): boolean {
    return getWord(this.ints, attachment.length) === length && getWord(this.ints, attachment.address) === address;
  }

  /** A thread is about to run. */
  clear(): void {
    this.isFresh = false;
    setWord(this.ints, DATA.length, 0);
    setWord(this.ints, TIMEOUT.length, 0);
  }

  /** For the thread that is about to run, after clear(). It must have posted its call. */
  answer(result: number, reply: Reply | undefined): void {
    const {ints} = this;
    ints[STATE] = MAILBOX_STATE.answered;
    setWord(ints, MAILBOX.result, result);
    if (reply === undefined) return;
    setWord(ints, DATA.address, reply.address);
    setWord(ints, DATA.length, reply.ints.length * 4);
    this.data.ints.set(reply.ints);
  }

  /**
   * The thread has stopped for a signal. Its handler would post calls of its own, so an answer that the thread has not
   * taken yet goes into its registers and its memory, and the thread returns to `site`.
   */
  deliver(tracee: Tracee, tid: number, site: number): void {
    const {ints} = this;
    if (ints[STATE] !== MAILBOX_STATE.answered) return;
    ints[STATE] = MAILBOX_STATE.empty;
    tracee.poke(getWord(ints, DATA.address), this.data.bytes.subarray(0, getWord(ints, DATA.length)));
    this.clear();
    const regs = tracee.getRegs(tid);
    setWord(regs, REG.programCounter, site);
    setWord(regs, REG.result, getWord(ints, MAILBOX.result));
    tracee.setRegs(tid, regs);
  }
}
