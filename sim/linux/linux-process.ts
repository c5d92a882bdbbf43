// sim/linux/linux-process.ts: a real Go program as the process of a Machine. Each of its threads is a fiber, so the
// kernel of the simulation chooses their order, and every fault of the machine, its disk and its network acts on them.
// Guarantee: the run is a pure function of the program's file, its arguments and the seed. The world's digest covers
// every emulated call with its result, and every byte that the program writes.

import {readFileSync} from 'node:fs';
import type {Digest} from '../../base/digest.ts';
import type {Disk} from '../../base/env/disk.ts';
import type {Env} from '../../base/env/env.ts';
import {Deadline, type Fiber, NEVER, sleepUs} from '../../base/env/fiber.ts';
import type {Connection} from '../../base/env/network.ts';
import type {HostLimit} from '../../base/input-error.ts';
import type {HostNames} from '../host-names.ts';
import type {Machine} from '../machine.ts';
import type {Process} from '../process.ts';
import {E, SIG} from './calls/abi.ts';
import type {CallName} from './calls/call-names.ts';
import {unsupported} from './calls/call-support.ts';
import {DESCRIPTOR_CALLS} from './calls/calls-descriptors.ts';
import {LOCK_CALLS} from './calls/calls-locks.ts';
import {PATH_CALLS} from './calls/calls-paths.ts';
import {PROCESS_CALLS} from './calls/calls-process.ts';
import {SOCKET_CALLS} from './calls/calls-sockets.ts';
import {isOutput} from './calls/outputs.ts';
import {debuggerOf} from './debugger/attach.ts';
import {Descriptor, Output} from './descriptors/descriptor.ts';
import {FileLocks} from './descriptors/file-locks.ts';
import {GivenFile} from './descriptors/files.ts';
import {OPTION_CALLS} from './descriptors/socket-options.ts';
import {ElfFile} from './executable/elf-file.ts';
import {hasRaceDetector, needsClockJitter} from './executable/go-build.ts';
import {tableOf} from './executable/go-table.ts';
import {setIntegers} from './executable/go-variables.ts';
import {FATAL_EXIT, FatalError} from './go-runtime/fatal-error.ts';
import {GoMonitor} from './go-runtime/go-monitor.ts';
import {dumpGoroutines} from './go-runtime/goroutine-dump.ts';
import {meterCall, meteredEnvironment} from './go-runtime/metering.ts';
import {mappingsBaseOf, separateTimers, withRaceSettings} from './go-runtime/race-detector.ts';
import {watchRecoveries} from './go-runtime/recoveries.ts';
import {guardSelects} from './go-runtime/select-guard.ts';
import {steadyRuntime} from './go-runtime/steady-runtime.ts';
import {ProcessInspection} from './process-inspection.ts';
import type {StartingProgram} from './processors/processor.ts';
import {HOST, NR, nameOfCall, numbersOf} from './processors/processors.ts';
import {
  type ExitStatus,
  type LinuxSpec,
  type OtherThread,
  type ProcessDebugger,
  type Supervision,
  type ThreadTraps,
  VIRTUAL_PID,
} from './supervision.ts';
import {limitBehind, limitData, requireCpuSecond, signalEachCpuSecond} from './tracing/host-limits.ts';
import {change, launch} from './tracing/launch.ts';
import {Mailbox} from './tracing/mailbox.ts';
import {sys} from './tracing/native.ts';
import {shareCore} from './tracing/one-core.ts';
import {PreparedCalls} from './tracing/prepared-calls.ts';
import {ProcessClock} from './tracing/process-clock.ts';
import {SharedMemory} from './tracing/shared-memory.ts';
import {ENDED, type Handler, NATIVE, Thread} from './tracing/thread.ts';
import type {Tracee} from './tracing/tracee.ts';
import {Breakpoints} from './traps/breakpoints.ts';
import {isFailedCall, withoutDescriptor} from './traps/file-errors.ts';
import {failpointIn, withReportedFailpoints} from './traps/gofail.ts';
import {trapsAtCall} from './traps/trap-action.ts';

