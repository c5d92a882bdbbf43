// base/host/process-usage.ts: the CPU time and the memory of processes, on Linux. See proc(5).
import {readdirSync, readFileSync} from 'node:fs';
import {must} from '../assert.ts';

/** Linux's USER_HZ. */
export const TICKS_PER_SECOND = 100;
/** Places of utime and cutime after the name of the process; the system's time follows each. */
const PLACES = {own: 11, children: 13};

/** `children`: those that have ended. */
export function cpuTicksOf(pid: number | 'self' | `${number}/task/${number}`, whose: keyof typeof PLACES): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return Number(fields[PLACES[whose]]) + Number(fields[PLACES[whose] + 1]);
}

/** The most resident memory since its start, with the pages of mapped files. */
export const peakBytesOf = (pid: number): number =>
  1024 * Number(must(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8')), 'the process runs')[1]);

/** The number under which /proc shows a child of this process. In a PID namespace, /proc can still be the outer one. */
export function procNumberOf(childPid: number): number {
  const children = readdirSync('/proc/self/task').flatMap((task) =>
    readFileSync(`/proc/self/task/${task}/children`, 'utf8').split(' ').filter(Boolean),
  );
  const isIt = (number: string): boolean =>
    new RegExp(`^NSpid:.*\\s${childPid}$`, 'm').test(readFileSync(`/proc/${number}/status`, 'utf8'));
  return Number(must(children.find(isIt), 'the child runs'));
}
