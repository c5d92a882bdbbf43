// sim/linux/traps/trap-action.ts: what a thread does when a fault at a function acts, and the traps at its system calls.
import {Deadline, type Fiber, NEVER} from '../../../base/env/fiber.ts';
import {DISK_MOMENTS, type FunctionTrap, MOMENTS, type TrapAction} from '../../function-traps.ts';
import {OpenFile} from '../descriptors/files.ts';
import {framesOf} from '../executable/go-table.ts';
import {NR, nameOfCall, numbersOf} from '../processors/processors.ts';
import type {Thread} from '../tracing/thread.ts';

/** Unless the goroutine is in a system call, the whole process stalls with it, and Go switches goroutines afterwards. */
export function* act({process}: Thread, name: string, {stallUs, crash}: TrapAction): Fiber<void> {
  const {clock, digest, env, machine, monitor} = process;
  digest.text(name);
  const end = new Deadline(env.clock, clock.nowUs + stallUs);
  machine.held.stall(stallUs);
  if (stallUs > 0) yield* monitor.during(until(end));
  if (crash === undefined) return machine.traps.onStallEnd?.();
  if (crash === 'kill') machine.kill(`at ${name}`);
  else machine.powerOff();
  for (;;) yield NEVER;
}

function* until(end: Deadline): Fiber<void> {
  while (!end.ready()) yield end;
}

function diskMomentsOf({process, args}: Thread, call: number): readonly [string, string] | undefined {
  if (call === NR.fsync || call === NR.fdatasync) return DISK_MOMENTS.sync;
  if (call === NR.renameat) return DISK_MOMENTS.rename;
  const isWrite = call === NR.write || call === NR.pwrite64 || call === NR.writev;
  return isWrite && process.descriptors[args[0] | 0] instanceof OpenFile ? DISK_MOMENTS.write : undefined;
}

/**
 * Lets the traps for this moment of a system call act. If the functions of the program are not known, the traps that
 * wait for one act before any call instead.
 */
export function* trapsAtCall(thread: Thread, call: number, when: 'before' | 'after'): Fiber<void> {
  const {breakpoints, machine, spec} = thread.process;
  const moment = diskMomentsOf(thread, call)?.[when === 'before' ? 0 : 1];
  const standsIn = breakpoints === undefined && when === 'before' && !IDLE_CALLS.includes(call);
  if (moment === undefined && !standsIn) return;
  const traps = machine.traps.armed.filter(
    (trap) => (moment !== undefined && trap.matches(moment)) || (standsIn && !isForMoment(trap)),
  );
  const name = moment ?? `syscall.${nameOfCall(call)}`;
  const action = machine.traps.reached(traps, name, () => framesOf(spec.path, thread.stack()));
  if (action === undefined) return;
  thread.process.debugger?.beforeFault(thread);
  yield* act(thread, name, action);
}

/** A thread that makes these has no goroutine to stall. */
const IDLE_CALLS: readonly number[] = numbersOf('futex', 'nanosleep', 'epoll_wait', 'epoll_pwait');

const isForMoment = (trap: FunctionTrap): boolean => MOMENTS.some((moment) => trap.matches(moment));
