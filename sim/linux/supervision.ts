// sim/linux/supervision.ts: what the emulated system calls need from the process that makes them.
import type {Digest} from '../../base/digest.ts';
import type {Disk, DiskFaultCode} from '../../base/env/disk.ts';
import type {Fiber} from '../../base/env/fiber.ts';
import type {Connection} from '../../base/env/network.ts';
import type {DiskNode} from '../disk-names.ts';
import type {Machine} from '../machine.ts';
import type {ProcessEnd} from '../process.ts';
import type {Descriptor} from './descriptors/descriptor.ts';
import type {FileLocks} from './descriptors/file-locks.ts';
import type {SocketPlace} from './descriptors/socket.ts';
import type {UnixSocket} from './descriptors/unix-socket.ts';
import type {GoFunction, GoTable} from './executable/go-table.ts';
import type {GoMonitor} from './go-runtime/go-monitor.ts';
import type {Mailbox} from './tracing/mailbox.ts';
import type {ProcessClock} from './tracing/process-clock.ts';
import type {SharedMemory} from './tracing/shared-memory.ts';
import type {Tracee} from './tracing/tracee.ts';
import type {CodeObserver} from './traps/coverage.ts';

/** The id of every process as it sees itself, and of its first thread. */
export const VIRTUAL_PID = 100;

/** Of the user and of the group. */
export const USER_ID = 1_000;

/** What `unsupported` is told when a program forks. */
export const ANOTHER_PROCESS = 'starting another process';

/** What it is told when a program looks for another one, before the name of that. */
export const RUNNING = 'running ';

/** The folder for PATH. It has no programs. */
export const PROGRAMS_FOLDER = '/usr/bin';

/** How a program ended on its own. */
export type ExitStatus = {readonly code: number} | {readonly signal: number};

/** The functions at which faults can act. */
export interface FunctionSpec {
  readonly table: GoTable;
  /** Those of the program itself. In Go's runtime, a goroutine cannot stall safely. */
  readonly own: readonly GoFunction[];
  /** A call of one of these is LOG_MOMENT. */
  readonly loggers?: readonly GoFunction[];
}

export interface LinuxSpec {
  /** The program's file on this computer. */
  readonly path: string;
  readonly argv: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** Its first working directory. Default: the root. */
  readonly directory?: string;
  /** A call is about to use this absolute path, or to list that folder. The owner may put files on the disk first. */
  beforePath?(path: string, use: 'name' | 'list'): void;
  /** Each write to a socket takes this long before it sends anything. */
  readonly socketWriteUs?: number;
  /** Global variables of Go to set before the first instruction (go-variables.ts). */
  readonly integers?: Readonly<Record<string, number>> | undefined;
  /** Files that are not on the virtual disk, by absolute path. They are read-only, and the owner may replace them. */
  readonly files?: ReadonlyMap<string, Uint8Array>;
  /** For a build with gofail: the failpoints that can be armed through its Machine. Each hit costs a stop. */
  readonly failpoints?: readonly string[];
  /**
   * Called when a trap is armed, because reading the table takes time. Without a result, faults at functions act at
   * system calls and readings of the clock.
   */
  functions?(): FunctionSpec | undefined;
  /** Present: it learns which of those functions run. */
  readonly coverage?: CodeObserver | undefined;
  /** It is the program that the user tests, and no server or tool. */
  readonly isOfUser?: boolean;
  /** A goroutine that loops around a `select` is preempted. That needs the table of functions, which takes time. */
  readonly guardsSelects?: boolean;
  /**
   * For programs of users: the machine also has Unix sockets, interfaces, time zones and options of sockets, and a busy
   * process still polls its sockets. etcd needs none of that, and runs faster without.
   */
  readonly isFullMachine?: boolean;
  /** The 'host:port' to which this port of the own machine leads, if the program does not listen there itself. */
  forward?(port: number): string | undefined;
  /** A name did not resolve, or nothing listens at an address of the own machine. */
  unreachable?(what: string): void;
  /** A goroutine keeps looping without ever blocking. It is called once. */
  spins?(addresses: readonly number[]): void;
  /** Returns what the program uses in place of a connection that it has dialled. */
  dialled?(connection: Connection): Connection;
  /** The supervisor does not bind itself and the process to one core. That is slower, but the same run. */
  readonly keepsAllCores?: boolean | undefined;
  /** A deliberate defect: fsync and fdatasync do nothing. */
  readonly ignoresSyncs?: boolean;
  /** Standard input. Absent: it is empty. */
  readonly input?: string | undefined;
  /** Receives standard output and standard error. */
  output(text: string): void;
  /** One of the calls of outputs.ts begins, at this time of the world. */
  readonly onOutput?: ((atUs: number, call: number) => void) | undefined;
  /** More than three processes run at once, so each gets less memory. */
  readonly isOneOfMany?: boolean | undefined;
  /** Threads do not wake up only to sleep again (go-monitor.ts, calls-sockets.ts). That is faster, but another run. */
  readonly savesWakeUps?: boolean | undefined;
  /** The meter of its machine counts what it costs. That is slower, and another run. */
  readonly isMetered?: boolean | undefined;
  /** It only prints something and exits, so reading its table of functions to steady it would be wasted. */
  readonly isBrief?: boolean;
  /** It has used that much CPU time of this computer, which no run may depend on. */
  usedCpu?(seconds: number): void;
  /** It is about to end on its own. */
  exited?(status: ExitStatus): void;
  /** A thread is about to run. */
  readonly beforeRun?: (() => void) | undefined;
  /** The program asks for a connection to this port. */
  accepts?(port: number): void;
  /** The program asked for something that the supervisor does not emulate, and got an error. */
  unsupported?(what: string): void;
  /** A call has returned an error of the disk, such as EIO. */
  diskFailed?(code: DiskFaultCode | 'EMFILE'): void;
  /** What takes no virtual time lasts 0 ns by its clock, and not a few. */
  readonly hasCoarseClock?: boolean | undefined;
}

