// cluster/engines/binary/user-process.ts: one process of a user's Go program, on a machine of its own next to real members.
import {constants} from 'node:os';
import {posix} from 'node:path';
import type {Connection} from '../../../base/env/network.ts';
import {Promised} from '../../../base/env/sync.ts';
import type {InputError} from '../../../base/input-error.ts';
import {hasOnlyRaced} from '../../../history/findings/race-report.ts';
import {type GoProgram, nameOfProgram} from '../../../history/go-program.ts';
import type {ProgramLog} from '../../../history/program-log.ts';
import {SIG} from '../../../sim/linux/calls/abi.ts';
import {SYSTEM_PATH} from '../../../sim/linux/calls/calls-paths.ts';
import {framesOf} from '../../../sim/linux/executable/go-table.ts';
import {type LinuxProcess, startLinuxProcess} from '../../../sim/linux/linux-process.ts';
import {ANOTHER_PROCESS, type ExitStatus, type LinuxSpec, PROGRAMS_FOLDER} from '../../../sim/linux/supervision.ts';
import {CannotSupervise} from '../../../sim/linux/tracing/native.ts';
import {ThreadSpins} from '../../../sim/linux/tracing/thread.ts';
import type {Machine} from '../../../sim/machine.ts';
import type {ProcessEnd} from '../../../sim/process.ts';
import {TLS_PORTS} from '../../setup/member-tls.ts';
import {functionSpecOfProgram} from './etcd-functions.ts';
import {ProcessOutput} from './process-output.ts';
import {cannotRunProgram, locateProgram, withoutEtcd} from './program-file.ts';
import type {RaceLog} from './race-log.ts';

const USUAL_VARIABLES = {HOME: '/tmp', PATH: PROGRAMS_FOLDER};

export interface UserProcessSpec extends Pick<LinuxSpec, 'beforeRun'> {
  readonly program: GoProgram;
  /** The client URLs of the members. */
  readonly endpoints: readonly string[];
  readonly races: RaceLog;
  printed(line: string): void;
  /** Returns what the program uses in place of a connection that it has dialled. */
  dialled(connection: Connection): Connection;
  /** It has ended by itself. True: that is no failure, whatever its status is. */
  isExcused(): boolean;
  /** Has any process of the run sent a request to a member? */
  hasReachedEtcd(): boolean;
  /** The last call, in the event in which it ends. */
  ended(): void;
}

/** Where tests look for etcd: its client port, those of its Procfile, and that of etcd 2. */
const USUAL_PORTS: Readonly<Record<number, number>> = {2379: 0, 22379: 1, 32379: 2, 4001: 0};

