// sim/linux/traps/preemption.ts: how one goroutine can stall in the middle of a function.
// The supervisor makes it call runtime.asyncPreempt, as Go's own signal does. That saves all registers in a frame which the
// collector accepts, and yields. When the goroutine runs again it is at a call, and enters a system call
// there: to Go, it is in a slow one.

import {getWord} from '../calls/abi.ts';
import type {GoFunction, GoTable} from '../executable/go-table.ts';
import type {Instruction} from '../processors/processor.ts';
import {REG} from '../tracing/registers.ts';
import type {Tracee} from '../tracing/tracee.ts';

export interface Preemption {
  readonly preempt: number;
  /** Where a preempted goroutine runs again. Go's own preemption is off, so no other one gets there. */
  readonly resumes: readonly number[];
  readonly enterSyscall: number;
  readonly exitSyscall: number;
}

const LOCK_OR_CHANNEL =
  /^(?:sync\.\(\*(?:RW)?Mutex\)\.R?Lock|runtime\.(?:chansend1|chanrecv[12]|selectgo|selectnb\w+|closechan))$/;
/** What the compiler inlines as an atomic instruction, unless it builds with -race. */
const CALLED_WITH_RACE = /^(?:sync\.\(\*(?:RW)?Mutex\)\.R?Unlock|sync\/atomic\..*)$/;
/** For the saved registers and the calls of the runtime, none of which can grow the stack. */
const STACK_BYTES_MIN = 1_000;

/** Its full name. Empty: the instruction is no direct call. */
export const calleeOf = (table: GoTable, one: GoFunction, {kind, target = 0}: Instruction): string =>
  kind === 'call' ? (table.at(one.address + target)?.fullName ?? '') : '';

/** Undefined: the program was built before Go 1.18. */
export function preemptionOf(table: GoTable): Preemption | undefined {
  const names = ['asyncPreempt', 'entersyscallblock', 'exitsyscall'];
  const [preempt, enter, exit] = names.map((name) => table.named(`runtime.${name}`));
  if (!(table.knowsSafePoints && preempt && enter && exit)) return undefined;
  // Its wrapper for assembly has the same name, and since Go 1.28 it is not the smaller one.
  const resumes = table.functions
    .filter(({fullName}) => fullName === 'runtime.asyncPreempt2')
    .flatMap((inner) =>
      (table.instructionsOf(inner) ?? [])
        .filter((one) => calleeOf(table, inner, one) === 'runtime.mcall')
        .map(({end}) => inner.address + end),
    );
  if (resumes.length === 0) return undefined;
  return {preempt: preempt.address, resumes, enterSyscall: enter.address, exitSyscall: exit.address};
}

/** `callee`: a full name. Does the call stand for an atomic instruction of a build without -race? */
export const isAtomicCall = (table: GoTable, callee: string): boolean =>
  CALLED_WITH_RACE.test(callee) && table.named('runtime.raceinit') !== undefined;

/** The addresses of a function's operations on locks and channels. An inlined lock is an atomic instruction. */
export function synchronizationsIn(table: GoTable, one: GoFunction): number[] {
  return (table.instructionsOf(one) ?? [])
    .filter((instruction) => {
      const callee = calleeOf(table, one, instruction);
      return instruction.isAtomic === true || LOCK_OR_CHANNEL.test(callee) || isAtomicCall(table, callee);
    })
    .map(({at}) => one.address + at);
}

/** Where a function continues if its stack must grow. Undefined: it does not check its stack. */
export function growthOf(table: GoTable, one: GoFunction): number | undefined {
  const all = table.instructionsOf(one) ?? [];
  const grows = all.some((instruction) => calleeOf(table, one, instruction).startsWith('runtime.morestack'));
  const check = grows ? all.find(({kind}) => kind === 'branch')?.target : undefined;
  return check === undefined ? undefined : one.address + check;
}

/** The first word of a goroutine is the low end of its stack. */
export function hasRoomToPreempt(tracee: Tracee, regs: Int32Array): boolean {
  const low = getWord(tracee.peekInts(getWord(regs, REG.goroutine), 8), 0);
  return getWord(regs, REG.stackPointer) - low >= STACK_BYTES_MIN;
}
