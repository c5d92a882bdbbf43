// library/run/time.ts: promises and time for the code of a case: virtual in a simulated cluster (turns.ts), real for real processes.
import {InvariantError} from '../../base/assert.ts';
import type {Random} from '../../base/random.ts';
import type {ClusterPort} from '../../cluster/port.ts';
import {asSeenByProgram, checkAlive} from './incarnation.ts';

/** A promise that other code settles. Settling twice does nothing. */
export interface Deferred<T> {
  readonly promise: Promise<T>;
  resolve(value: T): void;
  reject(error: unknown): void;
}

/**
 * A promise that may stay open for as long as the case runs (see Turns.quietUsMax). It is either the wait for a message,
 * with the error to throw if none comes, or the 'background' work of a watch or a renewal.
 */
export type OpenEndedWait = Error | 'background';

export interface CaseTime {
  /** The first failed assertion of this project that was thrown at the case. It decides the verdict, even if the case catches it. */
  readonly ownFailure: Error | undefined;
  /** Receives each error on its way from the world to the case. */
  thrown(error: unknown): void;
  /** Throws ForeignCall if the case must not call now, and ProgramKilled for the code of a killed program. */
  enter(): void;
  /** The moment of an input, for the journal. */
  moment(): {readonly event: number; readonly atUs: number};
  defer<T>(wait?: OpenEndedWait): Deferred<T>;
  sleep(us: number): Promise<void>;
  /** Resolves to true as soon as the condition holds, to false if it does not within `us` microseconds. */
  until(holds: () => boolean, us: number): Promise<boolean>;
  /** Runs real I/O of the case; virtual time stands still. */
  real<T>(act: () => Promise<T>): Promise<T>;
  /** Calls `act` after that many microseconds; returns what cancels it. */
  after(us: number, act: () => void): () => void;
  /** Nothing of the case runs from now on. */
  close(): void;
}

/** Where a case takes place. */
export interface Stage {
  readonly port: ClusterPort;
  readonly time: CaseTime;
}

/** What the globals need from the world of a case. */
export interface VirtualTime {
  nowUs(): number;
  /** Calls `act` after that time; returns what cancels it. */
  after(us: number, act: () => void): () => void;
  readonly random: Random;
}

/** Functions by name that get the world of the case before their own arguments. */
export type VirtualFunctions = Readonly<Record<string, (time: VirtualTime, ...given: never[]) => unknown>>;

/** How often a condition is checked again in real time. */
const LOOK_AGAIN_US = 10_000;

/** Real time, for real processes. */
export class RealTime implements CaseTime {
  ownFailure: Error | undefined;
  private readonly port: ClusterPort;
  private readonly patienceUs: number;
  private readonly timers = new Set<NodeJS.Timeout>();

  /** `patienceUs`: is added to each limit for a condition. */
  constructor(port: ClusterPort, patienceUs = 0) {
    this.patienceUs = patienceUs;
    this.port = port;
  }

  thrown(error: unknown): void {
    if (error instanceof InvariantError) this.ownFailure ??= error;
  }

  enter = checkAlive;
  moment = () => ({event: 0, atUs: this.port.nowUs()});
  real = <T>(act: () => Promise<T>): Promise<T> => act();

  /** Waits that lost a Promise.race() would keep the process alive. */
  close(): void {
    for (const timer of this.timers) clearTimeout(timer);
  }

  defer<T>(): Deferred<T> {
    let resolve: (value: T) => void = () => undefined;
    let reject: (error: unknown) => void = () => undefined;
    const promise = new Promise<T>((resolved, rejected) => {
      resolve = resolved;
      reject = rejected;
    });
    return {promise: asSeenByProgram(promise), resolve, reject};
  }

  sleep(us: number): Promise<void> {
    const {promise, resolve} = this.defer<void>();
    this.after(us, resolve);
    return promise;
  }

  async until(holds: () => boolean, us: number): Promise<boolean> {
    const endUs = this.port.nowUs() + us + this.patienceUs;
    while (!holds()) {
      if (this.port.nowUs() >= endUs) return false;
      await this.sleep(LOOK_AGAIN_US);
    }
    return true;
  }

  after(us: number, act: () => void): () => void {
    const timer = setTimeout(() => {
      this.timers.delete(timer);
      act();
    }, us / 1000);
    this.timers.add(timer);
    return () => {
      clearTimeout(timer);
      this.timers.delete(timer);
    };
  }
}
