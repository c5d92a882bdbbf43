// sim/linux/go-runtime/recoveries.ts: notices the panics from which a process recovers. etcd's HTTP servers discard their
// log of those, so nothing else shows them. The two breakpoints change neither the virtual time nor the digest.
import type {GoFrame} from '../../../base/go-process.ts';
import {setWord} from '../calls/abi.ts';
import {framesOf, tableOf} from '../executable/go-table.ts';
import {HOST} from '../processors/processors.ts';
import type {Supervision, ThreadTraps} from '../supervision.ts';
import {breakpointAddress, REG} from '../tracing/registers.ts';
import type {Thread} from '../tracing/thread.ts';

/** For a process that has not begun. Undefined: its functions are not known. */
export function watchRecoveries(
  {spec, tracee}: Pick<Supervision, 'spec' | 'tracee'>,
  recovered: (stack: readonly GoFrame[]) => void,
): ThreadTraps | undefined {
  const table = tableOf(spec.path);
  const [panic, recovery] = ['runtime.gopanic', 'runtime.recovery'].map((name) => table?.named(name)?.address);
  if (table === undefined || panic === undefined || recovery === undefined) return undefined;
  const {breakpoint} = HOST.code;
  for (const address of [panic, recovery]) tracee.writeCode(address, breakpoint);
  // Deferred functions can wait before their goroutine recovers, so several panics can be under way.
  const panics: (readonly number[])[] = [];
  return {
    trapped: (thread: Thread) => {
      const regs = tracee.getRegs(thread.tid);
      const address = breakpointAddress(regs);
      if (address !== panic && address !== recovery) return 'foreign';
      setWord(regs, REG.programCounter, address);
      tracee.setRegs(thread.tid, regs);
      if (address === panic) panics.push(thread.stack('at entry'));
      else for (const stack of panics.splice(0)) recovered(framesOf(spec.path, stack));
      tracee.writeCode(address, table.file.read(address, breakpoint.length));
      tracee.step(thread.tid);
      tracee.writeCode(address, breakpoint);
      return 'passed';
    },
  };
}
