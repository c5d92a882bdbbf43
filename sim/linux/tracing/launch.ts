// sim/linux/tracing/launch.ts: starts a program and leaves it stopped at its entry point, with a stack, a vDSO and a seccomp
// filter that the supervisor has made.

import {countWork, WORK} from '../../../base/work.ts';
import {get64, getWord, PAGE_BYTES, SIG, setWord, words} from '../calls/abi.ts';
import {SEGMENT_HEADER_BYTES} from '../executable/elf-file.ts';
import {mappingsBaseOf} from '../go-runtime/race-detector.ts';
import type {Changes} from '../processors/processor.ts';
import {HOST, NR} from '../processors/processors.ts';
import type {Code} from '../processors/program.ts';
import {EXECUTABLE_BASE, SHARED_FD, STACK, STACK_BYTES} from './layout.ts';
import {requireLoaderCall} from './loader-calls.ts';
import {CannotSupervise, HostCallError, scratch, spawnProcess, sys} from './native.ts';
import {toldPageBytes} from './page-size.ts';
import {REG} from './registers.ts';
import {seccompFilter} from './seccomp.ts';
import {EVENT, stopEvent, stopSignal, Tracee, TraceeEnded} from './tracee.ts';
import {vdsoImage} from './vdso.ts';

export interface LaunchSpec {
  readonly path: string;
  readonly argv: readonly string[];
  readonly variables: readonly string[];
  /** 16 bytes for AT_RANDOM: the seed of Go's maps, select statements and math/rand. */
  readonly random: Uint8Array;
  /** The memory that the process shares with the supervisor. It begins with the clock page. */
  readonly sharedFd: number;
  /** See LinuxSpec. */
  readonly isFullMachine?: boolean;
}

/** Keys of the auxiliary vector. */
const AUX = {PHDR: 3, PHENT: 4, PHNUM: 5, PAGESZ: 6, BASE: 7, ENTRY: 9, CLKTCK: 17, RANDOM: 25, SYSINFO_EHDR: 33};
const PROT = {READ_WRITE: 3, READ_EXECUTE: 5} as const;
const MAP = {SHARED: 1, PRIVATE_ANONYMOUS: 0x22, NORESERVE: 0x4000, FIXED_NOREPLACE: 0x100000} as const;
const PR_SET_NO_NEW_PRIVS = 38;
const SECCOMP = {SET_MODE_FILTER: 1, SPEC_ALLOW: 4} as const;
const MREMAP_TO_FIXED = 3;
const PT_PHDR = 6;
const HANDSHAKE_FD = 8;

/**
 * Node cannot fork, so a shell waits until it is traced, and then becomes the program. If the supervisor dies before
 * that, the shell reads the end of its input, and exits.
 */
const SHELL = `echo >&${HANDSHAKE_FD}; read go <&${HANDSHAKE_FD} && exec "$0" ${HANDSHAKE_FD}<&- </dev/null >/dev/null 2>&1`;

type Auxiliary = Map<number, number>;

/** Throws CannotSupervise. */
export function launch(spec: LaunchSpec, traceeOf = (pid: number): Tracee => new Tracee(pid)): Tracee {
  countWork(WORK.process);
  const AF_UNIX = 1;
  const STREAM_CLOEXEC = 0x80001;
  const pair = scratch();
  sys(NR.socketpair, AF_UNIX, STREAM_CLOEXEC, 0, pair.address);
  const [ours = -1, theirs = -1] = pair.ints;
  let tracee: Tracee | undefined;
  try {
    try {
      const descriptors = new Map([[HANDSHAKE_FD, theirs]]).set(SHARED_FD, spec.sharedFd);
      tracee = traceeOf(spawnProcess(['/bin/sh', '-c', SHELL, spec.path], descriptors));
    } finally {
      sys(NR.close, theirs);
    }
    sys(NR.read, ours, scratch().address, 1);
    seize(tracee);
    sys(NR.write, ours, scratch('\n').address, 1);
    if (stopEvent(tracee.wait(tracee.pid)) !== EVENT.EXEC) runToTrap(tracee, EVENT.EXEC);
    // The event is reported from inside execve, which must end before other calls can be injected.
    tracee.runToEndOfCall();
    prepare(tracee, spec);
    return tracee;
  } catch (error) {
    tracee?.kill();
    if (error instanceof TraceeEnded)
      throw new CannotSupervise(`it cannot be executed, or lacks a shared library: ${error.message}`);
    throw error;
  } finally {
    sys(NR.close, ours);
  }
}

