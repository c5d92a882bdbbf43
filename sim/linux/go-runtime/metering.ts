// sim/linux/go-runtime/metering.ts: connects a process to the meter of its machine.
import type {Meter} from '../../meter.ts';
import {OnDisk} from '../descriptors/files.ts';
import {NR} from '../processors/processors.ts';
import type {Supervision} from '../supervision.ts';

/** A collection empties pools and caches, so it happens only on request. */
export const meteredEnvironment = ({
  isRecording,
}: Meter): {readonly debug: string; readonly variables: Record<string, string>} => ({
  debug: `memprofilerate=${Number(isRecording)}`,
  variables: {GOGC: 'off'},
});

const SYNCS: readonly number[] = [NR.fsync, NR.fdatasync];
const WRITES: readonly number[] = [NR.write, NR.writev, NR.pwrite64];

/** For a call that has ended. `fd`: its first argument. */
export function meterCall(
  {machine: {meter}, descriptors}: Supervision,
  call: number,
  fd: number,
  result: number,
): void {
  if (SYNCS.includes(call)) meter.syncCount++;
  else if (WRITES.includes(call) && result > 0 && descriptors[fd] instanceof OnDisk) meter.writtenBytes += result;
}
