// sim/linux/traps/file-errors.ts: lets a trap see each system call on a file, with its stack, and make it fail.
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
