// sim/linux/traps/inner-stalls.ts: the stalls inside the functions of one process: which places are armed or rest, and the way
// of a goroutine from a place into its stall and back (preemption.ts).
import {countWhile} from '../../../base/count-while.ts';
import {Deadline, type Fiber, type Waitable} from '../../../base/env/fiber.ts';
import type {StallTrap} from '../../function-traps.ts';
import {getWord, setWord} from '../calls/abi.ts';
import {framesOf, type GoFunction} from '../executable/go-table.ts';
import type {FunctionSpec, Supervision} from '../supervision.ts';
import {callFunction, REG} from '../tracing/registers.ts';
import type {Thread} from '../tracing/thread.ts';
import {growthOf, hasRoomToPreempt, type Preemption, preemptionOf} from './preemption.ts';
import {type StallPlace, stallPlacesOf} from './stall-places.ts';

interface Site extends StallPlace {
  readonly trap: StallTrap;
  /** The time of the world from which it is armed. */
  fromUs: number;
}

/** What the thread that runs the goroutine by then does. */
type Stall = (thread: Thread) => Fiber<void>;

interface Preempted {
  readonly stall: Stall;
  isInSyscall: boolean;
}

/** After a goroutine that had no room on its stack. Without a rest, a loop would stop in each round. */
const RETRY_US = 1_000;

export class InnerStalls {
  private readonly process: Supervision;
  private readonly functions: FunctionSpec;
  private readonly refresh: (address: number) => void;
  private readonly armed = new Map<number, Site[]>();
  /** The earliest comes last. */
  private resting: Site[] = [];
  /** By the addresses of the goroutines. */
  private readonly preempted = new Map<number, Preempted>();
  /** The same for those whose stack grows first, after which their function begins again. */
  private readonly growing = new Map<number, {readonly function: GoFunction; readonly stall: Stall}>();
  private traps: readonly StallTrap[] = [];
  private preemption: Preemption | undefined;

  /** `refresh`: an address has begun or ceased to be awaited. */
  constructor(process: Supervision, functions: FunctionSpec, refresh: (address: number) => void) {
    this.process = process;
    this.functions = functions;
    this.refresh = refresh;
  }

  /** Before a thread runs. */
  follow(): void {
    const {kernel, traps} = this.process.machine;
    if (traps.stalls !== this.traps) this.change(traps.stalls);
    while ((this.resting.at(-1)?.fromUs ?? Number.POSITIVE_INFINITY) <= kernel.nowUs)
      this.arm(this.resting.pop() as Site);
  }

  awaits(address: number): boolean {
    if (this.growing.size > 0 && [...this.growing.values()].some((one) => one.function.address === address))
      return true;
    return this.armed.has(address) || (this.preempted.size > 0 && this.preemption?.resumes.includes(address) === true);
  }

  /** The thread stands before the instruction at this address. Undefined: it can execute that. */
  reached(thread: Thread, address: number): 'passed' | Fiber<void> | undefined {
    const {preemption} = this;
    if (preemption === undefined || !this.awaits(address)) return undefined;
    const {tracee} = this.process;
    const grown = this.growing.size === 0 ? undefined : this.afterGrowth(thread, address);
    if (grown !== undefined) return grown;
    const site = this.armed.get(address)?.find((one) => !this.passes(one, address));
    if (site === undefined && this.preempted.size === 0) return undefined;
    const regs = tracee.getRegs(thread.tid);
    if (site !== undefined) return this.preempt(thread, site, regs, preemption);
    const goroutine = getWord(regs, REG.goroutine);
    const preempted = this.preempted.get(goroutine);
    if (preempted === undefined) return undefined;
    if (preempted.isInSyscall) {
      this.preempted.delete(goroutine);
      if (this.preempted.size === 0) preemption.resumes.forEach(this.refresh);
      return this.inSystemCall(thread, preempted.stall, preemption, address);
    }
    preempted.isInSyscall = true;
    callFunction(tracee, thread.tid, preemption.enterSyscall, address);
    return 'passed';
  }

  /** For a thread at the entry of a function. Where Go cannot preempt the goroutine, the whole thread stalls. */
  stallAtEntry(thread: Thread, one: GoFunction, stall: Stall): 'passed' | Fiber<void> {
    const {tracee} = this.process;
    const {table} = this.functions;
    this.preemption ??= preemptionOf(table);
    if (this.preemption === undefined || !table.isSafePoint(one, one.address)) return stall(thread);
    const regs = tracee.getRegs(thread.tid);
    if (hasRoomToPreempt(tracee, regs)) return this.begin(thread, regs, stall, this.preemption);
    const growth = growthOf(table, one);
    if (growth === undefined) return stall(thread);
    this.growing.set(getWord(regs, REG.goroutine), {function: one, stall});
    this.refresh(one.address);
    setWord(regs, REG.programCounter, growth);
    tracee.setRegs(thread.tid, regs);
    return 'passed';
  }

