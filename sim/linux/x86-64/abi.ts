// sim/linux/x86-64/abi.ts: the numbers and data layouts of Linux on x86-64.

/** The system calls that are emulated, that the supervisor makes itself, or that a Go program is likely to make. */
// biome-ignore format: a table
export const NR = {
  read: 0, write: 1, open: 2, close: 3, stat: 4, fstat: 5, lstat: 6, poll: 7, lseek: 8, mmap: 9, mprotect: 10,
  munmap: 11, brk: 12, rt_sigaction: 13, rt_sigprocmask: 14, rt_sigreturn: 15, ioctl: 16, pread64: 17, pwrite64: 18,
  readv: 19, writev: 20, sched_yield: 24, mremap: 25, msync: 26, mincore: 27, madvise: 28, dup: 32, nanosleep: 35,
  setitimer: 38, getpid: 39, sendfile: 40, socket: 41, connect: 42, sendto: 44, recvfrom: 45, sendmsg: 46, recvmsg: 47,
  shutdown: 48, bind: 49, listen: 50, getsockname: 51, getpeername: 52, socketpair: 53, setsockopt: 54, getsockopt: 55,
  clone: 56, fork: 57, vfork: 58, execve: 59, exit: 60, wait4: 61, kill: 62, uname: 63, fcntl: 72, flock: 73, fsync: 74,
  fdatasync: 75, ftruncate: 77, getcwd: 79, chdir: 80, fchmod: 91, fchown: 93, umask: 95, gettimeofday: 96,
  getrlimit: 97, getrusage: 98, sysinfo: 99, ptrace: 101, getuid: 102, getgid: 104, geteuid: 107, getegid: 108,
  getppid: 110, sigaltstack: 131, statfs: 137, fstatfs: 138, mlock: 149, munlock: 150, prctl: 157, arch_prctl: 158,
  setrlimit: 160, sync: 162, gettid: 186, futex: 202, sched_setaffinity: 203, sched_getaffinity: 204, getdents64: 217,
  timer_create: 222, clock_gettime: 228, exit_group: 231, epoll_wait: 232, epoll_ctl: 233, tgkill: 234, waitid: 247,
  inotify_add_watch: 254, inotify_rm_watch: 255,
  openat: 257, mkdirat: 258, newfstatat: 262, unlinkat: 263, renameat: 264, linkat: 265, symlinkat: 266,
  readlinkat: 267, fchmodat: 268, faccessat: 269, set_robust_list: 273, splice: 275, sync_file_range: 277,
  utimensat: 280, epoll_pwait: 281, fallocate: 285, accept4: 288, eventfd2: 290, epoll_create1: 291, dup3: 292,
  pipe2: 293, inotify_init1: 294, prlimit64: 302, getcpu: 309, process_vm_readv: 310, process_vm_writev: 311,
  renameat2: 316, seccomp: 317, getrandom: 318, memfd_create: 319, copy_file_range: 326, statx: 332, rseq: 334,
  io_uring_setup: 425, pidfd_open: 434, clone3: 435, faccessat2: 439, access: 21, readlink: 89, set_tid_address: 218,
} as const;

export type CallName = keyof typeof NR;

const CALL_NAMES = new Map<number, string>(Object.entries(NR).map(([name, number]) => [number, name]));

export const nameOfCall = (number: number): string => CALL_NAMES.get(number) ?? `number ${number}`;

/** Errors as a system call returns them: negative. */
// biome-ignore format: a table
export const E = {
  PERM: -1, NOENT: -2, SRCH: -3, INTR: -4, IO: -5, BADF: -9, AGAIN: -11, NOMEM: -12, ACCES: -13, EXIST: -17,
  NOTDIR: -20, ISDIR: -21, INVAL: -22, NOTTY: -25, NOSPC: -28, SPIPE: -29, PIPE: -32, NOSYS: -38, NOTEMPTY: -39,
  PROTOTYPE: -91, PROTONOSUPPORT: -93, AFNOSUPPORT: -97, ADDRINUSE: -98, ADDRNOTAVAIL: -99,
  NETUNREACH: -101, CONNRESET: -104, NOTCONN: -107,
  TIMEDOUT: -110, CONNREFUSED: -111, INPROGRESS: -115,
} as const;

export const AF = {UNIX: 1, INET: 2, INET6: 10, NETLINK: 16} as const;

export const SIG = {QUIT: 3, TRAP: 5, KILL: 9, SEGV: 11, TERM: 15, XCPU: 24} as const;

/** The size of user_regs_struct, in numbers of 32 bits. */
export const REGS_INTS = 54;

/** The instruction int3. Go also fills the space between functions with it. */
export const BREAKPOINT = 0xcc;
export const BREAKPOINT_CODE = Uint8Array.of(BREAKPOINT);
export const SYSTEM_CALL_CODE = Uint8Array.of(0x0f, 0x05);

/** As people, Node, the header of an ELF file and a seccomp filter name it. */
export const ARCHITECTURE = {name: 'x86-64', ofNode: 'x64', elfMachine: 62, audit: 0xc000003e} as const;

export const PAGE_BYTES = 4096;
const TWO_TO_32 = 4_294_967_296;

// Addresses have 47 bits and virtual times fewer than 53, so a number can hold every 64-bit word that matters here.

export const get64 = (bytes: Buffer, at: number): number =>
  bytes.readInt32LE(at + 4) * TWO_TO_32 + bytes.readUInt32LE(at);

export function set64(bytes: Buffer, at: number, value: number): void {
  bytes.writeUInt32LE(value >>> 0, at);
  bytes.writeInt32LE(Math.floor(value / TWO_TO_32), at + 4);
}

/** Like get64(), without the checks of Buffer, because every stop needs it. `at` is still an offset in bytes. */
export const getWord = (ints: Int32Array, at: number): number =>
  (ints[(at >> 2) + 1] as number) * TWO_TO_32 + ((ints[at >> 2] as number) >>> 0);

export function setWord(ints: Int32Array, at: number, value: number): void {
  ints[at >> 2] = value;
  ints[(at >> 2) + 1] = Math.floor(value / TWO_TO_32);
}

/** The values as 64-bit words. */
export function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(values.length * 8);
  for (const [index, value] of values.entries()) set64(bytes, index * 8, value);
  return bytes;
}

/** The values as 32-bit words. */
export function int32s(...values: readonly number[]): Buffer {
  const bytes = Buffer.alloc(values.length * 4);
  for (const [index, value] of values.entries()) bytes.writeInt32LE(value | 0, index * 4);
  return bytes;
}