const HANDLERS: (Handler | undefined)[] = Array.from({length: 512});
for (const calls of [PROCESS_CALLS, DESCRIPTOR_CALLS, LOCK_CALLS, PATH_CALLS, SOCKET_CALLS, OPTION_CALLS])
  for (const [name, handler] of Object.entries(calls))
    for (const call of numbersOf(name as CallName)) HANDLERS[call] = handler;

/** How far a process may be ahead of its machine when it makes a call. */
const AHEAD_US_MAX = 50;

/** A program has ended on its own, and not with exit code 0 or by SIGTERM. */
export class ProgramExited extends Error {
  override readonly name = 'ProgramExited';
  constructor(status: ExitStatus) {
    super('code' in status ? `exit code ${status.code}` : `signal ${status.signal}`);
  }
}

/** A running program, for the one who started it. */
export interface LinuxProcess {
  /** SIGTERM. Faults of the machine send the other signals. */
  terminate(): void;
  /** Ends the real process without an event in the world, which must not continue afterwards. */
  release(): void;
  /** The stacks of all goroutines. This releases the process. Undefined: it has not begun yet. */
  dump(): string | undefined;
}

/** Every Linux machine has it, so a program may count on it. */
const TEMPORARY_FOLDER = {path: '/tmp', permissions: 0o777};

/**
 * Starts the program on the machine. It ends as 'stop' after exit code 0 or SIGTERM, and otherwise as 'panic' with
 * ProgramExited, ThreadSpins or CannotSupervise. `delay`: what happens before its first instruction.
 */
export function startLinuxProcess(
  machine: Machine,
  label: string,
  spec: LinuxSpec,
  delay?: (env: Env) => Fiber<unknown>,
): LinuxProcess {
  machine.disk.setPermissions(TEMPORARY_FOLDER.path, TEMPORARY_FOLDER.permissions);
  let running: SupervisedProcess | undefined;
  const process = machine.start(label, function* (env): Fiber<void> {
    if (delay !== undefined) yield* delay(env);
    running = new SupervisedProcess(machine, process, env, withRaceSettings(spec));
    for (;;) yield NEVER;
  });
  const release = (): void => running?.release();
  process.beforeEnd = release;
  const terminate = (): void => (running === undefined ? machine.kill('SIGTERM') : running.signal(SIG.TERM));
  return {terminate, release, dump: () => running?.dump()};
}

/**
 * Features of the processor choose Go's hash function, the ciphers of TLS, and how the collector counts its work. Samples of
 * the heap draw random numbers.
 */
const STEADY_SETTINGS = ['cpu.all=off', 'memprofilerate=0'];
const USUAL_UMASK = 0o22;
const TICK_US = 1_000;
const INCARNATION_STRIDE = 0x3779_b9b1;

/**
 * With several Ps, Go's runtime has loops that wait for another thread without a system call. Asynchronous preemption
 * would need signals at arbitrary instructions. The resolver of the C library would read the host's files.
 */
function goEnvironment({variables = {}, failpoints = [], isMetered}: LinuxSpec, {kernel, meter}: Machine): string[] {
  const {GODEBUG: given, ...others} = withReportedFailpoints(variables, failpoints);
  const own = ['asyncpreemptoff=1', 'netdns=go', ...(kernel.version === 1 ? [] : STEADY_SETTINGS)];
  const metered = isMetered === true ? meteredEnvironment(meter) : undefined;
  const debug = [given ?? [], own, metered?.debug ?? []].flat().join(',');
  const all = {...others, ...metered?.variables, GOMAXPROCS: '1', GODEBUG: debug};
  return Object.entries(all).map(([name, text]) => `${name}=${text}`);
}

const starting = ({path, isBrief = false, isFullMachine = false}: LinuxSpec, isSteady: boolean): StartingProgram => ({
  file: () => tableOf(path)?.file ?? new ElfFile(readFileSync(path)),
  table: () => tableOf(path),
  isSteady,
  isBrief,
  isFullMachine,
});