  private afterGrowth(thread: Thread, address: number): 'passed' | Fiber<void> | undefined {
    const goroutine = getWord(this.process.tracee.getRegs(thread.tid), REG.goroutine);
    const grown = this.growing.get(goroutine);
    if (grown?.function.address !== address) return undefined;
    this.growing.delete(goroutine);
    this.refresh(address);
    return this.stallAtEntry(thread, grown.function, grown.stall);
  }

  private passes(site: Site, address: number): boolean {
    const {name, trap} = site;
    if (trap.passes?.(name, address) !== true) return false;
    const untilUs = trap.restsUntilUs(name);
    if (untilUs > this.process.machine.kernel.nowUs) {
      this.disarm(site);
      this.rest(site, untilUs);
    }
    return true;
  }

  private preempt(thread: Thread, site: Site, regs: Int32Array, preemption: Preemption): 'passed' | undefined {
    const {machine, spec, tracee} = this.process;
    const {name, trap} = site;
    this.disarm(site);
    if (!hasRoomToPreempt(tracee, regs)) {
      this.rest(site, machine.kernel.nowUs + RETRY_US);
      return undefined;
    }
    const length = trap.reached(name, () => framesOf(spec.path, thread.stack()));
    this.process.debugger?.beforeFault(thread);
    this.rest(site, trap.restsUntilUs(name));
    return this.begin(thread, regs, () => this.hold(name, length), preemption);
  }

  private begin({tid}: Thread, regs: Int32Array, stall: Stall, {preempt, resumes}: Preemption): 'passed' {
    const {tracee} = this.process;
    this.preempted.set(getWord(regs, REG.goroutine), {stall, isInSyscall: false});
    if (this.preempted.size === 1) resumes.forEach(this.refresh);
    REG.pushPreemption(tracee, regs, preempt);
    tracee.setRegs(tid, regs);
    return 'passed';
  }

  private *inSystemCall(thread: Thread, stall: Stall, {exitSyscall}: Preemption, address: number): Fiber<void> {
    yield* stall(thread);
    callFunction(this.process.tracee, thread.tid, exitSyscall, address);
  }

  /** `length`: microseconds, or what ends the stall. */
  private *hold(name: string, length: number | Waitable<unknown>): Fiber<void> {
    const {clock, digest, env, machine} = this.process;
    digest.text(name);
    if (typeof length === 'number') machine.held.stall(length);
    const end = typeof length === 'number' ? new Deadline(env.clock, clock.nowUs + length) : length;
    while (!end.ready()) yield end;
  }

  private change(traps: readonly StallTrap[]): void {
    const added = traps.filter((trap) => !this.traps.includes(trap));
    this.traps = traps;
    this.resting = this.resting.filter(({trap}) => traps.includes(trap));
    for (const site of new Set([...this.armed.values()].flat())) if (!traps.includes(site.trap)) this.disarm(site);
    if (added.length > 0) this.preemption ??= preemptionOf(this.functions.table);
    for (const trap of added) {
      const all = this.preemption && stallPlacesOf(this.functions, trap.at);
      const places = all?.filter(({name}) => trap.matches(name));
      trap.placed(places?.length);
      for (const place of places ?? []) this.rest({...place, trap, fromUs: 0}, trap.restsUntilUs(place.name));
    }
  }

  private rest(site: Site, untilUs: number): void {
    if (untilUs === Number.POSITIVE_INFINITY) return;
    site.fromUs = untilUs;
    const laterCount = countWhile(this.resting, ({fromUs}) => fromUs > untilUs);
    this.resting.splice(laterCount, 0, site);
  }

  private arm(site: Site): void {
    for (const address of site.addresses) {
      this.armed.set(address, [...(this.armed.get(address) ?? []), site]);
      this.refresh(address);
    }
  }

  private disarm(site: Site): void {
    for (const address of site.addresses) {
      const others = (this.armed.get(address) ?? []).filter((other) => other !== site);
      if (others.length > 0) this.armed.set(address, others);
      else this.armed.delete(address);
      this.refresh(address);
    }
  }
}