function seize(tracee: Tracee): void {
  try {
    tracee.seize();
  } catch (error) {
    if (!(error instanceof HostCallError)) throw error;
    throw new CannotSupervise(
      `ptrace is forbidden here (errno ${error.errno}): by kernel.yama.ptrace_scope, by a seccomp profile, or by a debugger`,
    );
  }
}

function prepare(tracee: Tracee, spec: LaunchSpec): void {
  const {pid} = tracee;
  const anonymous = MAP.FIXED_NOREPLACE | MAP.PRIVATE_ANONYMOUS;
  const {clockPage, vdso} = HOST.layout;
  inject(tracee, NR.mmap, STACK, vdso - STACK, PROT.READ_WRITE, anonymous, -1, 0);
  mapMemory(tracee, clockPage, PAGE_BYTES, 'clock page');
  mapCode(tracee, {address: vdso, bytes: vdsoImage(HOST)});
  for (const [call, ...args] of HOST.runtime.firstCalls) resultOf(tracee, call, args);
  const regs = tracee.getRegs(pid);
  const auxiliary = readAuxiliary(tracee, getWord(regs, REG.stackPointer));
  moveExecutable(tracee, auxiliary);
  const pageBytes = toldPageBytes(spec.path, (auxiliary.get(AUX.BASE) ?? 0) !== 0);
  if (pageBytes !== undefined) auxiliary.set(AUX.PAGESZ, pageBytes);
  const {top, variablesAt} = writeStack(tracee, spec, auxiliary);
  setWord(regs, REG.stackPointer, top);
  tracee.setRegs(pid, regs);

  const filter = seccompFilter(spec.isFullMachine === true, pageBytes !== undefined, mappingsBaseOf(spec.path));
  tracee.poke(STACK, Buffer.concat([words(filter.length / 8, STACK + 16), filter]));
  // With this, a filter needs no privileges.
  inject(tracee, NR.prctl, PR_SET_NO_NEW_PRIVS, 1);
  inject(tracee, NR.seccomp, SECCOMP.SET_MODE_FILTER, SECCOMP.SPEC_ALLOW, STACK);

  const entry = auxiliary.get(AUX.ENTRY) ?? 0;
  if (getWord(regs, REG.programCounter) !== entry) {
    const code = tracee.patchCode(entry, HOST.code.breakpoint);
    // The loader and the C library obey variables such as LD_PRELOAD, so until the entry point each has another name.
    for (const address of variablesAt) tracee.poke(address, Buffer.from('_'));
    runToTrap(tracee, EVENT.NONE, requireLoaderCall);
    for (const [index, address] of variablesAt.entries())
      tracee.poke(address, Buffer.from(spec.variables[index] ?? ''));
    tracee.patchCode(entry, code);
    setWord(tracee.getRegs(pid, regs), REG.programCounter, entry);
    tracee.setRegs(pid, regs);
  }
}

/** For a process that has not begun. */
export function change(tracee: Tracee, {calls = [], memory = [], page, patches = []}: Changes): void {
  for (const call of calls) inject(tracee, ...call);
  for (const {address, length, content} of memory) mapMemory(tracee, address, length, content);
  if (page !== undefined) mapCode(tracee, page);
  for (const {address, bytes} of patches) tracee.writeCode(address, bytes);
  tracee.patches.push(...patches);
}

function mapCode(tracee: Tracee, {address, bytes}: Code): void {
  inject(tracee, NR.mmap, address, PAGE_BYTES, PROT.READ_EXECUTE, MAP.FIXED_NOREPLACE | MAP.PRIVATE_ANONYMOUS, -1, 0);
  tracee.writeCode(address, bytes);
}

function mapMemory(tracee: Tracee, address: number, length: number, content: 'zeros' | 'clock page'): void {
  const [kind, fd] = content === 'zeros' ? [MAP.PRIVATE_ANONYMOUS | MAP.NORESERVE, -1] : [MAP.SHARED, SHARED_FD];
  inject(tracee, NR.mmap, address, length, PROT.READ_WRITE, MAP.FIXED_NOREPLACE | kind, fd, 0);
}

function inject(tracee: Tracee, call: number, ...args: readonly number[]): void {
  const result = resultOf(tracee, call, args);
  if (result < 0) throw new CannotSupervise(`this kernel refuses system call ${call} with errno ${-result}`);
}

