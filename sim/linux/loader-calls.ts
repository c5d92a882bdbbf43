// sim/linux/loader-calls.ts: what a dynamically linked program may do before its entry point. The loader needs the
// host's libraries, so these calls are real. It also runs initialisers of the program, which must not change the host.

import {CannotSupervise} from './native.ts';
import type {Tracee} from './tracee.ts';
import {getWord, NR, nameOfCall} from './x86-64/abi.ts';
import {ARGUMENT_REGS, REG} from './x86-64/registers.ts';

/** O_WRONLY, O_RDWR, O_CREAT and O_TRUNC. */
const WRITING = 0o1103;
const OUTPUTS = [1, 2];

// biome-ignore format: a table
const ONLY_READ: ReadonlySet<number> = new Set([
  NR.read, NR.pread64, NR.lseek, NR.close, NR.mmap, NR.munmap, NR.stat, NR.fstat, NR.lstat, NR.newfstatat, NR.statx,
  NR.statfs, NR.access, NR.faccessat, NR.faccessat2, NR.readlink, NR.readlinkat, NR.getcwd, NR.uname, NR.sysinfo,
  NR.getrlimit, NR.getrandom, NR.getpid, NR.gettid, NR.getuid, NR.geteuid, NR.getgid, NR.getegid, NR.futex,
  NR.sched_getaffinity, NR.clock_gettime, NR.gettimeofday, NR.set_tid_address, NR.exit_group,
]);

function isHarmless(call: number, [first = 0, second = 0, third = 0]: readonly number[]): boolean {
  if (call === NR.open) return (second & WRITING) === 0;
  if (call === NR.openat) return (third & WRITING) === 0;
  // Both lead to /dev/null. The loader says there which library is missing.
  if (call === NR.write || call === NR.writev) return OUTPUTS.includes(first);
  if (call === NR.prlimit64) return third === 0;
  return ONLY_READ.has(call);
}

/** The process has stopped before a system call. Throws CannotSupervise unless that may be executed. */
export function requireLoaderCall(tracee: Tracee): void {
  const regs = tracee.getRegs(tracee.pid);
  const call = getWord(regs, REG.call);
  const args = ARGUMENT_REGS.map((register) => getWord(regs, register));
  if (!isHarmless(call, args))
    throw new CannotSupervise(
      `while it is loaded, it would act on this computer with the system call ${nameOfCall(call)}`,
    );
}
