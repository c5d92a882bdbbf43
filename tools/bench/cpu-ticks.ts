// tools/bench/cpu-ticks.ts: the CPU time of other processes, on Linux. See proc(5).
import type {ChildProcess} from 'node:child_process';
import {readFileSync} from 'node:fs';

/** Linux's USER_HZ. */
export const TICKS_PER_SECOND = 100;
/** Places of utime and cutime after the name of the process; the system's time follows each. */
const [OWN, CHILDREN] = [11, 13];

function read(path: string, at: number): number {
  const fields = readFileSync(path, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  return Number(fields[at]) + Number(fields[at + 1]);
}

/** CPU time of the whole process, in ticks. */
export const ticksOf = ({pid}: ChildProcess): number => read(`/proc/${pid}/stat`, OWN);

/** CPU time of all processes that this one has started, and that have ended. */
export const endedChildrenSeconds = (): number => read('/proc/self/stat', CHILDREN) / TICKS_PER_SECOND;

/** CPU time of a process, with that of its children that have ended. */
export const secondsWithChildren = ({pid}: ChildProcess): number =>
  (read(`/proc/${pid}/stat`, OWN) + read(`/proc/${pid}/stat`, CHILDREN)) / TICKS_PER_SECOND;
