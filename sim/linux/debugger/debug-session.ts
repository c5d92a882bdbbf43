// sim/linux/debugger/debug-session.ts: one run under a debugger: it goes to the first stop, hands that process to the
// debugger, and follows it to its end.
import type {ProcessEnd} from '../../process.ts';
import {SIG} from '../calls/abi.ts';
import {tableOf} from '../executable/go-table.ts';
import type {ExitStatus, OtherThread, ProcessDebugger, Supervision} from '../supervision.ts';
import {Tracee} from '../tracing/tracee.ts';
import {DebuggedTracee, type Stop} from './debugged-tracee.ts';
import {GdbConnection} from './gdb-connection.ts';
import {type Debuggee, GdbServer} from './gdb-server.ts';

/** Looking for Ctrl-C costs a system call, so it is done only before every so many turns of a thread. */
const TURNS_PER_POLL = 32;

/** `programs`: all on which a program of the user runs. */
export type Machines = readonly string[] | 'programs';

/** Where the debugger begins. It is in the first of these machines that gets there. */
export type StopPlace = {readonly machines: Machines; readonly fromUs: number} & (
  | {readonly at: 'time'}
  /** The first instruction of a process. */
  | {readonly at: 'start'}
  /** A fault is about to stall a goroutine, or to end the process at a function. */
  | {readonly at: 'fault'}
  /** `functions`: a regular expression for their names. */
  | {readonly at: 'call'; readonly functions: string; readonly untilUs: number}
);

/** One process of a run. Times are those of the world. */
export interface Lifetime {
  readonly machine: string;
  readonly path: string;
  readonly isOfUser: boolean;
  readonly fromUs: number;
  /** Undefined: it still runs. */
  untilUs?: number;
  /** Undefined: it runs, or has run until the end of the run. */
  how?: ProcessEnd['how'] | undefined;
}

export const isOn = (machines: Machines, {machine, isOfUser}: Lifetime): boolean =>
  machines === 'programs' ? isOfUser : machines.includes(machine);

export interface SessionHost {
  /** The first stop is reached. Returns the port on which the debugger listens, when it does. */
  reached(process: Lifetime, nowUs: number): number;
  /** The user is about to see a later stop. */
  stopped(process: Lifetime, nowUs: number): void;
  /** The debugged process has ended. `next`: the one after it on its machine. */
  ended(process: Lifetime, next: Lifetime | undefined): void;
}

interface Candidate extends Debuggee {
  readonly lifetime: Lifetime;
}

interface Connected {
  readonly debuggee: Candidate;
  readonly connection: GdbConnection;
  readonly server: GdbServer;
  status?: ExitStatus | undefined;
}

export class DebugSession {
  readonly lifetimes: Lifetime[] = [];
  private readonly place: StopPlace;
  private readonly host: SessionHost;
  /** The processes in which the first stop may still be. */
  private readonly candidates = new Set<Candidate>();
  /** Those of them that have breakpoints for it. */
  private readonly armed = new Set<Candidate>();
  private connected: Connected | undefined;
  private turnCount = 0;

  constructor(place: StopPlace, host: SessionHost) {
    this.place = place;
    this.host = host;
  }

  get hasReachedStop(): boolean {
    return this.connected !== undefined;
  }

  /** For withDebugger(). */
  readonly attach = (process: Supervision): ProcessDebugger => {
    const {machine, spec} = process;
    const {path, isOfUser = false} = spec;
    const lifetime: Lifetime = {machine: machine.name, path, isOfUser, fromUs: machine.kernel.nowUs};
    this.lifetimes.push(lifetime);
    if (this.connected?.debuggee.lifetime.machine === machine.name) this.reportEnd(lifetime);
    let candidate: Candidate | undefined;
    return {
      traceeOf: (pid) => {
        candidate = this.candidateFor(process, lifetime, pid);
        return candidate?.tracee ?? new Tracee(pid);
      },
      beforeRun: (thread) => candidate && this.beforeRun(candidate, thread),
      beforeFault: ({tid}) => {
        if (candidate !== undefined && this.isDue(candidate, 'fault')) this.begin(candidate, tid);
      },
      beforeEnd: (end, status) => {
        // Nothing has changed in it since it last ran.
        const [first] = process.threads;
        const wasDue = candidate !== undefined && this.isDue(candidate, 'time') && first !== undefined;
        // The moment of a restart belongs to the next process.
        const hasPassed = end === undefined || machine.kernel.nowUs > this.place.fromUs;
        if (candidate && wasDue && hasPassed) this.begin(candidate, first.tid);
        Object.assign(lifetime, {untilUs: machine.kernel.nowUs, how: end?.how});
        if (candidate !== undefined) this.candidates.delete(candidate);
        if (this.connected !== undefined && this.connected.debuggee === candidate) this.connected.status = status;
      },
    };
  };

