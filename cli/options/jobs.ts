// cli/options/jobs.ts: the number of threads that `--jobs` stands for.

import {coreCount, threadsOfMachine} from '../../base/host/pool.ts';
import {InputError} from '../../base/input-error.ts';

const JOBS_MAX = 256;

/** `auto`, a part of the cores as in `50%`, or a number. `auto`: what that word means for this command, if not all cores. */
export function parseJobs(text = 'auto', auto = threadsOfMachine(), cores = coreCount()): number {
  if (text === 'auto') return Math.min(JOBS_MAX, Math.max(1, auto));
  const [, digits, percent] = /^(\d+)(%)?$/.exec(text) ?? [];
  const value = Number(digits);
  if (percent !== undefined && value >= 1 && value <= 100) return Math.max(1, Math.floor((cores * value) / 100));
  if (percent === undefined && value >= 1 && value <= JOBS_MAX) return value;
  throw new InputError(
    `--jobs ${text}: takes a whole number from 1 to ${JOBS_MAX}, a part of the cores such as 50%, or auto`,
  );
}

/** For about this many short runs, V8 compiles as long as a thread simulates, on another core. */
const RUNS_WHILE_COMPILING = 10;

/** What `auto` means for this many short runs of the model. Each thread compiles the code again, so for few runs, more threads would only wait for cores. */
export function threadsForRuns(count: number, most = threadsOfMachine(), cores = coreCount()): number {
  const half = Math.ceil(cores / 2);
  return count <= half * RUNS_WHILE_COMPILING ? Math.min(half, most) : most;
}
