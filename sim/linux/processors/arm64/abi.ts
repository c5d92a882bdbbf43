// sim/linux/processors/arm64/abi.ts: the numbers and data layouts of Linux on arm64. linux: scripts/syscall.tbl,
// arch/arm64/include/uapi/asm/fcntl.h and include/uapi/asm-generic/stat.h.
import type {Abi} from '../processor.ts';

// biome-ignore format: a table
export const NR = {
  getcwd: 17, eventfd2: 19, epoll_create1: 20, epoll_ctl: 21, epoll_pwait: 22, dup: 23, dup3: 24, fcntl: 25,
  inotify_init1: 26, inotify_add_watch: 27, inotify_rm_watch: 28, ioctl: 29, flock: 32, mkdirat: 34, unlinkat: 35,
  symlinkat: 36, linkat: 37, renameat: 38, statfs: 43, fstatfs: 44, ftruncate: 46, fallocate: 47, faccessat: 48,
  chdir: 49, fchdir: 50, fchmod: 52, fchmodat: 53, fchown: 55, openat: 56, close: 57, pipe2: 59, getdents64: 61, lseek: 62,
  read: 63, write: 64, readv: 65, writev: 66, pread64: 67, pwrite64: 68, sendfile: 71, splice: 76, readlinkat: 78,
  newfstatat: 79, fstat: 80, sync: 81, fsync: 82, fdatasync: 83, sync_file_range: 84, utimensat: 88, exit: 93,
  exit_group: 94, waitid: 95, set_tid_address: 96, futex: 98, set_robust_list: 99, nanosleep: 101, setitimer: 103,
  timer_create: 107, clock_gettime: 113, ptrace: 117, sched_setaffinity: 122, sched_getaffinity: 123, sched_yield: 124,
  kill: 129, tgkill: 131, sigaltstack: 132, rt_sigaction: 134, rt_sigprocmask: 135, rt_sigreturn: 139, uname: 160,
  getrlimit: 163, setrlimit: 164, getrusage: 165, umask: 166, prctl: 167, getcpu: 168, gettimeofday: 169, getpid: 172,
  getppid: 173, getuid: 174, geteuid: 175, getgid: 176, getegid: 177, gettid: 178, sysinfo: 179, socket: 198,
  socketpair: 199, bind: 200, listen: 201, connect: 203, getsockname: 204, getpeername: 205, sendto: 206, recvfrom: 207,
  setsockopt: 208, getsockopt: 209, shutdown: 210, sendmsg: 211, recvmsg: 212, brk: 214, munmap: 215, mremap: 216,
  clone: 220, execve: 221, mmap: 222, mprotect: 226, msync: 227, mlock: 228, munlock: 229, mincore: 232, madvise: 233,
  accept4: 242, wait4: 260, prlimit64: 261, process_vm_readv: 270, process_vm_writev: 271, renameat2: 276, seccomp: 277,
  getrandom: 278, memfd_create: 279, copy_file_range: 285, statx: 291, rseq: 293, io_uring_setup: 425, pidfd_open: 434,
  clone3: 435, faccessat2: 439,
} as const;

export const ABI: Abi = {
  calls: NR,
  audit: 0xc00000b7,
  machine: 'aarch64',
  openFlags: {DIRECT: 0x10000, DIRECTORY: 0x4000},
  stat: {bytes: 128, mode: 16, links: 20, owner: 24, group: 28},
  epollEventBytes: 16,
};
