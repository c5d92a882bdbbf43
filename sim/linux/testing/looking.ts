// sim/linux/testing/looking.ts: a debugger without a user. Like Delve, it lifts a breakpoint to step over it.
import {must} from '../../../base/assert.ts';
import {getWord} from '../calls/abi.ts';
import type {Attach} from '../debugger/attach.ts';
import {DebuggedTracee} from '../debugger/debugged-tracee.ts';
import {tableOf} from '../executable/go-table.ts';
import {REG} from '../tracing/registers.ts';

export interface Looks {
  /** A regular expression for the functions of which each instruction gets a breakpoint. */
  readonly at: string;
  /** So many instructions are stepped after a breakpoint at the entry of one. */
  readonly steps?: number;
}

export interface Seen {
  /** The stops at the entry of each function. */
  readonly entries: Record<string, number>;
  stepCount: number;
}

/** The runtime passes some instructions very often. */
const HITS_MAX = 5;

export function looking(path: string, {at, steps = 1}: Looks, seen: Seen): Attach {
  const table = must(tableOf(path), 'a Go program');
  const functions = table.functions.filter(({name}) => new RegExp(at).test(name));
  const addresses = functions.flatMap((one) => (table.instructionsOf(one) ?? []).map(({at}) => one.address + at));
  const hits = new Map<number, number>();
  let tracee: DebuggedTracee;
  let lifted: {readonly address: number; stepsLeft: number} | undefined;
  let hasBegun = false;
  const attachTo = (pid: number): DebuggedTracee => {
    tracee = new DebuggedTracee(pid, table);
    tracee.onStop = ({tid, reason}) => {
      const address = getWord(tracee.getRegs(tid), REG.programCounter);
      const entered = functions.find((one) => one.address === address);
      if (reason === 'step') seen.stepCount++;
      if (reason === 'breakpoint') {
        if (entered !== undefined) seen.entries[entered.name] = (seen.entries[entered.name] ?? 0) + 1;
        hits.set(address, (hits.get(address) ?? 0) + 1);
        tracee.removeBreakpoint(address);
        lifted = {address, stepsLeft: entered === undefined ? 1 : steps};
      }
      if (lifted === undefined) return;
      if (lifted.stepsLeft-- > 0) return tracee.requestStep(tid);
      if ((hits.get(lifted.address) ?? 0) < HITS_MAX) tracee.addBreakpoint(lifted.address);
    };
    return tracee;
  };
  return () => ({
    traceeOf: attachTo,
    beforeRun: () => {
      if (!hasBegun) for (const address of addresses) tracee.addBreakpoint(address);
      hasBegun = true;
      tracee.endStepIntoCall();
    },
    beforeFault: () => undefined,
    beforeEnd: () => undefined,
  });
}
