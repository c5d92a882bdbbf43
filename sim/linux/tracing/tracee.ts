// sim/linux/tracing/tracee.ts: a real process under ptrace: stopping and continuing its threads, their registers, and its
// memory. Everything is synchronous, and must happen on the thread of Node that started the process.

import {readFileSync} from 'node:fs';
import {get64, PAGE_BYTES, SIG, setWord} from '../calls/abi.ts';
import {HOST, NR} from '../processors/processors.ts';
import type {Code} from '../processors/program.ts';
import {HostCallError, mapNative, type NativeMemory, scratch, sys} from './native.ts';

// biome-ignore format: a table
const REQUEST = {
  PEEKTEXT: 1, PEEKUSER: 3, POKETEXT: 4, POKEUSER: 6, CONT: 7, SINGLESTEP: 9, SYSCALL: 24,
  GETEVENTMSG: 0x4201, GETREGSET: 0x4204, SETREGSET: 0x4205, SEIZE: 0x4206,
};
/** TRACECLONE, TRACEEXEC, TRACESECCOMP and EXITKILL. With the last one, the kernel ends the process if the supervisor dies. */
const OPTIONS = 0x8 | 0x10 | 0x80 | 0x100000;
/** __WALL and __WNOTHREAD: threads too, but nothing that another thread of Node has started. */
const WAIT_FLAGS = 0x40000000 | 0x20000000;
const NT_PRSTATUS = 1;
const REGS_INTS = HOST.registers.ints;
const ECHILD = 10;
const AT_FDCWD = -100;
const O_RDWR_CLOEXEC = 0x80002;

export const EVENT = {NONE: 0, CLONE: 3, EXEC: 4, SECCOMP: 7} as const;
/** The most that one access to memory moves. */
export const TRANSFER_BYTES_MAX = 4 << 20;

/** Offsets in the page that holds the arguments of our own calls. */
const AT = {status: 0, word: 8, localVector: 16, remoteVector: 32, regsVector: 48, regs: 256} as const;

export const stopSignal = (status: number): number => (status >> 8) & 0xff;
export const stopEvent = (status: number): number => status >> 16;
const hasEnded = (status: number): boolean => (status & 0x7f) !== 0x7f;

/** The process has ended while the supervisor expected it to stop. */
export class TraceeEnded extends Error {
  override readonly name = 'TraceeEnded';
  constructor(status: number) {
    const signal = status & 0x7f;
    super(signal === 0 ? `it ended with exit code ${status >> 8}` : `it was ended from outside by signal ${signal}`);
  }
}

/** A part of the range is not in the process's memory. */
export class UnmappedMemory extends Error {
  override readonly name = 'UnmappedMemory';
}

/** Parts of a process's memory that can be read without a system call. */
export interface MemoryCopies {
  /** The result begins with these bytes, and has room to fill up their last word. */
  copyOf(address: number, length: number): NativeMemory | undefined;
}

interface Buffers {
  readonly control: NativeMemory;
  readonly regs: Int32Array;
  readonly transfer: NativeMemory;
  /** False under the seccomp profile of Docker 20.10, which allows ptrace but not process_vm_readv. */
  movesDirectly: boolean;
}

let shared: Buffers | undefined;

function sharedBuffers(): Buffers {
  if (shared !== undefined) return shared;
  const control = mapNative(PAGE_BYTES);
  const regs = control.ints.subarray(AT.regs / 4, AT.regs / 4 + REGS_INTS);
  shared = {control, regs, transfer: mapNative(TRANSFER_BYTES_MAX + PAGE_BYTES), movesDirectly: true};
  try {
    moveDirectly(shared, NR.process_vm_readv, process.pid, control.address, 8);
  } catch {
    shared.movesDirectly = false;
  }
  return shared;
}

function moveDirectly({control, transfer}: Buffers, call: number, pid: number, at: number, length: number): number {
  setWord(control.ints, AT.localVector, transfer.address);
  setWord(control.ints, AT.localVector + 8, length);
  setWord(control.ints, AT.remoteVector, at);
  setWord(control.ints, AT.remoteVector + 8, length);
  return sys(call, pid, control.address + AT.localVector, 1, control.address + AT.remoteVector, 1, 0);
}

export class Tracee {
  /** Also the id of its first thread, and of its process group. */
  readonly pid: number;
  copies: MemoryCopies | undefined;
  /** Where the supervisor has replaced instructions of the program. */
  readonly patches: Code[] = [];
  private readonly buffers = sharedBuffers();
  /** It begins with the bytes that were read last. */
  private peeked = this.buffers.transfer;
  private memoryFile: number | undefined;
  /** A new thread whose first stop was reported before its creation was. */
  private earlyThread: number | undefined;
  private isReaped = false;

