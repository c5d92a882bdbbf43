// tools/bench/cpu-ticks.ts: the CPU time of another process, on Linux.
import type {ChildProcess} from 'node:child_process';
import {readFileSync} from 'node:fs';

/** CPU time of the whole process and of its main thread, in ticks. See proc(5). */
export function ticksOf({pid}: ChildProcess): {readonly all: number; readonly main: number} {
  const read = (path: string): number => {
    const fields = readFileSync(path, 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ');
    return Number(fields[11]) + Number(fields[12]);
  };
  return {all: read(`/proc/${pid}/stat`), main: read(`/proc/${pid}/task/${pid}/stat`)};
}
