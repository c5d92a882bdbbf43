// sim/linux/debugger/gdb-server.ts: answers Delve's requests about one process, as LLDB's debugserver would. It refuses all
// that would change the process. The packets are those of LLDB's "GDB Remote Protocol Extensions".
import type {GoTable} from '../executable/go-table.ts';
import {HOST} from '../processors/processors.ts';
import type {ExitStatus, Supervision} from '../supervision.ts';
import type {DebuggedTracee, Stop} from './debugged-tracee.ts';
import type {GdbConnection} from './gdb-connection.ts';
import {ProcessView} from './process-view.ts';

const {registers: REGISTERS} = HOST.debugging;
/** Delve prints an error as it is. */
const REFUSAL = {
  write: 'E (a recorded run cannot be changed)',
  breakpoint: 'E (that is no code of Go)',
  watchpoint: 'E (this processor has no watchpoint for that)',
} as const;
/** Delve takes SIGSTOP for its own interruption. */
const SIGNAL = {breakpoint: '05', step: '05', interrupt: '13'} as const;
const KILLED = 'X09';

const FIXED_ANSWERS: Readonly<Record<string, string>> = {
  QStartNoAckMode: 'OK',
  QThreadSuffixSupported: 'OK',
  QListThreadsInStopReply: 'OK',
  qSupported: 'PacketSize=20000',
  qsThreadInfo: 'l',
  M: REFUSAL.write,
  X: REFUSAL.write,
  P: REFUSAL.write,
  G: REFUSAL.write,
};

const hex = (value: number): string => value.toString(16);
const escaped = (bytes: Buffer): string =>
  bytes.toString('latin1').replace(/[#$}*]/g, (byte) => `}${String.fromCharCode(byte.charCodeAt(0) ^ 0x20)}`);

/** The name of a packet, and the hexadecimal numbers after it. */
function parse(packet: string): {readonly name: string; readonly numbers: readonly number[]} {
  const [name = ''] = /^(?:qRegisterInfo|qThreadStopInfo|qXfer:auxv|vCont;[a-z]|[qQv]\w+|[Zz]\d|.)/.exec(packet) ?? [];
  const texts = packet.slice(name.length).split(/;thread:|[,:;]/);
  return {name, numbers: texts.filter((text) => text !== '').map((text) => Number.parseInt(text, 16))};
}

export interface Debuggee {
  readonly process: Supervision;
  readonly tracee: DebuggedTracee;
  readonly table: GoTable;
}

export class GdbServer {
  private readonly connection: GdbConnection;
  private readonly debuggee: Debuggee;
  private readonly onShown: (nowUs: number) => void;
  private isFirstStop = true;

  /** `onShown`: the user is about to see a stop. Most stops are not shown, such as those with a false condition. */
  constructor(connection: GdbConnection, debuggee: Debuggee, onShown: (nowUs: number) => void) {
    this.connection = connection;
    this.debuggee = debuggee;
    this.onShown = onShown;
  }

  /** Returns when the debugger lets the process go on, or has left. */
  serve(stop: Stop, nowUs: number): void {
    const {connection, debuggee} = this;
    const view = new ProcessView(debuggee.process, debuggee.table, nowUs);
    let isShown = this.isFirstStop;
    if (!this.isFirstStop) connection.send(this.stopPacket(stop) + this.details(stop, view));
    for (let packet = connection.receive(); packet !== undefined; packet = connection.receive()) {
      const {name, numbers} = parse(packet);
      if (name === 'vCont;s') debuggee.tracee.requestStep(numbers[0] ?? stop.tid);
      if (name.startsWith('vCont;')) break;
      if (name === 'k' || name === 'D') {
        connection.send(name === 'k' ? KILLED : 'OK');
        connection.isClosed = true;
      }
      // Only for a stop that it shows does Delve ask where the other threads are, or read registers after a step.
      if (!isShown && name === 'p' && (numbers[1] !== stop.tid || this.isOnlyStep(stop))) {
        isShown = true;
        this.onShown(nowUs);
      }
      if (name === 'QStartNoAckMode') connection.acknowledge();
      // `?` is Delve's heartbeat during a long wait, and has crossed the stop.
      if (name !== '?') connection.send(this.answer(name, numbers, stop, view));
    }
    this.isFirstStop = false;
    if (connection.isClosed) debuggee.tracee.removeAll();
  }

  private isOnlyStep({reason, watched}: Stop): boolean {
    return reason === 'step' && watched === undefined;
  }

  sendExit(status: ExitStatus): void {
    const number = hex('code' in status ? status.code : status.signal).padStart(2, '0');
    this.connection.send(`${'code' in status ? 'W' : 'X'}${number}`);
  }

  private answer(name: string, [first = 0, second = 0]: readonly number[], stop: Stop, view: ProcessView): string {
    const {tracee} = this.debuggee;
    const register = REGISTERS[first];
    switch (name) {
      case 'qRegisterInfo':
        return register === undefined ? 'E45' : describeRegister(first);
      case 'qProcessInfo':
        return `pid:${hex(tracee.pid)};`;
      case 'qXfer:auxv':
        return `l${escaped(view.auxiliaryVector())}`;
      // Delve would begin in any thread of this list.
      case 'qfThreadInfo':
        return `m${hex(stop.tid)}`;
      case 'qThreadStopInfo':
        return first === stop.tid ? this.stopPacket(stop) : `T00thread:${hex(first)};`;
      case 'p':
        return orError(() => register && view.register(second, register));
      case 'm':
        return orError(() => view.memory(first, second));
      case 'Z0':
        return tracee.addBreakpoint(first) ? 'OK' : REFUSAL.breakpoint;
      case 'z0':
        tracee.removeBreakpoint(first);
        return 'OK';
      case 'Z2':
      case 'Z3':
      case 'Z4': {
        const access = name === 'Z2' ? 'write' : 'any';
        return tracee.addWatchpoint({address: first, bytes: second, access}) ? 'OK' : REFUSAL.watchpoint;
      }
      case 'z2':
      case 'z3':
      case 'z4':
        tracee.removeWatchpoint(first);
        return 'OK';
      default:
        return FIXED_ANSWERS[name] ?? '';
    }
  }

  private stopPacket({tid, reason, watched}: Stop): string {
    const why = watched === undefined ? `reason:${reason};` : `reason:watchpoint;watch:${hex(watched)};`;
    return `T${SIGNAL[reason]}thread:${hex(tid)};${why}`;
  }

  /** They save Delve a request for each thread and each general register. */
  private details({tid}: Stop, view: ProcessView): string {
    const threads = this.debuggee.process.threads.map((one) => hex(one.tid));
    const values = REGISTERS.map((one, index) =>
      one.set === 'general' ? `${hex(index).padStart(2, '0')}:${view.register(tid, one).toString('hex')};` : '',
    );
    const stopped = Buffer.from(JSON.stringify([{tid}])).toString('hex');
    return `threads:${threads.join()};jstopinfo:${stopped};${values.join('')}`;
  }
}

function describeRegister(index: number): string {
  const offset = REGISTERS.slice(0, index).reduce((sum, {bytes}) => sum + bytes, 0);
  const {name, bytes = 0} = REGISTERS[index] ?? {};
  return `name:${name};bitsize:${bytes * 8};offset:${offset};`;
}

/** A debugger follows any pointer, also a wrong one. */
function orError(read: () => Buffer | undefined): string {
  try {
    return read()?.toString('hex') ?? 'E01';
  } catch {
    return 'E0e';
  }
}
