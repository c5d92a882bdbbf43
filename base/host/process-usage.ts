// base/host/process-usage.ts: the CPU time and the memory of processes, on Linux. See proc(5).
import {readFileSync} from 'node:fs';

/** Linux's USER_HZ. */
export const TICKS_PER_SECOND = 100;
/** Places of utime and cutime after the name of the process; the system's time follows each. */
const PLACES = {own: 11, children: 13};

/** `children`: those that have ended. */
export function cpuTicksOf(pid: number | 'self', whose: keyof typeof PLACES): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return Number(fields[PLACES[whose]]) + Number(fields[PLACES[whose] + 1]);
}

/** The most resident memory since its start, with the pages of mapped files. */
export const peakBytesOf = (pid: number): number =>
  1024 * Number(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
