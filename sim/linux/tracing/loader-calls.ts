// sim/linux/tracing/loader-calls.ts: what a dynamically linked program may do before its entry point. The loader needs the
// host's libraries, so these calls are real. It also runs initialisers of the program, which must not change the host.

import {getWord} from '../calls/abi.ts';
import {NR, nameOfCall, numbersOf} from '../processors/processors.ts';
import {CannotSupervise} from './native.ts';
import {REG} from './registers.ts';
import type {Tracee} from './tracee.ts';

/** O_WRONLY, O_RDWR, O_CREAT and O_TRUNC. */
const WRITING = 0o1103;
const OUTPUTS = [1, 2];

// biome-ignore format: a table
const ONLY_READ: ReadonlySet<number> = new Set(numbersOf(
  'read', 'pread64', 'lseek', 'close', 'mmap', 'munmap', 'stat', 'fstat', 'lstat', 'newfstatat', 'statx', 'statfs',
  'access', 'faccessat', 'faccessat2', 'readlink', 'readlinkat', 'getcwd', 'uname', 'sysinfo', 'getrlimit', 'getrandom',
  'getpid', 'gettid', 'getuid', 'geteuid', 'getgid', 'getegid', 'futex', 'sched_getaffinity', 'clock_gettime',
  'gettimeofday', 'set_tid_address', 'exit_group',
));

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
  const args = REG.arguments.map((register) => getWord(regs, register));
  if (!isHarmless(call, args))
    throw new CannotSupervise(
      `while it is loaded, it would act on this computer with the system call ${nameOfCall(call)}`,
    );
}
