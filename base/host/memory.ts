// base/host/memory.ts: how much memory this process may use.
import {totalmem} from 'node:os';
import {getHeapStatistics} from 'node:v8';

/** The rest is for Node itself. */
const USABLE_SHARE = 0.8;

/** For all threads together. */
export function memoryMb(): number {
  // Inside a container, constrainedMemory() is its limit; without a limit it is 0 or larger than the memory.
  const limit = process.constrainedMemory();
  return ((limit > 0 ? Math.min(limit, totalmem()) : totalmem()) * USABLE_SHARE) / 2 ** 20;
}

export const heapBytesMax = (): number => Math.min(getHeapStatistics().heap_size_limit, memoryMb() * 2 ** 20);