class SupervisedProcess implements Supervision {
  readonly spec: LinuxSpec;
  readonly machine: Machine;
  readonly env: Env;
  readonly disk: Disk;
  readonly names: HostNames;
  readonly digest: Digest;
  readonly tracee: Tracee;
  readonly memory: SharedMemory;
  readonly clock: ProcessClock;
  readonly monitor: GoMonitor;
  readonly descriptors: (Descriptor | undefined)[];
  readonly threads: Thread[] = [];
  readonly futexes = new Map<number, OtherThread[]>();
  readonly bound = new Set<string>();
  readonly locks = new FileLocks();
  readonly unixSockets: Supervision['unixSockets'] = new Map();
  umask = USUAL_UMASK;
  directory: string;
  breakpoints: Breakpoints | undefined;
  readonly runtimeTraps: readonly ThreadTraps[];
  readonly debugger: ProcessDebugger | undefined;
  readonly prepared: PreparedCalls | undefined;
  readonly mailbox: Mailbox | undefined;
  private readonly process: Process;
  private readonly inspection = new ProcessInspection(this);
  private readonly leaveCore: () => void;
  private readonly tickPhaseUs: number;
  /** The moment of the last random bytes, and how many words it has given. */
  private readonly drawn = {atUs: -1, count: 0};
  private threadCount = 0;
  private cpuSeconds = 0;
  /** It has printed that the kernel refused it something, and this limit is set. */
  private suspectedLimit: HostLimit | undefined;
  private status: ExitStatus | undefined;
  private hasLoadedFunctions = false;
  private isReleased = false;

  constructor(machine: Machine, process: Process, env: Env, spec: LinuxSpec) {
    this.machine = machine;
    this.process = process;
    this.env = env;
    this.disk = env.disk;
    this.spec = spec;
    this.memory = new SharedMemory(mappingsBaseOf(spec.path));
    this.directory = spec.directory ?? '/';
    this.names = machine.names;
    this.digest = machine.kernel.digest;
    // Go's entropy source for FIPS needs a clock that moves between two readings.
    const needsJitter = needsClockJitter(spec.path, spec.variables?.['GODEBUG']);
    const isSteady = machine.kernel.version !== 1 && !needsJitter;
    process.drawsByTime = isSteady;
    const entropy = isSteady ? machine.entropy : undefined;
    this.clock = new ProcessClock(env.clock, this.memory.clockPage, entropy, spec.hasCoarseClock === true);
    this.tickPhaseUs = isSteady ? env.random.below(TICK_US) : 0;
    this.monitor = new GoMonitor(machine.kernel, isSteady && spec.savesWakeUps === true);
    const fatalError = new FatalError();
    const output = new Output((text) => {
      this.digest.text(text);
      this.suspectedLimit ??= limitBehind(text);
      const failpoint = failpointIn(text);
      if (failpoint !== undefined) return env.failpoints.armed ? env.failpoints.hit(failpoint) : undefined;
      spec.output(text);
      machine.log.reader?.(text);
      if (!fatalError.endsWith(text)) return machine.log.wait();
      this.end(FATAL_EXIT);
      return undefined;
    });
    const input = spec.input === undefined ? new Descriptor() : new GivenFile('/dev/stdin', Buffer.from(spec.input));
    this.descriptors = [input, output, output];
    this.debugger = debuggerOf(this);
    this.leaveCore = spec.keepsAllCores === true ? () => undefined : shareCore();
    try {
      if (needsJitter) this.clock.addJitter(this.randomBytes(8));
      const variables = goEnvironment(spec, machine);
      const launched = {...spec, variables, random: this.randomBytes(16), sharedFd: this.memory.fd};
      this.tracee = launch(launched, this.debugger?.traceeOf);
    } catch (error) {
      this.memory.close();
      this.leaveCore();
      throw error;
    }
    signalEachCpuSecond(this.tracee.pid);
    const isPatched = isSteady && spec.isBrief !== true;
    const table = isPatched ? tableOf(spec.path) : undefined;
    if (table !== undefined) change(this.tracee, steadyRuntime(table, spec.isOneOfMany === true));
    if (table !== undefined && hasRaceDetector(spec.path)) change(this.tracee, separateTimers(table));
    // The guard of `select` counts anew after each call, so it needs their stops.
    const mayDetour = table !== undefined && spec.guardsSelects !== true && this.memory.hasRoomForCalls;
    const detours = mayDetour ? HOST.runtime.callDetours?.(table) : undefined;
    if (detours !== undefined) {
      change(this.tracee, detours);
      this.prepared = new PreparedCalls(this);
      this.mailbox = new Mailbox(this.memory.clockPage);
      this.tracee.copies = this.mailbox;
    }
    if (spec.coverage !== undefined) this.loadBreakpoints();
    // After the breakpoints of coverage, which are written together with the code between them.
    if (spec.integers !== undefined) setIntegers(this.tracee, spec.path, spec.integers);
    change(this.tracee, HOST.runtime.hideHost(starting(spec, isPatched)));
    this.runtimeTraps = [
      spec.guardsSelects === true ? guardSelects(this) : undefined,
      machine.inspector.onRecovery && watchRecoveries(this, machine.inspector.onRecovery),
    ].filter((one) => one !== undefined);
    this.attachInspection();
    this.addThread(this.tracee.pid);
  }

