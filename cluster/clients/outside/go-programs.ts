// cluster/clients/outside/go-programs.ts: the user's Go programs in the virtual world, as clients of the cluster. Their calls go
// into the history, faults that are aimed at clients reach them, and the record says how they ended.

import type {Connection} from '../../../base/env/network.ts';
import {InputError} from '../../../base/input-error.ts';
import {type GoProgram, nameOfProgram} from '../../../history/go-program.ts';
import {noteOf} from '../../../history/notes.ts';
import {PROGRAM, PROGRAM_OUTPUT_MAX} from '../../../history/program-log.ts';
import type {ClientPayload} from '../../../server-core/api/payloads.ts';
import {isOfEarlierVersion} from '../../control/faults/operator-calls.ts';
import type {BinaryProgram} from '../../engines/binary/binary-program.ts';
import {needsBinary} from '../../engines/binary/program-file.ts';
import type {UserProcess} from '../../engines/binary/user-process.ts';
import {SimulatedCluster} from '../../engines/simulated/simulated-cluster.ts';
import type {CallId, FaultedProgram, Replicas} from '../../evidence/program-activity.ts';
import type {ClusterPort, Signal} from '../../port.ts';
import {TLS_PORTS} from '../../setup/member-tls.ts';
import type {GateTap} from './gate.ts';
import type {OutsideHistory} from './history.ts';
import {ProgramConnections} from './program-connections.ts';
import {REQUEST_LIMIT, RequestLimit} from './request-limit.ts';
import {withRootPassword} from './root-password.ts';

/** A line of output with this text marks its moment. Loggers put their own text in front of it. */
const MARK = /etcdsim: mark (.+)/;
const MARK_LENGTH_MAX = 200;
/** Machines that a run may add later. */
const RESERVED = /^(?:[bcm]\d+|(?:backup|etcdctl|t\d+)-\d+|end(?:-of-run)?|faults|localhost|outside|status|tools)$/;

export interface ProgramStart {
  /** Of its machine. */
  readonly name: string;
  readonly program: GoProgram;
  /** Those in ETCDCTL_ENDPOINTS. */
  readonly members: readonly string[];
  /** Its exit code is no part of the verdict. */
  readonly mayFail?: boolean;
}

/** /version, /health and /metrics show nothing of how a program copes with faults. */
const isRequest = (payload: ClientPayload): boolean =>
  payload.kind === 'call' || payload.kind === 'open' || (payload.kind === 'http' && /^\/v[23]/.test(payload.path));

export class GoPrograms implements FaultedProgram, Replicas {
  readonly replicas: Replicas = this;
  /** Of a service. It is asked whenever a process has ended by itself; true: that is no failure. */
  supervisor: {excuses(process: UserProcess): boolean} | undefined;
  /** Why the run says nothing: a program needs what the virtual world lacks. */
  obstacle: InputError | undefined;
  /** Requests of all processes to the v2 or v3 API. A connection with TLS counts as one. */
  callCount = 0;
  /** The machines of the programs. */
  readonly hosts = new Set<string>();
  private readonly port: SimulatedCluster;
  private readonly binaries: BinaryProgram;
  private readonly history: OutsideHistory;
  private readonly recorded: GateTap;
  /** The latest process of each machine. */
  private readonly processes = new Map<string, UserProcess>();
  /** How each was started, and how many faults keep it down. */
  private readonly starts = new Map<string, ProgramStart>();
  private readonly downCounts = new Map<string, number>();
  /** The processes that have dialled a member, with their numbers. */
  private readonly clients = new Map<UserProcess, number>();
  private readonly connections: ProgramConnections;
  /** The processes that must not fail. */
  private readonly judged = new Set<UserProcess>();
  private readonly limits = new WeakMap<UserProcess, RequestLimit>();
  /** The processes whose output already says that they are slowed down, and those that SIGSTOP has stopped. */
  private readonly slowed = new WeakSet<UserProcess>();
  private readonly stopped = new WeakSet<UserProcess>();
  /** The one in the record: the first that has failed, or else the last that has started. */
  private shown: {readonly process: UserProcess; readonly endedUs?: number} | undefined;

