// sim/linux/calls/calls-process.ts: system calls about threads, signals, time and the identity of the machine.

import type {Fiber} from '../../../base/env/fiber.ts';
import {removeItem} from '../../../base/remove-item.ts';
import {hasRaceDetector} from '../executable/go-build.ts';
import {HOST} from '../processors/processors.ts';
import {ANOTHER_PROCESS, type OtherThread, type Supervision, USER_ID, VIRTUAL_PID} from '../supervision.ts';
import {ENDED, type Handler, type Thread} from '../tracing/thread.ts';
import {TRANSFER_BYTES_MAX} from '../tracing/tracee.ts';
import {E, getWord, SIG, words} from './abi.ts';
import {answer, give, type Handlers, unknownOption, unsupported} from './call-support.ts';

const FUTEX = {WAIT: 0, WAKE: 1, WAIT_BITSET: 9, WAKE_BITSET: 10, COMMAND: 0x7f, REALTIME: 256} as const;
const RLIMIT = {STACK: 3, NOFILE: 7} as const;
const CLOCK_REALTIME = 0;
const PR_SET_VMA = 0x53564d41;
const YIELD_US = 20;
const UTS_FIELD_BYTES = 65;

function readDurationUs({process}: Thread, address: number): number {
  const time = process.tracee.peekInts(address, 16);
  return getWord(time, 0) * 1_000_000 + Math.ceil(getWord(time, 8) / 1_000);
}

/** Returns how many threads it has woken. */
export function wakeFutex({futexes}: Supervision, address: number, countMax: number): number {
  const waiters = futexes.get(address);
  const count = Math.min(waiters?.length ?? 0, countMax >>> 0);
  for (let left = count; left > 0; left--) waiters?.shift()?.wake();
  return count;
}

const futex: Handler = (thread, [address, operation, value, timeout]) => {
  const {tracee, clock} = thread.process;
  const command = operation & FUTEX.COMMAND;
  if (command === FUTEX.WAKE || command === FUTEX.WAKE_BITSET) return wakeFutex(thread.process, address, value);
  if (command !== FUTEX.WAIT && command !== FUTEX.WAIT_BITSET) return unsupported(thread, `futex operation ${command}`);
  if (tracee.peekInts(address, 4)[0] !== (value | 0)) return E.AGAIN;
  const timeoutUs = timeout === 0 ? Number.POSITIVE_INFINITY : readDurationUs(thread, timeout);
  // sysmon waits for the next timer. It has nothing to do then, and a timer more would change when it sees a slow call.
  if (clock.isSteady && timeout !== 0 && thread.process.monitor.isSysmon(thread))
    return thread.process.monitor.sleep(thread, timeoutUs);
  const fromUs = command === FUTEX.WAIT_BITSET ? clock.readUs((operation & FUTEX.REALTIME) !== 0) : 0;
  return waitOnFutex(thread, address, timeoutUs - fromUs);
};

function* waitOnFutex(thread: Thread, address: number, timeoutUs: number): Fiber<number> {
  const {futexes} = thread.process;
  const waiters = futexes.getOrInsert(address, []);
  waiters.push(thread);
  const result = yield* thread.block(timeoutUs);
  removeItem(waiters, thread);
  return result;
}

/** The thread waits for others, or has been busy for a long time. */
function* letOthersRun(thread: Thread, us: number): Fiber<number> {
  thread.process.monitor.alert();
  yield* thread.block(us);
  return 0;
}

function* readClock(thread: Thread, clockId: number, into: number): Fiber<number> {
  yield* letOthersRun(thread, 1);
  return answer(thread, into, thread.process.clock.timespec(clockId === CLOCK_REALTIME));
}

/** The race detector reads the time for each report. Stored runs of other programs have got an error. */
const gettimeofday: Handler = (thread, [into]) => {
  const {clock, spec} = thread.process;
  if (!hasRaceDetector(spec.path)) return unsupported(thread, 'system call gettimeofday');
  const us = clock.readUs(true);
  return answer(thread, into, words(Math.floor(us / 1_000_000), us % 1_000_000));
};

function sendSignal({process}: Thread, target: OtherThread | undefined, signal: number): number {
  if (target === undefined) return E.SRCH;
  if (signal === SIG.KILL) process.end({signal});
  else if (signal !== 0) process.signal(signal, target);
  return signal === SIG.KILL ? ENDED : 0;
}

function limitsOf(resource: number): Buffer {
  if (resource === RLIMIT.STACK) return words(8 << 20, 8 << 20);
  return resource === RLIMIT.NOFILE ? words(65_536, 65_536) : words(-1, -1);
}

export const PROCESS_CALLS: Handlers = {
  futex,
  nanosleep: (thread, [duration]) => thread.process.monitor.sleep(thread, readDurationUs(thread, duration)),
  sched_yield: (thread) => letOthersRun(thread, YIELD_US),
  // Only the vDSO makes this call, when a thread has reached its limit.
  clock_gettime: (thread, [clockId, into]) => readClock(thread, clockId | 0, into),
  gettimeofday,
  // The filter lets new threads pass, so this is a new process.
  clone: (thread) => unsupported(thread, ANOTHER_PROCESS),
  exit: (thread) => {
    const {threads, tracee} = thread.process;
    // The first thread stays stopped, because the kernel reports its end only with that of the process.
    if (thread.id !== VIRTUAL_PID) tracee.endThread(thread.tid);
    threads.splice(threads.indexOf(thread), 1);
    return ENDED;
  },
  exit_group: ({process}, [code]) => {
    process.end({code: code & 0xff});
    return ENDED;
  },
  kill: (thread, [pid, signal]) => sendSignal(thread, (pid | 0) === VIRTUAL_PID ? thread : undefined, signal | 0),
  tgkill: (thread, [, id, signal]) => {
    const target = thread.process.threads.find((other) => other.id === (id | 0));
    return sendSignal(thread, target, signal | 0);
  },
  getpid: () => VIRTUAL_PID,
  gettid: ({id}) => id,
  getppid: () => 1,
  getuid: () => USER_ID,
  geteuid: () => USER_ID,
  getgid: () => USER_ID,
  getegid: () => USER_ID,
  getrandom: (thread, [into, length]) =>
    give(thread, into, thread.process.randomBytes(Math.min(length, TRANSFER_BYTES_MAX))),
  sched_getaffinity: (thread, [, , into]) => give(thread, into, words(1)),
  getrlimit: (thread, [resource, into]) => answer(thread, into, limitsOf(resource | 0)),
  prlimit64: (thread, [, resource, , into]) => answer(thread, into, limitsOf(resource | 0)),
  setrlimit: () => 0,
  umask: ({process}, [mask]) => {
    const before = process.umask;
    process.umask = mask & 0o777;
    return before;
  },
  mlock: () => 0,
  munlock: () => 0,
  // Go names its mappings with it, and stops trying after this error.
  prctl: (thread, [option]) =>
    (option | 0) === PR_SET_VMA ? E.INVAL : unknownOption(thread, `prctl option ${option | 0}`, E.INVAL),
  uname: (thread, [into]) => {
    const fields = ['Linux', thread.process.machine.name, '6.1.0', '#1', HOST.abi.machine, ''];
    return answer(thread, into, Buffer.from(fields.map((field) => field.padEnd(UTS_FIELD_BYTES, '\0')).join('')));
  },
};