  private attachInspection(): void {
    const {inspection, spec, tracee} = this;
    const {inspector, meter} = this.machine;
    inspector.process = inspection;
    if (spec.isMetered === true) meter.heap = inspection.heap;
    // The race detector maps terabytes, of which it uses little.
    if (inspector.memoryBytesMax !== undefined && !hasRaceDetector(spec.path))
      limitData(tracee.pid, inspection.dataBytes() + inspector.memoryBytesMax);
  }

  private loadBreakpoints(): void {
    if (this.hasLoadedFunctions) return;
    this.hasLoadedFunctions = true;
    const functions = this.spec.functions?.();
    this.breakpoints = functions && new Breakpoints(this, functions);
  }

  addThread(tid: number): void {
    const thread = new Thread(this, tid, VIRTUAL_PID + this.threadCount++);
    this.threads.push(thread);
    this.env.spawn(`thread ${thread.id}`, this.run(thread));
  }

  private *run(thread: Thread): Fiber<void> {
    const {clock, env, prepared, spec} = this;
    const {traps} = this.machine;
    for (let result = NATIVE; result !== ENDED;) {
      // A fault can pause the process within one of its own calls, and that holds only fibers that wait.
      if (this.process.isPaused) yield* sleepUs(env.clock, 1);
      spec.beforeRun?.();
      if (this.isReleased) return;
      this.debugger?.beforeRun(thread);
      const isArmed = traps.armed.length > 0;
      if (isArmed || traps.stalls.length > 0) this.loadBreakpoints();
      this.breakpoints?.followTraps();
      clock.publish(isArmed && this.breakpoints === undefined);
      if (!this.isFarAhead()) prepared?.allow(thread);
      const call = thread.continueWith(result);
      if (call === undefined) return;
      clock.collect();
      if (typeof call !== 'number') {
        yield* call;
        result = NATIVE;
        continue;
      }
      const {nowUs} = clock;
      if (this.isFarAhead()) {
        const caughtUp = new Deadline(env.clock, nowUs);
        while (!caughtUp.ready()) yield caughtUp;
        if (this.isReleased) return;
      }
      if (traps.armed.length > 0) yield* trapsAtCall(thread, call, 'before');
      if (this.isReleased) return;
      const fd = thread.args[0] | 0;
      const isVisible = clock.isSteady && isOutput(call, this.descriptors[fd]);
      if (isVisible) spec.onOutput?.(this.machine.kernel.nowUs, call);
      const outcome = isFailedCall(thread, call)
        ? E.IO
        : (withoutDescriptor(thread, call) ??
          HANDLERS[call]?.(thread, thread.args) ??
          unsupported(thread, `system call ${nameOfCall(call)}`));
      // A call that waits can change its descriptor both before and after other threads run.
      if (typeof outcome !== 'number') prepared?.outdate(fd);
      result = typeof outcome === 'number' ? outcome : yield* outcome;
      prepared?.outdate(fd);
      if (spec.isMetered === true) meterCall(this, call, fd, result);
      if (clock.isSteady && !this.isReleased) clock.passCall(isVisible);
      if (traps.armed.length > 0 && !this.isReleased) yield* trapsAtCall(thread, call, 'after');
      this.recordCall(thread, nowUs, call, result);
    }
  }

