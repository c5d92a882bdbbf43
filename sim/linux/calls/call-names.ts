// sim/linux/calls/call-names.ts: the system calls that are emulated, that the supervisor makes itself, or that a Go program is
// likely to make. Each processor has its own numbers for them.

// biome-ignore format: a table
type CommonCall =
  | 'accept4' | 'bind' | 'brk' | 'chdir' | 'clock_gettime' | 'clone' | 'clone3' | 'close' | 'connect'
  | 'copy_file_range' | 'dup' | 'dup3' | 'epoll_create1' | 'epoll_ctl' | 'epoll_pwait' | 'eventfd2' | 'execve'
  | 'exit' | 'exit_group' | 'faccessat' | 'faccessat2' | 'fallocate' | 'fchdir' | 'fchmod' | 'fchmodat' | 'fchown'
  | 'fcntl' | 'fdatasync' | 'flock' | 'fstat' | 'fstatfs' | 'fsync' | 'ftruncate' | 'futex' | 'getcpu'
  | 'getcwd' | 'getdents64' | 'getegid' | 'geteuid' | 'getgid' | 'getpeername' | 'getpid' | 'getppid'
  | 'getrandom' | 'getrlimit' | 'getrusage' | 'getsockname' | 'getsockopt' | 'gettid' | 'gettimeofday'
  | 'getuid' | 'inotify_add_watch' | 'inotify_init1' | 'inotify_rm_watch' | 'io_uring_setup' | 'ioctl' | 'kill'
  | 'linkat' | 'listen' | 'lseek' | 'madvise' | 'memfd_create' | 'mincore' | 'mkdirat' | 'mlock' | 'mmap'
  | 'mprotect' | 'mremap' | 'msync' | 'munlock' | 'munmap' | 'nanosleep' | 'newfstatat' | 'openat'
  | 'pidfd_open' | 'pipe2' | 'prctl' | 'pread64' | 'prlimit64' | 'process_vm_readv' | 'process_vm_writev'
  | 'ptrace' | 'pwrite64' | 'read' | 'readlinkat' | 'readv' | 'recvfrom' | 'recvmsg' | 'renameat' | 'renameat2'
  | 'rseq' | 'rt_sigaction' | 'rt_sigprocmask' | 'rt_sigreturn' | 'sched_getaffinity' | 'sched_setaffinity'
  | 'sched_yield' | 'seccomp' | 'sendfile' | 'sendmsg' | 'sendto' | 'set_robust_list' | 'set_tid_address'
  | 'setitimer' | 'setrlimit' | 'setsockopt' | 'shutdown' | 'sigaltstack' | 'socket' | 'socketpair' | 'splice'
  | 'statfs' | 'statx' | 'symlinkat' | 'sync' | 'sync_file_range' | 'sysinfo' | 'tgkill' | 'timer_create'
  | 'umask' | 'uname' | 'unlinkat' | 'utimensat' | 'wait4' | 'waitid' | 'write' | 'writev';

/** Newer ports of Linux have only their successors, such as openat. */
// biome-ignore format: a table
type OlderCall =
  | 'access' | 'arch_prctl' | 'epoll_wait' | 'fork' | 'lstat' | 'open' | 'poll' | 'readlink' | 'stat' | 'vfork';

export type CallName = CommonCall | OlderCall;

export type CallNumbers = Readonly<Record<CommonCall, number> & Partial<Record<OlderCall, number>>>;
