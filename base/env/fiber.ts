// base/env/fiber.ts: fibers and their wait functions. A fiber is a generator: `yield wait` parks it until the wait is over,
// `yield*` calls another fiber. Between two yields nothing else runs, so `yield` marks every place where the world may
// change. A wait tests a condition, not an event. A wake-up may be spurious, and every wait here tests its condition
// again, so a wake-up without a waiting fiber is not lost. The runner (sim/) owns the task of a fiber; nothing here
// depends on time or order.

/** The running fiber as a wait sees it. */
export interface Task {
  /**
   * Makes a parked fiber ready; does nothing if it is already ready or running. `isEvent`: an event of the world wakes it, not another fiber. Then it
   * may run before this returns.
   */
  wake(isEvent?: boolean): void;
  /** Wakes it when the monotonic clock of its machine reaches this time, unless it is woken and parks again before. */
  wakeAt(monotonicUs: number): void;
}

/** Something to wait for. park() registers the task, so that a change of the condition can wake it. */
export interface Wait {
  park(task: Task): void;
}

/** A server loop or a step of one. Returns when done; throws to fail. */
export type Fiber<T> = Generator<Wait, T, void>;

/** A wait whose outcome can be tested and taken; what select() chooses from. take() only after ready(). */
export interface Waitable<T> extends Wait {
  ready(): boolean;
  take(): T;
}

/** A running fiber, seen by the one who spawned it. */
export interface FiberHandle<T> {
  readonly name: string;
  /** Ready when the fiber has returned or was cancelled. */
  readonly ended: Waitable<FiberEnd<T>>;
  /** Ends the fiber at its present wait; its `finally` blocks run and must not wait. */
  cancel(): void;
}

/** Never happens. */
export const NEVER: Waitable<unknown> = {ready: () => false, take: () => undefined, park: () => undefined};

/** How a fiber ended. A thrown error never appears here: it is a panic that ends the whole process, as in Go. */
export type FiberEnd<T> = {readonly kind: 'returned'; readonly value: T} | {readonly kind: 'cancelled'};

/** Parks until the wait is finished and takes its value. */
export function* until<T>(wait: Waitable<T>): Fiber<T> {
  while (!wait.ready()) yield wait;
  return wait.take();
}

/** Tasks that wait for one condition. Code that changes the condition calls notify(). */
export class Signal implements Wait {
  // Mostly one task waits, and an array for it would be the largest part of a wait.
  private first: Task | undefined;
  private others: Task[] | undefined;

  park(task: Task): void {
    if (this.first === undefined) this.first = task;
    else if (this.first === task) return;
    else if (this.others === undefined) this.others = [task];
    else if (!this.others.includes(task)) this.others.push(task);
  }

  /**
   * Wakes all parked tasks; each checks its condition again. `isEvent`: an event of the world whose time was drawn, such as the arrival of a frame, is
   * the reason. No second delay follows then.
   */
  notify(isEvent = false): void {
    const {first, others} = this;
    if (first === undefined) return;
    this.first = undefined;
    this.others = undefined;
    first.wake(isEvent);
    if (others !== undefined) for (const task of others) task.wake(isEvent);
  }
}

/** A condition that is checked again whenever its signal is notified. */
export function condition(signal: Signal, holds: () => boolean): Waitable<void> {
  return {ready: holds, take: () => undefined, park: (task) => signal.park(task)};
}

/** What select() needs from the world: the scheduler's choice among ready cases. */
export interface Chooser {
  /** A whole number from 0 to countMax - 1, drawn from the `schedule` stream. */
  choose(countMax: number): number;
}

type Cases = Readonly<Record<string, Waitable<unknown>>>;
type Chosen<C extends Cases> = {
  [K in keyof C & string]: {readonly kind: K; readonly value: C[K] extends Waitable<infer T> ? T : never};
}[keyof C & string];

/**
 * Parks until one of the cases is ready and takes it; if several are ready, the scheduler's stream chooses. Go: select.
 */
export function* select<C extends Cases>(chooser: Chooser, cases: C): Fiber<Chosen<C>> {
  for (;;) {
    const kind = pickReady(chooser, cases);
    if (kind !== undefined) return {kind, value: cases[kind]?.take()} as Chosen<C>;
    yield new AnyOf(cases);
  }
}

/** Parks at all of the waits. */
class AnyOf implements Wait {
  private readonly cases: Cases;
  constructor(cases: Cases) {
    this.cases = cases;
  }
  park(task: Task): void {
    const {cases} = this;
    for (const kind in cases) cases[kind]?.park(task);
  }
}

/** The name of the chosen one. */
function pickReady(chooser: Chooser, cases: Cases): string | undefined {
  let readyCount = 0;
  let last: string | undefined;
  for (const kind in cases) {
    if (cases[kind]?.ready()) {
      readyCount++;
      last = kind;
    }
  }
  if (readyCount <= 1) return last;
  let skip = chooser.choose(readyCount);
  for (const kind in cases) if (cases[kind]?.ready() && skip-- === 0) return kind;
  return last;
}

/** What timers need from a clock. */
export interface MonotonicClock {
  /** Microseconds since the machine booted, by its own, possibly drifting, clock; never goes back. */
  monotonicUs(): number;
}

/** Ready from that time on. */
export class Deadline implements Waitable<void> {
  private readonly clock: MonotonicClock;
  readonly atUs: number;
  constructor(clock: MonotonicClock, atUs: number) {
    this.clock = clock;
    this.atUs = atUs;
  }
  ready(): boolean {
    return this.clock.monotonicUs() >= this.atUs;
  }
  take(): void {}
  park(task: Task): void {
    task.wakeAt(this.atUs);
  }
}

/** A deadline after this number of microseconds. Go: time.After. */
export function after(clock: MonotonicClock, delayUs: number): Deadline {
  return new Deadline(clock, clock.monotonicUs() + delayUs);
}

/** Parks for this number of microseconds of the machine's clock. Go: time.Sleep. */
export function* sleepUs(clock: MonotonicClock, delayUs: number): Fiber<void> {
  const deadline = after(clock, delayUs);
  while (!deadline.ready()) yield deadline;
}