/** A thread, as other threads see it. */
export interface OtherThread {
  readonly tid: number;
  readonly id: number;
  /** See Thread. */
  readonly site: number | undefined;
  wake(isEvent?: boolean, result?: number): void;
}

export interface ThreadTraps {
  /**
   * The thread has stopped with SIGTRAP. `foreign`: the breakpoint is the program's own. `passed`: the thread can
   * continue. A fiber: the thread can continue after that has ended.
   */
  trapped(thread: OtherThread): 'foreign' | 'passed' | Fiber<void>;
}

export interface CallLog {
  /** The thread has stopped. This executes the calls that it has answered by itself. */
  catchUp(thread: OtherThread): void;
}

/** It may block in each of these calls, and changes nothing that the run depends on. */
export interface ProcessDebugger {
  readonly traceeOf: (pid: number) => Tracee;
  beforeRun(thread: OtherThread): void;
  /** A fault is about to act where the thread stands. */
  beforeFault(thread: OtherThread): void;
  /** `end` is undefined at the end of the run, and `status` unless the process ends on its own. */
  beforeEnd(end: ProcessEnd | undefined, status: ExitStatus | undefined): void;
}

export interface Supervision extends SocketPlace {
  readonly spec: LinuxSpec;
  readonly machine: Machine;
  readonly disk: Disk;
  readonly tracee: Tracee;
  readonly memory: SharedMemory;
  readonly clock: ProcessClock;
  readonly monitor: GoMonitor;
  /** The first tick at or before this time of the machine. Ticks are a millisecond apart. */
  tickBefore(machineUs: number): number;
  /** That of the whole world. */
  readonly digest: Digest;
  readonly descriptors: (Descriptor | undefined)[];
  readonly threads: OtherThread[];
  readonly locks: FileLocks;
  /** By their file, or by their abstract name. */
  readonly unixSockets: Map<DiskNode | string, UnixSocket>;
  umask: number;
  /** The working directory. */
  directory: string;
  /** The threads that wait, by address. */
  readonly futexes: Map<number, OtherThread[]>;
  /** Undefined: none has been needed yet, or the functions of the program are not known. */
  readonly breakpoints: ThreadTraps | undefined;
  /** Breakpoints in Go's runtime. */
  readonly runtimeTraps: readonly ThreadTraps[];
  readonly debugger: ProcessDebugger | undefined;
  /** Undefined: each call stops. */
  readonly prepared: CallLog | undefined;
  /** Undefined: all calls are in the registers. */
  readonly mailbox: Mailbox | undefined;
  /** Puts a call that has ended into the digest and the trace. */
  recordCall(thread: OtherThread, beganUs: number, call: number, result: number): void;
  addThread(tid: number): void;
  /** Returns the descriptor's number. */
  install(descriptor: Descriptor, thread: OtherThread): number;
  randomBytes(length: number): Uint8Array;
  signal(signal: number, thread?: OtherThread): void;
  /** It has got SIGXCPU. Throws HostLimit. */
  usedCpuSecond(): void;
  end(status: ExitStatus): void;
}
