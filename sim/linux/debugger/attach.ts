// sim/linux/debugger/attach.ts: how a debugger gets to the processes of a run.
import type {ProcessDebugger, Supervision} from '../supervision.ts';

export type Attach = (process: Supervision) => ProcessDebugger;

/** A thread makes one run at a time, through layers that need not know about a debugger. */
let attach: Attach | undefined;

/** Each process that `run` starts is given to the debugger before its first instruction. */
export function withDebugger<T>(given: Attach, run: () => T): T {
  attach = given;
  try {
    return run();
  } finally {
    attach = undefined;
  }
}

export const debuggerOf = (process: Supervision): ProcessDebugger | undefined => attach?.(process);
