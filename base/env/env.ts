// base/env/env.ts: the complete interface between a process and its world. A process has one Env; a restart creates a new
// one.
import type {ReportAct} from '../act.ts';
import type {Random} from '../random.ts';
import type {Disk} from './disk.ts';
import type {Chooser, Fiber, FiberHandle, MonotonicClock} from './fiber.ts';
import type {Network} from './network.ts';

/** The machine's two clocks. Timeouts use monotonicUs; what users see may use wallUs, which may jump either way. */
export interface Clock extends MonotonicClock {
  /** Microseconds since 1970 by the machine's wall clock. */
  wallUs(): number;
}

/** Trace of a process. Costs almost nothing while full tracing is disabled. */
export interface Trace {
  /** True if events are recorded: check it before building the string. */
  readonly enabled: boolean;
  /** One line about this process; only if enabled. */
  event(text: string): void;
  /** Counts that a place in the code was reached; the campaign page lists the marks that were never hit. */
  mark(name: string): void;
  /** A known bug of etcd has just taken its wrong branch. */
  readonly act: ReportAct;
}

/** The error that an armed failpoint returns. */
export class FailpointError extends Error {
  override readonly name = 'FailpointError';
}

/** Named places where a test can crash, pause, delay or fail the process. The names are etcd's own. */
export interface Failpoints {
  /** False as long as none is armed in this process: check it before hit(). */
  readonly armed: boolean;
  /** Acts as armed: returns, waits, throws, or never returns (crash). */
  hit(name: string): Fiber<void>;
}

export interface Env extends Chooser {
  /** The machine's name; also its host on the network. */
  readonly name: string;
  readonly clock: Clock;
  /** This process's own stream; a restart gets a new one. */
  readonly random: Random;
  readonly disk: Disk;
  readonly network: Network;
  readonly trace: Trace;
  readonly failpoints: Failpoints;
  /**
   * Runs concurrently with the caller and ends with the process. An error thrown out of a fiber is a panic: the process
   * exits.
   */
  spawn<T>(name: string, fiber: Fiber<T>): FiberHandle<T>;
}