/** The member to which this port of the program's own machine leads, as 'host:port'. */
function forwarded(port: number, {localPorts, tls}: GoProgram, endpoints: readonly string[]): string | undefined {
  const index = localPorts?.includes(port) === true ? localPorts.indexOf(port) : USUAL_PORTS[port];
  const address = index === undefined ? undefined : endpoints[index % endpoints.length]?.replace(/^\w+:\/\//, '');
  return tls === undefined ? address : address?.replace(/\d+$/, String(TLS_PORTS.client));
}

/** Certificates for tests name localhost, and not our members. */
const TLS_ENDPOINTS = [2379, 22379, 32379].map((port) => `https://localhost:${port}`);

/** etcdctl refuses a flag that a variable sets too. */
const hasOwnEndpoints = (program: GoProgram): boolean =>
  nameOfProgram(program).startsWith('etcdctl') && program.args.some((word) => /^--endpoints($|=)/.test(word));

/** The exit code of a panic. */
const GO_PANIC = 2;

export class UserProcess {
  readonly machine: Machine;
  readonly program: GoProgram;
  readonly process: LinuxProcess;
  readonly output: ProcessOutput;
  readonly ended = new Promised<void>();
  /** Undefined: it runs, or etcdsim has killed it. */
  status: ExitStatus | undefined;
  /** It needs something that the virtual world lacks, so its run says nothing. */
  obstacle: InputError | undefined;
  /** What it has asked for, and got an error. */
  readonly unsupported = new Set<string>();
  /** The first address or name that it could not reach. */
  private unreachable: string | undefined;
  private isExcused = false;
  /** See ProgramLog. */
  private hasOnlyRaced: boolean | undefined;
  private readonly spec: UserProcessSpec;
  readonly path: string;

  /** Throws InputError if its file is missing. */
  constructor(machine: Machine, spec: UserProcessSpec) {
    const {program, endpoints, beforeRun, dialled} = spec;
    this.machine = machine;
    this.program = program;
    this.spec = spec;
    this.path = locateProgram(program);
    const watchRaces = spec.races.watch(machine.name, this.path);
    this.output = new ProcessOutput((line) => {
      if (watchRaces?.(line) === true) this.hasOnlyRaced ??= false;
      spec.printed(line);
    });
    const name = nameOfProgram(program);
    const urls = program.tls === undefined ? endpoints : TLS_ENDPOINTS.slice(0, endpoints.length);
    this.process = startLinuxProcess(machine, name, {
      path: this.path,
      argv: [name, ...program.args],
      variables: {
        ...USUAL_VARIABLES,
        ...(hasOwnEndpoints(program) ? {} : {ETCDCTL_ENDPOINTS: urls.join()}),
        ...program.variables,
      },
      files: installFiles(machine, program),
      isOfUser: true,
      guardsSelects: true,
      functions: () => functionSpecOfProgram(this.path),
      beforeRun,
      dialled,
      // A stored run of etcdsim 0.3.0 repeats only on the machine that it had then.
      ...(machine.kernel.version !== 1 && {
        isFullMachine: true,
        forward: (port: number) => forwarded(port, program, endpoints),
      }),
      unreachable: (what) => {
        this.unreachable ??= what;
      },
      spins: (addresses) => this.noteSpin(addresses),
      output: (text) => this.output.write(text),
      exited: (status) => {
        this.status = status;
      },
      unsupported: (what) => {
        this.unsupported.add(what);
        if (what === ANOTHER_PROCESS) this.refuse('it starts another process');
      },
    });
  }

  /** A data race is a finding of its own. */
  get hasFailed(): boolean {
    if (this.isExcused || this.hasOnlyRaced === true) return false;
    return this.status !== undefined && !('code' in this.status && this.status.code === 0);
  }

  get hasPanicked(): boolean {
    return (
      this.status !== undefined &&
      'code' in this.status &&
      this.status.code === GO_PANIC &&
      this.output.stack !== undefined
    );
  }

  /** Its status as a record has it. */
  get exit(): Pick<ProgramLog, 'exitCode' | 'signal' | 'hasOnlyRaced'> {
    const {status, hasOnlyRaced} = this;
    if (status === undefined || this.isExcused) return {};
    if ('code' in status) return {exitCode: status.code, ...(hasOnlyRaced !== undefined && {hasOnlyRaced})};
    const [name] = Object.entries(constants.signals).find(([, number]) => number === status.signal) ?? [];
    return {signal: name ?? `signal ${status.signal}`};
  }

  /** Adds a line of etcdsim to its output. */
  say(text: string): void {
    this.output.end();
    this.output.write(`etcdsim: ${text}\n`);
  }

  private noteSpin(addresses: readonly number[]): void {
    // An address without a name is in the code that counts the selects.
    const own = framesOf(this.path, addresses).find(({name}) => !/^(runtime\.|0x)/.test(name));
    this.say(`${own?.name ?? 'a goroutine'} keeps looping without ever blocking, as on a closed channel`);
  }

  /** SIGKILL, as a failure of the program. */
  failByKill(): void {
    this.status = {signal: SIG.KILL};
    this.machine.kill();
  }

  /** It is killed in an event of its own, because the caller may be one of its system calls. */
  refuse(reason: string): void {
    const {kernel, process} = this.machine;
    this.obstacle ??= cannotRunProgram(nameOfProgram(this.program), reason);
    kernel.at(kernel.nowUs, {traceId: kernel.nextTraceId(), fire: () => process?.finish({how: 'kill'})}, 0);
  }

  /** Must be called when the process of its machine has ended. False: the reason is a failure of etcdsim. */
  finish(end: ProcessEnd): boolean {
    const error = end.how === 'panic' && this.status === undefined ? end.error : undefined;
    const lacked = [...this.unsupported].find((what) => this.program.profile?.unsupported.includes(what) !== true);
    this.output.end();
    if (this.hasOnlyRaced !== undefined && this.status !== undefined && 'code' in this.status)
      this.hasOnlyRaced = hasOnlyRaced(this.status.code, this.output.text.split('\n'));
    this.isExcused = this.status !== undefined && this.spec.isExcused();
    if (error instanceof ThreadSpins) {
      const [innermost] = framesOf(this.path, error.addresses);
      this.refuse(`${innermost?.name} loops without a system call, so no other goroutine gets a turn`);
    } else if (error instanceof CannotSupervise) this.refuse(error.message);
    else if (this.hasFailed && lacked !== undefined) this.refuse(`it failed, and ${lacked} is not supported`);
    else if (this.hasFailed && this.unreachable !== undefined && !this.spec.hasReachedEtcd())
      this.obstacle ??= withoutEtcd(nameOfProgram(this.program), this.unreachable);
    this.spec.ended();
    this.ended.resolve();
    return error === undefined || this.obstacle !== undefined;
  }
}

/** Writes the program's files to its disk, and returns those for the folders of the system, which are on no disk. */
function installFiles({disk}: Machine, {files}: GoProgram): Map<string, Uint8Array> {
  const ofSystem = new Map<string, Uint8Array>();
  for (const [given, base64] of Object.entries(files)) {
    const path = posix.resolve('/', given);
    const bytes = new Uint8Array(Buffer.from(base64, 'base64'));
    if (SYSTEM_PATH.test(path)) ofSystem.set(path, bytes);
    // After a restart, the program finds what it has made of the file.
    else if (disk.peek(path) === undefined) disk.importFile(path, bytes);
  }
  return ofSystem;
}