  /** Must be called when the run has ended. */
  finish(): void {
    this.reportEnd(undefined);
  }

  private candidateFor(process: Supervision, lifetime: Lifetime, pid: number): Candidate | undefined {
    const {machines, at, fromUs} = this.place;
    const isLate = at === 'time' && lifetime.fromUs > fromUs;
    const mayStop = this.connected === undefined && isOn(machines, lifetime) && !isLate;
    const table = mayStop ? tableOf(lifetime.path) : undefined;
    if (table === undefined) return undefined;
    const candidate = {process, lifetime, table, tracee: new DebuggedTracee(pid, table)};
    candidate.tracee.onStop = (stop) => this.stopped(candidate, stop);
    this.candidates.add(candidate);
    return candidate;
  }

  private isDue(candidate: Candidate, at: StopPlace['at']): boolean {
    const {place} = this;
    return place.at === at && this.candidates.has(candidate) && nowOf(candidate) >= place.fromUs;
  }

  private beforeRun(candidate: Candidate, {tid}: OtherThread): void {
    const {connected, place} = this;
    if (connected?.debuggee === candidate) return this.beforeDebuggedRun(connected, tid);
    if (this.isDue(candidate, 'time') || this.isDue(candidate, 'start')) return this.begin(candidate, tid);
    if (place.at !== 'call' || !this.isDue(candidate, 'call')) return;
    if (nowOf(candidate) > place.untilUs) this.dropCandidates();
    else if (!this.armed.has(candidate)) this.arm(candidate, new RegExp(place.functions));
  }

  private arm(candidate: Candidate, functions: RegExp): void {
    const {table, tracee} = candidate;
    this.armed.add(candidate);
    for (const {name, address} of table.functions)
      if (functions.test(name) && table.framesAt(address).at(-1)?.file !== '<autogenerated>')
        tracee.addBreakpoint(address);
  }

  private dropCandidates(): void {
    for (const {tracee} of this.candidates) tracee.removeAll();
    this.candidates.clear();
  }

  private beforeDebuggedRun({debuggee: {tracee}, connection}: Connected, tid: number): void {
    tracee.endStepIntoCall();
    if (connection.isClosed || ++this.turnCount % TURNS_PER_POLL !== 0) return;
    if (connection.takeInterrupt()) tracee.stop({tid, reason: 'interrupt'});
    else if (connection.isClosed) tracee.removeAll();
  }

  private stopped(candidate: Candidate, stop: Stop): void {
    if (this.connected === undefined) this.begin(candidate, stop.tid);
    else this.connected.server.serve(stop, nowOf(candidate));
  }

  private begin(debuggee: Candidate, tid: number): void {
    const {host, place} = this;
    const {lifetime} = debuggee;
    const nowUs = place.at === 'time' ? place.fromUs : nowOf(debuggee);
    this.dropCandidates();
    const connection = new GdbConnection(host.reached(lifetime, nowUs));
    const server = new GdbServer(connection, debuggee, (atUs) => host.stopped(lifetime, atUs));
    this.connected = {debuggee, connection, server};
    server.serve({tid, reason: 'interrupt'}, nowUs);
  }

  /** That waits for the next process, so that the user learns where to go on before the debugger's prompt returns. */
  private reportEnd(next: Lifetime | undefined): void {
    if (this.connected === undefined) return;
    const {connection, server, debuggee, status} = this.connected;
    connection.takeInterrupt();
    if (connection.isClosed) return;
    this.host.ended(debuggee.lifetime, next);
    server.sendExit(status ?? (debuggee.lifetime.how === undefined ? {code: 0} : {signal: SIG.KILL}));
    connection.isClosed = true;
  }
}

const nowOf = ({process}: Debuggee): number => process.machine.kernel.nowUs;
