// sim/linux/calls/call-support.ts: what the handlers of system calls share: descriptors as arguments, and bytes that enter or
// leave the process.
import {DiskFault, type DiskFaultCode} from '../../../base/env/disk.ts';
import type {Fiber} from '../../../base/env/fiber.ts';
import type {Descriptor, ReadResult} from '../descriptors/descriptor.ts';
import type {Arguments, Handler, Thread} from '../tracing/thread.ts';
import {TRANSFER_BYTES_MAX} from '../tracing/tracee.ts';
import {E} from './abi.ts';
import type {CallName} from './call-names.ts';

export type Handlers = Partial<Record<CallName, Handler>>;

const ERRORS: Readonly<Record<DiskFaultCode, number>> = {
  EIO: E.IO,
  ENOSPC: E.NOSPC,
  ENOENT: E.NOENT,
  EEXIST: E.EXIST,
  EBADF: E.BADF,
  ENOTDIR: E.NOTDIR,
  EISDIR: E.ISDIR,
  ENOTEMPTY: E.NOTEMPTY,
  EWOULDBLOCK: E.AGAIN,
};

/** A handler for a call whose first argument is a descriptor of this kind. */
export function on<T extends Descriptor>(
  kind: abstract new (...args: never[]) => T,
  handle: (descriptor: T, thread: Thread, args: Readonly<Arguments>) => number | Fiber<number>,
): Handler {
  return (thread, args) => {
    const descriptor = thread.process.descriptors[args[0] | 0];
    if (descriptor === undefined) return E.BADF;
    return descriptor instanceof kind ? handle(descriptor, thread, args) : E.INVAL;
  };
}

/** Runs operations of the disk as one call. A fault of the disk becomes its error. */
export function* onDisk({process}: Thread, operations: Fiber<number>): Fiber<number> {
  try {
    return yield* process.monitor.during(operations);
  } catch (error) {
    if (!(error instanceof DiskFault)) throw error;
    if (error.code === 'EIO' || error.code === 'ENOSPC') process.spec.diskFailed?.(error.code);
    return ERRORS[error.code];
  }
}

/** Writes into the process, unless the address is null. Returns 0, the usual result of such a call. */
export function answer({process}: Thread, address: number, bytes: Uint8Array): number {
  if (address !== 0) process.tracee.poke(address, bytes);
  return 0;
}

/** Completes a read, and returns its result. */
export function give({process}: Thread, address: number, read: ReadResult): number {
  if (typeof read === 'number') return read;
  process.tracee.poke(address, read);
  return read.length;
}

/** A copy of bytes that the process writes, or of their beginning if there are many. They all go into the digest. */
export function take({process: {tracee, digest}}: Thread, address: number, wanted: number): Uint8Array {
  const length = Math.min(wanted, TRANSFER_BYTES_MAX);
  const ints = tracee.peekInts(address, length);
  let hash = length;
  for (let index = 0, end = (length + 3) >> 2; index < end; index++)
    hash = Math.imul(((hash << 5) | (hash >>> 27)) ^ (ints[index] as number), 0x9e3779b1);
  digest.u32(hash);
  return tracee.copyOfPeeked(length);
}

/** The error for something that the supervisor does not emulate. The run is told. */
export function unsupported({process}: Thread, what: string): number {
  process.spec.unsupported?.(what);
  return E.NOSYS;
}

/** The same for an option of a call. Members get the error that etcd and its libraries expect where the kernel lacks it. */
export const unknownOption = (thread: Thread, what: string, error: number): number =>
  thread.process.spec.isFullMachine === true ? unsupported(thread, what) : error;
