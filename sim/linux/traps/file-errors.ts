// sim/linux/traps/file-errors.ts: lets a trap see each system call on a file, with its stack, and make it fail. Also
// fails the calls that need a descriptor, while the machine has none.
import type {Fiber} from '../../../base/env/fiber.ts';
import {E} from '../calls/abi.ts';
import {OnDisk} from '../descriptors/files.ts';
import {framesOf} from '../executable/go-table.ts';
import {nameOfCall, numbersOf} from '../processors/processors.ts';
import type {Thread} from '../tracing/thread.ts';

const ON_PATHS = numbersOf('openat', 'newfstatat', 'mkdirat', 'unlinkat', 'renameat');
const ON_DESCRIPTORS = numbersOf(
  'read',
  'pread64',
  'write',
  'pwrite64',
  'fsync',
  'fdatasync',
  'ftruncate',
  'fallocate',
  'getdents64',
);

/** True: the call that the thread is in must return EIO, and have no effect. */
export function isFailedCall(thread: Thread, call: number): boolean {
  const {descriptors, machine, spec} = thread.process;
  const {onFileCall} = machine.traps;
  if (onFileCall === undefined) return false;
  const isOnFile = ON_DESCRIPTORS.includes(call) && descriptors[thread.args[0] | 0] instanceof OnDisk;
  if (!isOnFile && !ON_PATHS.includes(call)) return false;
  if (!onFileCall(nameOfCall(call), framesOf(spec.path, thread.stack()))) return false;
  spec.diskFailed?.('EIO');
  return true;
}

const OPENING = numbersOf('open', 'openat');
const NEEDING_DESCRIPTOR = [...OPENING, ...numbersOf('accept4', 'socket')];
/** A program can repeat the call without a pause, and would otherwise never reach the end of the fault. */
const REFUSAL_US = 1_000;

function* refuse(thread: Thread, call: number): Fiber<number> {
  const {machine, monitor, spec} = thread.process;
  machine.descriptorLimit.hitCount++;
  if (OPENING.includes(call)) spec.diskFailed?.('EMFILE');
  yield* monitor.during(thread.block(REFUSAL_US));
  return E.MFILE;
}

/** The result of a call that fails with EMFILE; undefined: it does not. */
export const withoutDescriptor = (thread: Thread, call: number): Fiber<number> | undefined =>
  thread.process.machine.descriptorLimit.faultCount > 0 && NEEDING_DESCRIPTOR.includes(call)
    ? refuse(thread, call)
    : undefined;