  constructor(pid: number) {
    this.pid = pid;
  }

  seize(): void {
    sys(NR.ptrace, REQUEST.SEIZE, this.pid, 0, OPTIONS);
  }

  /** Continues a thread up to its next stop, and returns the status of that stop. */
  run(tid: number, signal = 0): number {
    sys(NR.ptrace, REQUEST.CONT, tid, 0, signal);
    return this.wait(tid);
  }

  /** Executes one instruction, which is no system call. False: it has caused a segmentation fault, or is illegal. */
  step(tid: number): boolean {
    for (;;) {
      const signal = stopSignal(this.runInstruction(tid, 0));
      // The supervisor has asked for SIGXCPU. An instruction that faults is not executed, and faults again later.
      if (signal !== SIG.XCPU) return signal !== SIG.SEGV && signal !== SIG.ILL;
    }
  }

  /** Like run(), but the thread stops with SIGTRAP after one instruction. */
  protected runInstruction(tid: number, signal: number): number {
    sys(NR.ptrace, REQUEST.SINGLESTEP, tid, 0, signal);
    return this.wait(tid);
  }

  runToEndOfCall(): void {
    sys(NR.ptrace, REQUEST.SYSCALL, this.pid);
    this.wait(this.pid);
  }

  /** Throws TraceeEnded. */
  wait(tid: number): number {
    const {control} = this.buffers;
    for (;;) {
      // If the process is killed, its first thread is reported only after all others. Waiting for it alone would hang.
      const found = sys(NR.wait4, tid === this.pid ? -tid : tid, control.address + AT.status, WAIT_FLAGS);
      const status = control.ints[AT.status / 4] as number;
      if (hasEnded(status)) {
        this.isReaped = found === this.pid;
        throw new TraceeEnded(status);
      }
      if (found === tid) return status;
      this.earlyThread = found;
    }
  }

  /** After EVENT.CLONE: the id of the new thread, which is stopped. */
  newThread(parent: number): number {
    const {control} = this.buffers;
    sys(NR.ptrace, REQUEST.GETEVENTMSG, parent, 0, control.address + AT.word);
    const tid = get64(control.bytes, AT.word);
    if (this.earlyThread !== tid) this.wait(tid);
    this.earlyThread = undefined;
    return tid;
  }

  /** Lets a thread other than the first complete its call of `exit`. */
  endThread(tid: number): void {
    sys(NR.ptrace, REQUEST.CONT, tid);
    sys(NR.wait4, tid, 0, WAIT_FLAGS);
  }

  /** Kills the process, and waits until nothing is left of it. */
  kill(): void {
    if (this.memoryFile !== undefined) sys(NR.close, this.memoryFile);
    this.memoryFile = undefined;
    if (this.isReaped) return;
    this.isReaped = true;
    sys(NR.kill, this.pid, SIG.KILL);
    try {
      for (;;) sys(NR.wait4, -this.pid, 0, WAIT_FLAGS);
    } catch (error) {
      if (!(error instanceof HostCallError && error.errno === ECHILD)) throw error;
    }
  }

  getRegs(tid: number, into: Int32Array = new Int32Array(REGS_INTS)): Int32Array {
    this.moveRegs(REQUEST.GETREGSET, tid, NT_PRSTATUS, REGS_INTS);
    into.set(this.buffers.regs);
    return into;
  }

  setRegs(tid: number, values: Int32Array, set: number = NT_PRSTATUS): void {
    this.buffers.regs.set(values);
    this.moveRegs(REQUEST.SETREGSET, tid, set, values.length);
  }

  /** A copy of any set of registers. */
  getSet(tid: number, set: number, length: number): Buffer {
    this.moveRegs(REQUEST.GETREGSET, tid, set, length / 4);
    return Buffer.from(this.buffers.control.bytes.subarray(AT.regs, AT.regs + length));
  }

  peekUser(tid: number, offset: number): number {
    const {control} = this.buffers;
    sys(NR.ptrace, REQUEST.PEEKUSER, tid, offset, control.address + AT.word);
    return get64(control.bytes, AT.word);
  }

  pokeUser(tid: number, offset: number, value: number): void {
    sys(NR.ptrace, REQUEST.POKEUSER, tid, offset, value);
  }

  private moveRegs(request: number, tid: number, set: number, count: number): void {
    const {address, ints} = this.buffers.control;
    setWord(ints, AT.regsVector, address + AT.regs);
    setWord(ints, AT.regsVector + 8, count * 4);
    sys(NR.ptrace, request, tid, set, address + AT.regsVector);
  }

