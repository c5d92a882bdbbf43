// sim/linux/traps/breakpoints.ts: the breakpoints of one process, for coverage and for faults at and inside functions.
// Guarantee: a breakpoint at which nothing acts changes neither the virtual time nor the digest.

import type {Fiber} from '../../../base/env/fiber.ts';
import {type FunctionTrap, LOG_MOMENT, type TrapAction} from '../../function-traps.ts';
import {getWord, PAGE_BYTES, setWord} from '../calls/abi.ts';
import {framesOf, type GoFunction, type GoTable} from '../executable/go-table.ts';
import type {StallPoint} from '../processors/processor.ts';
import {HOST} from '../processors/processors.ts';
import type {FunctionSpec, Supervision, ThreadTraps} from '../supervision.ts';
import {breakpointAddress, callFunction, REG} from '../tracing/registers.ts';
import type {Thread} from '../tracing/thread.ts';
import type {CoveredCode} from './coverage.ts';
import {InnerStalls} from './inner-stalls.ts';
import {act} from './trap-action.ts';

interface Site {
  /** A logger can also be one of the program's own functions, so two sites can have the same address. */
  readonly function: GoFunction;
  readonly trap: FunctionTrap;
}

/** A goroutine that is entering its stall. */
interface Entering {
  readonly name: string;
  readonly point: StallPoint;
  readonly action: TrapAction;
}

export class Breakpoints implements CoveredCode, ThreadTraps {
  private readonly process: Supervision;
  private readonly own: readonly GoFunction[];
  private readonly loggers: readonly GoFunction[];
  private readonly table: GoTable;
  private readonly inner: InnerStalls;
  private readonly matching = new WeakMap<FunctionTrap, readonly GoFunction[]>();
  private readonly entering = new Map<Thread, Entering>();
  private traps: readonly FunctionTrap[] = [];
  private sites = new Map<number, Site[]>();
  /** While traps are followed, their addresses are collected, because hundreds can change at once. */
  private isCollecting = false;
  private collected: number[] = [];

  constructor(process: Supervision, functions: FunctionSpec) {
    this.process = process;
    this.own = functions.own;
    this.loggers = (functions.loggers ?? []).map((one) => ({...one, name: LOG_MOMENT}));
    this.table = functions.table;
    this.inner = new InnerStalls(process, functions, (address) => this.update(address));
    process.spec.coverage?.attach(this);
  }

  release(): void {
    this.process.spec.coverage?.detach(this);
  }

  write(address: number, bytes: Uint8Array): void {
    this.process.tracee.writeCode(address, bytes);
  }

  refresh(address: number): void {
    this.update(address);
  }

  /** Before a thread runs. */
  followTraps(): void {
    const {machine, spec} = this.process;
    const {armed} = machine.traps;
    this.isCollecting = true;
    spec.coverage?.beforeRun?.(machine.kernel.nowUs);
    this.inner.follow();
    if (armed !== this.traps) this.change(armed);
    this.isCollecting = false;
    if (this.collected.length === 0) return;
    const byPage = Map.groupBy(this.collected, (address) => address - (address % PAGE_BYTES));
    this.collected = [];
    for (const [page, addresses] of byPage) this.updatePage(page, addresses);
  }

  private change(armed: readonly FunctionTrap[]): void {
    const before = this.sites;
    this.traps = armed;
    this.sites = new Map();
    for (const trap of armed) {
      const functions = this.matching.getOrInsertComputed(trap, () =>
        [...this.own, ...this.loggers].filter(({name}) => trap.matches(name)),
      );
      for (const one of functions)
        this.sites.set(one.address, [...(this.sites.get(one.address) ?? []), {function: one, trap}]);
    }
    for (const address of new Set([...before.keys(), ...this.sites.keys()]))
      if (before.has(address) !== this.sites.has(address)) this.update(address);
  }

  trapped(thread: Thread): 'foreign' | 'passed' | Fiber<void> {
    const {tracee, machine, spec} = this.process;
    const regs = tracee.getRegs(thread.tid);
    const address = breakpointAddress(regs);
    if (!this.isWanted(address)) return 'foreign';
    setWord(regs, REG.programCounter, address);
    tracee.setRegs(thread.tid, regs);
    const stack = () => framesOf(spec.path, thread.stack('at entry'));
    spec.coverage?.reached(address, machine.name, machine.kernel.nowUs, stack);
    const entering = this.entering.get(thread);
    if (entering?.point.afterCall === address) return this.stall(thread, entering);
    const inside = this.inner.reached(thread, address);
    if (inside !== undefined) return inside;
    for (const site of this.sites.get(address) ?? []) {
      const action = machine.traps.reached([site.trap], site.function.name, stack);
      if (action !== undefined) return this.begin(thread, site, action);
    }
    this.stepOver(thread, address);
    return 'passed';
  }

  private begin(thread: Thread, site: Site, action: TrapAction): 'passed' | Fiber<void> {
    this.process.debugger?.beforeFault(thread);
    this.followTraps();
    const {name} = site.function;
    const {stallPointOf} = HOST.runtime;
    if (action.stallUs === 0) return act(thread, name, action);
    if (stallPointOf === undefined)
      return this.inner.stallAtEntry(thread, site.function, (stalled) => act(stalled, name, action));
    const point = stallPointOf(this.table, site.function);
    if (point === undefined) return act(thread, name, action);
    this.enter(thread, {name, point, action});
    return 'passed';
  }

  private enter(thread: Thread, entering: Entering): void {
    const {tracee} = this.process;
    const {branch, call, afterCall, enterSyscall} = entering.point;
    const regs = tracee.getRegs(thread.tid);
    setWord(regs, REG.programCounter, branch);
    tracee.setRegs(thread.tid, regs);
    while (getWord(tracee.getRegs(thread.tid), REG.programCounter) !== call) tracee.step(thread.tid);
    this.entering.set(thread, entering);
    this.update(afterCall);
    callFunction(tracee, thread.tid, enterSyscall, afterCall);
  }

  private *stall(thread: Thread, {name, point, action}: Entering): Fiber<void> {
    this.entering.delete(thread);
    this.update(point.afterCall);
    yield* act(thread, name, action);
    callFunction(this.process.tracee, thread.tid, point.exitSyscall, point.afterCall);
  }

  private stepOver(thread: Thread, address: number): void {
    if (!this.isWanted(address)) return;
    this.write(address, this.table.file.read(address, HOST.code.breakpoint.length));
    // An instruction that faults, as with a nil pointer, must fault again for Go to see it, so it loses its breakpoint.
    if (this.process.tracee.step(thread.tid)) this.update(address);
  }

  private isWanted(address: number): boolean {
    if (this.sites.has(address) || this.process.spec.coverage?.awaits(address) === true) return true;
    if (this.inner.awaits(address)) return true;
    return this.entering.size > 0 && [...this.entering.values()].some(({point}) => point.afterCall === address);
  }

  private update(address: number): void {
    if (this.isCollecting) this.collected.push(address);
    else this.write(address, this.codeAt(address));
  }

  /** The page is read from the process, because it can have other changes. */
  private updatePage(page: number, addresses: readonly number[]): void {
    if (addresses.length === 1) return this.update(addresses[0] as number);
    const before = this.process.tracee.peek(page, PAGE_BYTES);
    const after = Buffer.from(before);
    for (const address of addresses) after.set(this.codeAt(address), address - page);
    if (!after.equals(before)) this.write(page, after);
  }

  private codeAt(address: number): Uint8Array {
    return this.isWanted(address) ? HOST.code.breakpoint : this.table.file.read(address, HOST.code.breakpoint.length);
  }
}
