// sim/linux/go-runtime/select-guard.ts: ends a loop around a `select` that waits for another goroutine, without a system call or a
// reading of the clock. client-go has such loops. A real kernel would preempt the goroutine after some time, but real
// time must not change a run. So the process counts its calls of `runtime.selectgo`, and stops after many in a row.
import type {Fiber} from '../../../base/env/fiber.ts';
import {setWord} from '../calls/abi.ts';
import {tableOf} from '../executable/go-table.ts';
import {HOST} from '../processors/processors.ts';
import type {Supervision, ThreadTraps} from '../supervision.ts';
import {change} from '../tracing/launch.ts';
import {breakpointAddress, REG} from '../tracing/registers.ts';
import type {Thread} from '../tracing/thread.ts';

/** sysmon preempts a goroutine that has run for this long. */
const PREEMPTION_US = 10_000;
/** So many preemptions, with less than that time between them, are no wait for another goroutine. */
const SPIN_STALLS = 20;
const SPIN_US = 100_000;

function* stall(thread: Thread): Fiber<void> {
  yield* thread.process.monitor.during(thread.block(PREEMPTION_US));
}

/** For a process that has not begun. Undefined: it has no `select`, or an older Go has built it. */
export function guardSelects({spec, tracee}: Pick<Supervision, 'spec' | 'tracee'>): ThreadTraps | undefined {
  const table = tableOf(spec.path);
  const select = table?.named('runtime.selectgo');
  if (table === undefined || select === undefined) return undefined;
  const guard = HOST.runtime.selectGuard(table.codeOf(select), HOST.layout.near(select.address, 'selectGuard'));
  if (guard === undefined) return undefined;
  change(tracee, guard);
  let [stallCount, lastUs] = [0, 0];
  return {
    trapped: (thread: Thread) => {
      const regs = tracee.getRegs(thread.tid);
      if (breakpointAddress(regs) !== guard.breakpoint) return 'foreign';
      setWord(regs, REG.programCounter, guard.breakpoint + HOST.code.breakpoint.length);
      tracee.setRegs(thread.tid, regs);
      const {nowUs} = thread.process.clock;
      if (nowUs - lastUs > SPIN_US && stallCount < SPIN_STALLS) stallCount = 0;
      lastUs = nowUs;
      // The first frame is the guard itself.
      if (++stallCount === SPIN_STALLS) spec.spins?.(thread.stack('at entry').slice(1));
      return stall(thread);
    },
  };
}