  /** Throws InputError if the members are no binaries on the virtual clock. `name`: of a program, for that message. */
  constructor(port: ClusterPort, history: OutsideHistory, name: string) {
    if (!(port instanceof SimulatedCluster) || port.binaries === undefined) throw needsBinary(name);
    this.port = port;
    this.binaries = port.binaries;
    this.history = history;
    this.recorded = withRootPassword(port.recorder, port.isObserved ? history : undefined);
    this.connections = new ProgramConnections(port, this);
  }

  /** Does nothing if a program has this machine already. Throws InputError if something else has. */
  addMachine(name: string): void {
    if (this.hosts.has(name)) return;
    if (RESERVED.test(name) || [...this.port.network.hostNames].includes(name))
      throw new InputError(`etcdsim uses the host name ${name} itself; give the program another name`);
    this.binaries.addUserMachine(name);
    this.hosts.add(name);
  }

  /** Throws InputError. */
  start(start: ProgramStart): UserProcess {
    const {name, program, members, mayFail = false} = start;
    const {port} = this;
    if (this.processes.get(name)?.ended.ready() === false)
      throw new InputError(`a program with the name ${name} is running; give this one another name`);
    this.addMachine(name);
    const process: UserProcess = this.binaries.startUser(name, {
      program,
      endpoints: members.map((member) => port.urls(member).clientUrl),
      printed: (line) => this.noteMark(line),
      dialled: (connection) => this.dialled(process, connection),
      isExcused: () => this.supervisor?.excuses(process) === true,
      hasReachedEtcd: () => this.callCount > 0,
      ended: () => this.ended(process),
    });
    this.processes.set(name, process);
    this.starts.set(name, start);
    if (!mayFail) this.judged.add(process);
    if (!mayFail && this.shown?.process.hasFailed !== true) this.shown = {process};
    return process;
  }

  /** The latest one of this machine. */
  processOf(name: string): UserProcess | undefined {
    return this.processes.get(name);
  }

  /** Has a process failed that must not? */
  get hasFailure(): boolean {
    return this.shown?.process.hasFailed === true;
  }

  /** False also while a fault keeps it down. */
  hasEnded(name: string): boolean {
    return this.processes.get(name)?.ended.ready() === true && (this.downCounts.get(name) ?? 0) === 0;
  }

  /** Does nothing while it runs, or while a fault keeps it down. */
  startAgain(name: string): void {
    const start = this.starts.get(name);
    if (start !== undefined && this.hasEnded(name)) this.start(start);
  }

  takeDown(name: string, how: 'kill' | 'power-off'): () => void {
    const {downCounts} = this;
    // A test that has ended stays so, and a service is about to be restarted.
    const wasWanted = this.processes.has(name) && (!this.hasEnded(name) || this.supervisor !== undefined);
    if (!wasWanted) return () => undefined;
    downCounts.set(name, (downCounts.get(name) ?? 0) + 1);
    if (how === 'kill') this.signal(name, 'SIGKILL');
    else this.port.machines.machine(name).powerOff();
    return () => {
      downCounts.set(name, (downCounts.get(name) ?? 1) - 1);
      this.startAgain(name);
    };
  }

  /** Does nothing if the program does not run. */
  signal(name: string, signal: Signal): void {
    const running = this.processes.get(name);
    if (running === undefined || running.ended.ready()) return;
    const {machine, process} = running;
    // What it does while it shuts down is no recovery, and no failure to recover.
    if (signal === 'SIGTERM') this.endRules(running);
    if (signal === 'SIGSTOP') this.stopped.add(running);
    if (signal === 'SIGCONT') this.stopped.delete(running);
    if (signal === 'SIGTERM') process.terminate();
    else if (signal === 'SIGSTOP') machine.pause();
    else if (signal === 'SIGCONT') machine.resume();
    else machine.kill();
  }

