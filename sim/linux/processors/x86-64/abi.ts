// sim/linux/processors/x86-64/abi.ts: the numbers and data layouts of Linux on x86-64.
import type {Abi} from '../processor.ts';

// biome-ignore format: a table
export const NR = {
  read: 0, write: 1, open: 2, close: 3, stat: 4, fstat: 5, lstat: 6, poll: 7, lseek: 8, mmap: 9, mprotect: 10,
  munmap: 11, brk: 12, rt_sigaction: 13, rt_sigprocmask: 14, rt_sigreturn: 15, ioctl: 16, pread64: 17, pwrite64: 18,
  readv: 19, writev: 20, sched_yield: 24, mremap: 25, msync: 26, mincore: 27, madvise: 28, dup: 32, nanosleep: 35,
  setitimer: 38, getpid: 39, sendfile: 40, socket: 41, connect: 42, sendto: 44, recvfrom: 45, sendmsg: 46, recvmsg: 47,
  shutdown: 48, bind: 49, listen: 50, getsockname: 51, getpeername: 52, socketpair: 53, setsockopt: 54, getsockopt: 55,
  clone: 56, fork: 57, vfork: 58, execve: 59, exit: 60, wait4: 61, kill: 62, uname: 63, fcntl: 72, flock: 73, fsync: 74,
  fdatasync: 75, ftruncate: 77, getcwd: 79, chdir: 80, fchdir: 81, fchmod: 91, fchown: 93, umask: 95, gettimeofday: 96,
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

export const ABI: Abi = {
  calls: NR,
  audit: 0xc000003e,
  machine: 'x86_64',
  openFlags: {DIRECT: 0x4000, DIRECTORY: 0x10000},
  stat: {bytes: 144, links: 16, mode: 24, owner: 28, group: 32},
  // The structure is packed.
  epollEventBytes: 12,
};

/** The instruction int3. Go also fills the space between functions with it. */
export const BREAKPOINT = 0xcc;
export const SYSTEM_CALL_CODE = Uint8Array.of(0x0f, 0x05);
