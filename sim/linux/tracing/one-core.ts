// sim/linux/tracing/one-core.ts: keeps a supervisor and its processes on one core. Only one of them runs at any time, and waking
// another core for each stop takes longer than the stop itself.

import {NR} from '../processors/processors.ts';
import {HostCallError, scratch, sys} from './native.ts';

const MASK_BYTES = 128;

let processCount = 0;
/** The cores that this thread could use before. */
let allowed: Uint8Array | undefined;

function bindToPresentCore(): Uint8Array | undefined {
  try {
    const page = scratch(new Uint8Array(MASK_BYTES));
    sys(NR.sched_getaffinity, 0, MASK_BYTES, page.address);
    const before = Uint8Array.from(page.bytes.subarray(0, MASK_BYTES));
    sys(NR.getcpu, page.address);
    const core = page.bytes.readUInt32LE(0);
    page.bytes.fill(0, 0, MASK_BYTES)[core >> 3] = 1 << (core & 7);
    sys(NR.sched_setaffinity, 0, MASK_BYTES, page.address);
    return before;
  } catch (error) {
    // A sandbox may forbid it. Runs are then slower, but the same.
    if (error instanceof HostCallError) return undefined;
    throw error;
  }
}

/**
 * Must be called before a process is started, which inherits the core. Call the result when it has ended. Between two
 * runs, the kernel is free to move the thread to a core that has less to do.
 */
export function shareCore(): () => void {
  if (processCount++ === 0) allowed = bindToPresentCore();
  return () => {
    if (--processCount === 0 && allowed !== undefined)
      sys(NR.sched_setaffinity, 0, MASK_BYTES, scratch(allowed).address);
  };
}
