// sim/linux/calls/calls-locks.ts: flock, and the commands of fcntl that lock files.
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import type {Descriptor} from '../descriptors/descriptor.ts';
import type {FileLock} from '../descriptors/file-locks.ts';
import {OnDisk, OpenFile} from '../descriptors/files.ts';
import {VIRTUAL_PID} from '../supervision.ts';
import type {Thread} from '../tracing/thread.ts';
import {E, get64, set64} from './abi.ts';
import {answer, type Handlers, on, onDisk} from './call-support.ts';

export const LOCK_COMMANDS = {GETLK: 5, SETLK: 6, SETLKW: 7, OFD_GETLK: 36, OFD_SETLK: 37, OFD_SETLKW: 38} as const;
const TYPE = {READ: 0, WRITE: 1, UNLOCK: 2} as const;
/** struct flock */
const FIELD = {type: 0, whence: 2, start: 8, length: 16, pid: 24, bytes: 32} as const;
const FLOCK = {SHARED: 1, EXCLUSIVE: 2, NON_BLOCKING: 4, UNLOCK: 8} as const;
const RETRY_US = 10_000;
const NO_END = Number.POSITIVE_INFINITY;

function* lock({node}: OnDisk, {process}: Thread, wanted: FileLock, waits: boolean): Fiber<number> {
  while (!process.locks.tryLock(node, wanted)) {
    if (!waits) return E.AGAIN;
    yield* sleepUs(process.machine.clock, RETRY_US);
  }
  return 0;
}

function describe(thread: Thread, address: number, given: Buffer, held: FileLock | undefined): number {
  given.writeInt16LE(held === undefined ? TYPE.UNLOCK : held.isExclusive ? TYPE.WRITE : TYPE.READ, FIELD.type);
  if (held !== undefined) {
    given.writeInt16LE(0, FIELD.whence);
    set64(given, FIELD.start, held.start);
    set64(given, FIELD.length, held.end === NO_END ? 0 : held.end - held.start);
    given.writeInt32LE(held.owner instanceof OpenFile ? -1 : VIRTUAL_PID, FIELD.pid);
  }
  return answer(thread, address, given);
}

export function lockRange(
  target: Descriptor,
  thread: Thread,
  command: number,
  address: number,
): number | Fiber<number> {
  const {tracee, locks} = thread.process;
  const given = Buffer.from(tracee.peek(address, FIELD.bytes));
  const isQuestion = command === LOCK_COMMANDS.GETLK || command === LOCK_COMMANDS.OFD_GETLK;
  // etcd asks about /dev/null, to learn which locks the kernel has.
  if (!(target instanceof OpenFile)) return isQuestion ? describe(thread, address, given, undefined) : E.INVAL;
  const [type, length] = [given.readInt16LE(FIELD.type), get64(given, FIELD.length)];
  const from =
    get64(given, FIELD.start) + ([0, target.position, target.sizeBytes][given.readInt16LE(FIELD.whence)] ?? Number.NaN);
  const [start, end] = length < 0 ? [from + length, from] : [from, length === 0 ? NO_END : from + length];
  if (!(start >= 0) || type < TYPE.READ || type > TYPE.UNLOCK) return E.INVAL;
  const owner = command >= LOCK_COMMANDS.OFD_GETLK ? target : locks;
  const wanted = {owner, isFlock: false, isExclusive: type === TYPE.WRITE, start, end};
  if (isQuestion) return describe(thread, address, given, locks.conflictOf(target.node, wanted));
  if (type === TYPE.UNLOCK) {
    locks.unlock(target.node, wanted);
    return 0;
  }
  if (!(wanted.isExclusive ? target.canWrite : target.canRead)) return E.BADF;
  const waits = command === LOCK_COMMANDS.SETLKW || command === LOCK_COMMANDS.OFD_SETLKW;
  return onDisk(thread, lock(target, thread, wanted, waits));
}

export const LOCK_CALLS: Handlers = {
  flock: on(OnDisk, (target, thread, [, operation]) => {
    const how = operation & ~FLOCK.NON_BLOCKING;
    const wanted = {owner: target, isFlock: true, isExclusive: how === FLOCK.EXCLUSIVE, start: 0, end: NO_END};
    if (how === FLOCK.SHARED || how === FLOCK.EXCLUSIVE)
      return onDisk(thread, lock(target, thread, wanted, (operation & FLOCK.NON_BLOCKING) === 0));
    if (how !== FLOCK.UNLOCK) return E.INVAL;
    thread.process.locks.unlock(target.node, wanted);
    return 0;
  }),
};