/** Makes the stopped process execute one system call. */
function resultOf(tracee: Tracee, call: number, args: readonly number[]): number {
  const {pid} = tracee;
  const saved = tracee.getRegs(pid);
  const regs = saved.slice();
  const place = getWord(saved, REG.programCounter);
  const code = tracee.patchCode(place, Uint8Array.of(...HOST.code.systemCall, ...HOST.code.breakpoint));
  setWord(regs, REG.nextCall, call);
  for (const [index, register] of REG.arguments.entries()) setWord(regs, register, args[index] ?? 0);
  tracee.setRegs(pid, regs);
  runToTrap(tracee);
  const result = getWord(tracee.getRegs(pid), REG.result);
  tracee.patchCode(place, code);
  tracee.setRegs(pid, saved);
  return result;
}

function runToTrap(tracee: Tracee, event: number = EVENT.NONE, atCall?: (tracee: Tracee) => void): void {
  for (;;) {
    const status = tracee.run(tracee.pid);
    if (stopEvent(status) === EVENT.SECCOMP) atCall?.(tracee);
    if (stopEvent(status) === EVENT.CLONE) throw new CannotSupervise('it starts a thread while it is loaded');
    if (stopSignal(status) === SIG.TRAP && stopEvent(status) === event) return;
    if (stopSignal(status) === SIG.SEGV) throw new CannotSupervise('it crashed while it was loaded');
  }
}

/** The auxiliary vector that the kernel has put after the arguments and the environment. */
function readAuxiliary(tracee: Tracee, top: number): Auxiliary {
  const word = (index: number): number => get64(tracee.peek(top + index * 8, 8), 0);
  let index = word(0) + 2;
  while (word(index) !== 0) index++;
  const vector: Auxiliary = new Map();
  for (index++; word(index) !== 0; index += 2) vector.set(word(index), word(index + 1));
  return vector;
}

/**
 * Moves a position-independent executable to a fixed address, before the loader relocates it. personality(2) would be
 * simpler, but Docker refuses ADDR_NO_RANDOMIZE.
 */
function moveExecutable(tracee: Tracee, auxiliary: Auxiliary): void {
  const headers = auxiliary.get(AUX.PHDR) ?? 0;
  const count = auxiliary.get(AUX.PHNUM) ?? 0;
  const table = tracee.peek(headers, count * SEGMENT_HEADER_BYTES);
  const segments = Array.from({length: count}, (_, index) => {
    const at = index * SEGMENT_HEADER_BYTES;
    return {type: table.readUInt32LE(at), start: get64(table, at + 16), size: get64(table, at + 40)};
  });
  const base = headers - (segments.find(({type}) => type === PT_PHDR)?.start ?? headers);
  if (base === 0) return;
  if ((auxiliary.get(AUX.BASE) ?? 0) === 0)
    throw new CannotSupervise('it is position-independent and has no loader; build it without -static-pie');
  const end = base + Math.max(...segments.map(({start, size}) => start + size));
  for (const {start: from, end: to} of tracee.mappings()) {
    if (from >= base && from < end)
      inject(tracee, NR.mremap, from, to - from, to - from, MREMAP_TO_FIXED, from - base + EXECUTABLE_BASE);
  }
  for (const key of [AUX.PHDR, AUX.ENTRY]) auxiliary.set(key, (auxiliary.get(key) ?? 0) - base + EXECUTABLE_BASE);
}

interface Stack {
  /** The new stack pointer. */
  readonly top: number;
  readonly variablesAt: readonly number[];
}

/** Nothing on this stack shows the program's path, the user or the host's environment. */
function writeStack(tracee: Tracee, {argv, variables, random}: LaunchSpec, ofKernel: Auxiliary): Stack {
  let top = STACK + STACK_BYTES;
  const push = (bytes: Uint8Array): number => {
    top = Math.floor((top - bytes.length) / 16) * 16;
    tracee.poke(top, bytes);
    return top;
  };
  const pushAll = (texts: readonly string[]): number[] => [...texts.map((text) => push(Buffer.from(`${text}\0`))), 0];
  const kept = [AUX.PHDR, AUX.PHENT, AUX.PHNUM, AUX.PAGESZ, AUX.BASE, AUX.ENTRY];
  const auxiliary = [
    ...kept.flatMap((key) => [key, ofKernel.get(key) ?? 0]),
    ...HOST.runtime.features,
    ...[AUX.CLKTCK, 100, AUX.RANDOM, push(random), AUX.SYSINFO_EHDR, HOST.layout.vdso, 0, 0],
  ];
  const [argumentsAt, variablesAt] = [pushAll(argv), pushAll(variables)];
  return {
    top: push(words(argv.length, ...argumentsAt, ...variablesAt, ...auxiliary)),
    variablesAt: variablesAt.slice(0, -1),
  };
}
