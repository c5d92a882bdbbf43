// sim/linux/x86-64/select-guard.ts: ends a loop around a `select` that waits for another goroutine, without a system call or a
// reading of the clock. client-go has such loops. A real kernel would preempt the goroutine after some time, but real
// time must not change a run. So the process counts its calls of `runtime.selectgo`, and stops after many in a row.
import type {Fiber} from '../../../base/env/fiber.ts';
import {tableOf} from '../go-table.ts';
import {mapCode} from '../launch.ts';
import {belowProgram, CLOCK_PAGE} from '../layout.ts';
import type {Supervision, ThreadTraps} from '../supervision.ts';
import type {Thread} from '../thread.ts';
import {BREAKPOINT, getWord, int32s, words} from './abi.ts';
import {REG} from './registers.ts';
import {CLOCK} from './vdso.ts';

/** Since Go 1.18 the function begins with `lea r12, [rsp - size]`, so that register is free before it. */
const FIRST_INSTRUCTION = {start: '4c8da424', bytes: 8} as const;
const JUMP_BYTES = 5;
/** sysmon preempts a goroutine that has run for this long. */
const PREEMPTION_US = 10_000;
/** So many preemptions, with less than that time between them, are no wait for another goroutine. */
const SPIN_STALLS = 20;
const SPIN_US = 100_000;

// biome-ignore format: one instruction per line
const COUNT_DOWN = Buffer.from([
  0x49, 0xbc, ...words(CLOCK_PAGE),        // mov  r12, page
  0x49, 0xff, 0x4c, 0x24, CLOCK.selects,   // dec  qword [r12 + selects]
  0x75, 0x01,                              // jnz  past the breakpoint
  BREAKPOINT,
]);

const jump = (from: number, to: number): Buffer => Buffer.concat([Buffer.of(0xe9), int32s(to - from - JUMP_BYTES)]);

function* stall(thread: Thread): Fiber<void> {
  yield* thread.process.monitor.during(thread.block(PREEMPTION_US));
}

/** For a process that has not begun. Undefined: it has no `select`, or an older Go has built it. */
export function guardSelects({spec, tracee}: Pick<Supervision, 'spec' | 'tracee'>): ThreadTraps | undefined {
  const table = tableOf(spec.path);
  const entry = table?.named('runtime.selectgo')?.address;
  const first = entry === undefined ? undefined : table?.file.read(entry, FIRST_INSTRUCTION.bytes);
  if (entry === undefined || first?.toString('hex').startsWith(FIRST_INSTRUCTION.start) !== true) return undefined;
  const detour = belowProgram(entry);
  const afterCount = detour + COUNT_DOWN.length;
  mapCode(tracee, detour, Buffer.concat([COUNT_DOWN, first, jump(afterCount + first.length, entry + first.length)]));
  tracee.patchCode(entry, jump(entry, detour));
  let [stallCount, lastUs] = [0, 0];
  return {
    trapped: (thread: Thread) => {
      if (getWord(tracee.getRegs(thread.tid), REG.programCounter) !== afterCount) return 'foreign';
      const {nowUs} = thread.process.clock;
      if (nowUs - lastUs > SPIN_US && stallCount < SPIN_STALLS) stallCount = 0;
      lastUs = nowUs;
      if (++stallCount === SPIN_STALLS) spec.spins?.(thread.stack('at entry'));
      return stall(thread);
    },
  };
}
