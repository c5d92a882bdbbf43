// sim/linux/calls/outputs.ts: the system calls whose effect a peer, a client or a disk can see. Only they take virtual time, and
// two builds are in step for as long as they make the same ones at the same times.

import {type Descriptor, EventFd, Output, PipeEnd} from '../descriptors/descriptor.ts';
import {Socket} from '../descriptors/socket.ts';
import {NR} from '../processors/processors.ts';

const ON_PATHS: ReadonlySet<number> = new Set([NR.renameat, NR.unlinkat, NR.mkdirat]);
// biome-ignore format: a table
const ON_DESCRIPTORS: ReadonlySet<number> = new Set([
  NR.write, NR.writev, NR.pwrite64, NR.fsync, NR.fdatasync, NR.ftruncate, NR.fallocate, NR.connect, NR.shutdown,
]);

/** `target`: the descriptor that the first argument would mean. The log is no output, and neither is a wake-up of a thread. */
export function isOutput(call: number, target: Descriptor | undefined): boolean {
  if (call === NR.close) return target instanceof Socket;
  if (!ON_DESCRIPTORS.has(call)) return ON_PATHS.has(call);
  return !(target instanceof Output || target instanceof EventFd || target instanceof PipeEnd);
}