  setPaused(isPaused: boolean, replica: string | undefined): void {
    const running = [...this.clients.keys()].filter(({ended}) => !ended.ready()).map(({machine}) => machine.name);
    for (const name of replica === undefined ? running : [replica]) this.signal(name, isPaused ? 'SIGSTOP' : 'SIGCONT');
  }

  hold(call: CallId): () => void {
    return this.connections.hold(call);
  }

  cut(c: number): void {
    this.connections.cut(c);
  }

  refuse(call: CallId): void {
    this.connections.refuse(call);
  }

  /** Gives the recorder what the program has printed so far, and how it has ended. */
  record(): void {
    if (this.shown === undefined) return;
    const {process, endedUs} = this.shown;
    const {program, output, exit} = process;
    this.port.recorder.program = {
      command: [nameOfProgram(program), ...program.args],
      ...(endedUs === undefined ? {} : {endedUs}),
      ...exit,
      ...(process.unsupported.size > 0 && {unsupported: [...process.unsupported]}),
      output: output.text.slice(-PROGRAM_OUTPUT_MAX),
    };
  }

  private noteMark(line: string): void {
    const text = MARK.exec(line)?.[1]?.slice(0, MARK_LENGTH_MAX);
    if (text !== undefined) this.port.recorder.event(noteOf(this.port.nowUs(), PROGRAM, {kind: 'mark', text}));
  }

  private dialled(process: UserProcess, socket: Connection): Connection {
    const {port, recorded, clients} = this;
    const member = port.memberAt(socket.remoteAddress);
    if (member === undefined) return socket;
    const number = clients.getOrInsertComputed(process, () => clients.size);
    if (port.network.targetOf(socket.remoteAddress) === `${member}:${TLS_PORTS.client}`) {
      this.callCount++;
      return socket;
    }
    const {c, connection} = this.connections.add(socket, member, {
      machine: process.machine,
      number,
      tap: {
        sent: (line, to, payload) => {
          if (isRequest(payload)) this.callCount++;
          this.limit(process);
          recorded.sent(line, to, payload);
        },
        received: (line, from, payload) => recorded.received(line, from, payload),
      },
      unreadable: (reason) => {
        const advice = reason.includes('TLS') ? '; for that, add --cert-file and --key-file, and use localhost' : '';
        process.refuse(`its requests to ${member} cannot be read, because ${reason}${advice}`);
      },
    });
    this.history.joined(c, number);
    return connection;
  }

  private limit(process: UserProcess): void {
    const {port, limits, slowed} = this;
    const limit = limits.getOrInsertComputed(process, () => new RequestLimit());
    if (isOfEarlierVersion({port}) || !limit.isExceeded(port.nowUs())) return;
    const rate = REQUEST_LIMIT.perSecond;
    if (!slowed.has(process)) process.say(`it keeps sending more than ${rate} messages a second, and is slowed down`);
    slowed.add(process);
    // In events of their own, because the caller is one of its system calls.
    port.at(port.nowUs(), () => {
      if (!process.ended.ready()) process.machine.pause();
    });
    port.at(port.nowUs() + REQUEST_LIMIT.pauseUs, () => {
      if (!process.ended.ready() && !this.stopped.has(process)) process.machine.resume();
    });
  }

  private endRules(process: UserProcess): void {
    const number = this.clients.get(process);
    if (number !== undefined) this.port.machines.clients.rules.ended(number);
  }

  private ended(process: UserProcess): void {
    this.endRules(process);
    const {recorder} = this.port;
    const atUs = this.port.nowUs();
    const number = this.clients.get(process);
    if (number !== undefined) this.connections.ended(number);
    for (const what of process.unsupported)
      recorder.event({kind: 'note', atUs, member: PROGRAM, text: `${what} is not supported, and gave an error`});
    this.obstacle ??= process.obstacle;
    const isFirstFailure = this.judged.has(process) && process.hasFailed && this.shown?.process.hasFailed !== true;
    if (isFirstFailure || this.shown?.process === process) this.shown = {process, endedUs: atUs};
    this.record();
  }
}
