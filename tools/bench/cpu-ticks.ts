// tools/bench/cpu-ticks.ts: the CPU time of the processes that a tool has started.
import type {ChildProcess} from 'node:child_process';
import {must} from '../../base/assert.ts';
import {cpuTicksOf, TICKS_PER_SECOND} from '../../base/host/process-usage.ts';

export {TICKS_PER_SECOND};

const pidOf = ({pid}: ChildProcess): number => must(pid, 'the process has started');

/** CPU time of the whole process, in ticks. */
export const ticksOf = (child: ChildProcess): number => cpuTicksOf(pidOf(child), 'own');

/** CPU time of all processes that this one has started, and that have ended. */
export const endedChildrenSeconds = (): number => cpuTicksOf('self', 'children') / TICKS_PER_SECOND;

/** CPU time of a process, with that of its children that have ended. */
export const secondsWithChildren = (child: ChildProcess): number =>
  (ticksOf(child) + cpuTicksOf(pidOf(child), 'children')) / TICKS_PER_SECOND;