  /** Its next call must wait for the machine's clock. */
  private isFarAhead(): boolean {
    return this.clock.nowUs > this.clock.machineUs + AHEAD_US_MAX;
  }

  recordCall(thread: OtherThread, beganUs: number, call: number, result: number): void {
    const {digest, env} = this;
    digest.u32(beganUs);
    digest.u32(thread.id * HANDLERS.length + call);
    digest.u32(result);
    if (env.trace.enabled) env.trace.event(`thread ${thread.id}: ${nameOfCall(call)} = ${shown(result)}`);
  }

  install(descriptor: Descriptor, thread: Thread): number {
    this.inspection.opens(descriptor, thread);
    const free = this.descriptors.indexOf(undefined);
    const fd = free < 0 ? this.descriptors.length : free;
    this.descriptors[fd] = descriptor;
    this.prepared?.follow(fd, descriptor);
    return fd;
  }

  randomBytes(length: number): Uint8Array {
    const ints = Int32Array.from({length: (length + 3) >> 2}, () => this.randomInt());
    return new Uint8Array(ints.buffer, 0, length);
  }

  /** With a steady clock, an added call of getrandom changes only what the same microsecond draws after it. */
  private randomInt(): number {
    const {clock, drawn} = this;
    if (!clock.isSteady) return this.env.random.int32();
    if (drawn.atUs !== clock.nowUs) Object.assign(drawn, {atUs: clock.nowUs, count: 0});
    // Negative indexes, because the clock page has the first ones. A machine's clock begins again after a power cut.
    return this.machine.entropy.at(drawn.atUs + this.process.id * INCARNATION_STRIDE, -++drawn.count);
  }

  tickBefore(machineUs: number): number {
    return machineUs - ((machineUs + this.tickPhaseUs) % TICK_US);
  }

  accepts(port: number): void {
    this.spec.accepts?.(port);
  }

  dialled(connection: Connection): Connection {
    return this.spec.dialled?.(connection) ?? connection;
  }

  /** The thread is stopped, so the signal arrives at a known instruction: where the thread continues. */
  signal(signal: number, thread: OtherThread | undefined = this.threads[0]): void {
    if (this.isReleased || thread === undefined) return;
    sys(NR.tgkill, this.tracee.pid, thread.tid, signal);
    thread.wake(false, E.INTR);
  }

  usedCpuSecond(): void {
    requireCpuSecond(++this.cpuSeconds);
    this.spec.usedCpu?.(this.cpuSeconds);
    this.machine.inspector.onCpuSecond?.();
  }

  end(status: ExitStatus): void {
    const isClean = 'code' in status ? status.code === 0 : status.signal === SIG.TERM;
    if (!isClean && this.suspectedLimit !== undefined) throw this.suspectedLimit;
    this.status = status;
    this.spec.exited?.(status);
    if (isClean) this.process.finish({how: 'stop'});
    else this.process.panic('main', new ProgramExited(status));
  }

  dump(): string | undefined {
    const thread = this.threads.find(({isInCall}) => isInCall);
    const text = this.isReleased || thread === undefined ? undefined : dumpGoroutines(thread);
    this.release();
    return text;
  }

  release(): void {
    if (this.isReleased) return;
    this.isReleased = true;
    this.debugger?.beforeEnd(this.process.ended, this.status);
    this.breakpoints?.release();
    this.machine.meter.heap = undefined;
    this.machine.inspector.process = undefined;
    this.tracee.kill();
    this.memory.close();
    this.leaveCore();
  }
}

const shown = (result: number): string => (result === NATIVE ? 'native' : result === ENDED ? 'ended' : String(result));
