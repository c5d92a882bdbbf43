// base/host/address-space.ts: whether `ulimit -v` leaves room for threads. All threads of a process share that limit, and
// Node aborts the whole process when it is reached.
import {existsSync, readFileSync} from 'node:fs';

const LIMITS_FILE = '/proc/self/limits';
/** A thread reserves about 1 GB, and V8 up to 10 GB more for the WebAssembly that loads TypeScript. */
const THREAD_BYTES = 11e9;

/** For that many threads next to the main one. */
export function hasRoomForThreads(count: number): boolean {
  const limits = existsSync(LIMITS_FILE) ? readFileSync(LIMITS_FILE, 'latin1') : '';
  const limit = /^Max address space +(\d+)/m.exec(limits)?.[1];
  return limit === undefined || Number(limit) >= (count + 1) * THREAD_BYTES;
}