  /** The result is valid until the next access to the memory of any process. */
  peek(address: number, length: number): Buffer {
    return this.fetch(address, length).bytes.subarray(0, length);
  }

  /** The same as 32-bit words, without an allocation. The last word is filled up with zeros. */
  peekInts(address: number, length: number): Int32Array {
    const {bytes, ints} = this.fetch(address, length);
    for (let at = length; at % 4 !== 0; at++) bytes[at] = 0;
    return ints;
  }

  private fetch(address: number, length: number): NativeMemory {
    const copy = this.copies?.copyOf(address, length);
    if (copy === undefined) this.move(false, address, length);
    this.peeked = copy ?? this.buffers.transfer;
    return this.peeked;
  }

  /** A copy of the bytes that were read last. */
  copyOfPeeked(length: number): Uint8Array {
    const copy = Buffer.allocUnsafe(length);
    this.peeked.bytes.copy(copy, 0, 0, length);
    return new Uint8Array(copy.buffer, copy.byteOffset, length);
  }

  peekString(address: number): string {
    const parts: Buffer[] = [];
    for (let at = address; ;) {
      // The next page may not exist.
      const part = this.peek(at, PAGE_BYTES - (at % PAGE_BYTES));
      const end = part.indexOf(0);
      parts.push(Buffer.from(end < 0 ? part : part.subarray(0, end)));
      if (end >= 0) return Buffer.concat(parts).toString();
      at += part.length;
    }
  }

  poke(address: number, bytes: Uint8Array): void {
    this.buffers.transfer.bytes.set(bytes);
    this.move(true, address, bytes.length);
  }

  /** Replaces up to 8 bytes of read-only code, and returns what was there. */
  patchCode(address: number, code: Uint8Array): Buffer {
    const {control} = this.buffers;
    sys(NR.ptrace, REQUEST.PEEKTEXT, this.pid, address, control.address + AT.word);
    const word = Buffer.from(control.bytes.subarray(AT.word, AT.word + 8));
    const before = Buffer.from(word.subarray(0, code.length));
    word.set(code);
    sys(NR.ptrace, REQUEST.POKETEXT, this.pid, address, word.readBigInt64LE());
    return before;
  }

  /**
   * Code must be written with this or patchCode(), and be executable already. Only then does the kernel update a
   * processor's cache of instructions (linux: copy_to_user_page), which poke() does not do.
   */
  writeCode(address: number, code: Uint8Array): void {
    const {transfer} = this.buffers;
    for (let at = 0; at < code.length; at += TRANSFER_BYTES_MAX) {
      const part = code.subarray(at, at + TRANSFER_BYTES_MAX);
      transfer.bytes.set(part);
      sys(NR.pwrite64, this.openMemory(), transfer.address, part.length, address + at);
    }
  }

  /** The file belongs to one address space, so it must not be opened before the exec. */
  private openMemory(): number {
    this.memoryFile ??= sys(NR.openat, AT_FDCWD, scratch(`/proc/${this.pid}/mem`).address, O_RDWR_CLOEXEC);
    return this.memoryFile;
  }

  /** The ranges of addresses that it uses. */
  mappings(): {readonly start: number; readonly end: number}[] {
    const lines = readFileSync(`/proc/${this.pid}/maps`, 'latin1').trim().split('\n');
    return lines.map((line) => {
      const [start = 0, end = 0] = line.split(/[- ]/, 2).map((text) => Number.parseInt(text, 16));
      return {start, end};
    });
  }

  /** Does the process catch or ignore the signal? */
  handles(signal: number): boolean {
    const masks = readFileSync(`/proc/${this.pid}/status`, 'latin1').matchAll(/^Sig(?:Cgt|Ign):\s*(\w+)/gm);
    return [...masks].some(([, mask]) => ((BigInt(`0x${mask}`) >> BigInt(signal - 1)) & 1n) === 1n);
  }

  private move(isWrite: boolean, address: number, length: number): void {
    if (length === 0) return;
    const {buffers} = this;
    let moved: number;
    if (buffers.movesDirectly) {
      moved = moveDirectly(buffers, isWrite ? NR.process_vm_writev : NR.process_vm_readv, this.pid, address, length);
    } else {
      moved = sys(isWrite ? NR.pwrite64 : NR.pread64, this.openMemory(), buffers.transfer.address, length, address);
    }
    if (moved !== length)
      throw new UnmappedMemory(`only ${moved} of ${length} bytes of the process's memory can be reached`);
  }
}
