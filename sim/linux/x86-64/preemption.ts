// sim/linux/x86-64/preemption.ts: how one goroutine can stall in the middle of a function.
// The supervisor makes it call runtime.asyncPreempt, as Go's own signal does. That saves all registers in a frame which the
// collector accepts, and yields. When the goroutine runs again it is at a call, and can stall as in goroutine-stall.ts.
import type {GoFunction, GoTable} from '../go-table.ts';
import type {Tracee} from '../tracee.ts';
import {getWord} from './abi.ts';
import {decode, type Instruction} from './instructions.ts';
import {REG} from './registers.ts';

export interface Preemption {
  readonly preempt: number;
  /** Where a preempted goroutine runs again. Go's own preemption is off, so no other one gets there. */
  readonly resumes: readonly number[];
  readonly enterSyscall: number;
  readonly exitSyscall: number;
}

const LOCK_OR_CHANNEL =
  /^(?:sync\.\(\*(?:RW)?Mutex\)\.R?Lock|runtime\.(?:chansend1|chanrecv[12]|selectgo|selectnb\w+|closechan))$/;
const LOCK_PREFIX = 0xf0;
/** With an operand in memory, XCHG is atomic without the prefix. Go uses it for atomic stores. */
const EXCHANGES = [0x86, 0x87];
/** For the saved registers and the calls of the runtime, none of which can grow the stack. */
const STACK_BYTES_MIN = 1_000;

const calleeOf = (table: GoTable, one: GoFunction, {kind, target = 0}: Instruction): string =>
  kind === 'call' ? (table.at(one.address + target)?.fullName ?? '') : '';

/** Undefined: the program was built before Go 1.18. */
export function preemptionOf(table: GoTable): Preemption | undefined {
  const names = ['asyncPreempt', 'asyncPreempt2', 'entersyscallblock', 'exitsyscall'];
  const [preempt, inner, enter, exit] = names.map((name) => table.named(`runtime.${name}`));
  if (!(table.knowsSafePoints && preempt && inner && enter && exit)) return undefined;
  const yields = (decode(table.codeOf(inner)) ?? []).filter((one) => calleeOf(table, inner, one) === 'runtime.mcall');
  if (yields.length === 0) return undefined;
  const resumes = yields.map(({end}) => inner.address + end);
  return {preempt: preempt.address, resumes, enterSyscall: enter.address, exitSyscall: exit.address};
}

export const isAtomic = (code: Buffer, {at, opcode, operand}: Instruction): boolean =>
  code[at] === LOCK_PREFIX || (EXCHANGES.includes(opcode) && operand !== 'register');

/** The addresses of a function's operations on locks and channels. An inlined lock is an atomic instruction. */
export function synchronizationsIn(table: GoTable, one: GoFunction): number[] {
  const code = table.codeOf(one);
  return (decode(code) ?? [])
    .filter((instruction) => isAtomic(code, instruction) || LOCK_OR_CHANNEL.test(calleeOf(table, one, instruction)))
    .map(({at}) => one.address + at);
}

/** The first word of a goroutine is the low end of its stack. */
export function hasRoomToPreempt(tracee: Tracee, regs: Int32Array): boolean {
  const low = getWord(tracee.peekInts(getWord(regs, REG.goroutine), 8), 0);
  return getWord(regs, REG.stackPointer) - low >= STACK_BYTES_MIN;
}
