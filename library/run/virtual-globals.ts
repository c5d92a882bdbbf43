// library/run/virtual-globals.ts: inside a simulated case, timers, clocks and random numbers belong to the simulation, so a user's own
// controller runs unchanged and the same way every time. Everywhere else they are untouched: an AsyncLocalStorage says which code belongs to
// a case.
import {AsyncLocalStorage} from 'node:async_hooks';
import {syncBuiltinESMExports} from 'node:module';
import timers from 'node:timers';
import timersPromises from 'node:timers/promises';
import type {VirtualFunctions, VirtualTime} from './time.ts';
import {randomFunctions} from './virtual-random.ts';

/** 14 November 2023: virtual time has to begin somewhere, the same for every run. */
const EPOCH_MS = 1_700_000_000_000;
/** The shortest interval of Node. */
const INTERVAL_US_MIN = 1_000;

const scope = new AsyncLocalStorage<VirtualTime>();
/** What this file has put in the place of real functions. */
const ours = new WeakSet<object>();
/** The real modules: fake timers of a test runner may replace them before the first case. */
const realTimers = {...timers};
const realTimerPromises = {...timersPromises};
let isSynced = false;

/** Runs code whose timers and clocks are those of the world. */
export function withVirtualTime<T>(time: VirtualTime, run: () => Promise<T>): Promise<T> {
  install();
  return scope.run(time, run);
}

/** Replaces functions of an object. Code outside of cases still gets the real ones. */
function replace(owner: object, functions: VirtualFunctions, originals: object = owner): void {
  for (const [name, virtual] of Object.entries(functions)) {
    replaceOne(owner, name, originals, (real) => {
      return function (this: unknown, ...given: never[]): unknown {
        const time = scope.getStore();
        return time === undefined ? Reflect.apply(real, this ?? owner, given) : virtual(time, ...given);
      };
    });
  }
}

type AnyFunction = (...given: never[]) => unknown;

/** Replaces one function, unless this version of Node does not have it, or it is replaced already. */
function replaceOne(owner: object, name: string, originals: object, make: (real: AnyFunction) => AnyFunction): void {
  const real: unknown = Reflect.get(originals, name);
  const current: unknown = Reflect.get(owner, name);
  if (typeof real !== 'function' || typeof current !== 'function' || ours.has(current)) return;
  const made = make(real as AnyFunction);
  ours.add(made);
  // util.promisify(setTimeout) and process.hrtime.bigint() are properties of the functions. Fake timers leave their notes there.
  const {prototype: _, ...own} = Object.getOwnPropertyDescriptors(current) as PropertyDescriptorMap;
  Reflect.set(owner, name, Object.defineProperties(made, own));
}

const toUs = (ms: number | undefined): number => Math.max(0, Math.round((ms ?? 0) * 1000));
const nowMs = (time: VirtualTime): number => EPOCH_MS + Math.floor(time.nowUs() / 1000);

/** What setTimeout returns inside a case. */
class VirtualTimer {
  private readonly start: () => () => void;
  private stop: () => void;

  /** `start` begins to wait and returns what cancels it. */
  constructor(start: () => () => void) {
    this.start = start;
    this.stop = start();
  }

  ref = (): this => this;
  unref = (): this => this;
  hasRef = (): boolean => true;
  refresh = (): this => {
    this.stop();
    this.stop = this.start();
    return this;
  };
  close = (): this => {
    this.stop();
    return this;
  };
  [Symbol.dispose](): void {
    this.stop();
  }
}

type Act = (...given: unknown[]) => void;

const TIMERS: VirtualFunctions = {
  setTimeout: (time, act: Act, ms?: number, ...given: unknown[]) =>
    new VirtualTimer(() => time.after(toUs(ms), () => act(...given))),
  setImmediate: (time, act: Act, ...given: unknown[]) => new VirtualTimer(() => time.after(0, () => act(...given))),
  setInterval: (time, act: Act, ms?: number, ...given: unknown[]) =>
    new VirtualTimer(() => {
      let cancel = (): void => undefined;
      const next = (): void => {
        cancel = time.after(Math.max(INTERVAL_US_MIN, toUs(ms)), () => {
          next();
          act(...given);
        });
      };
      next();
      return () => cancel();
    }),
};

interface Abortable {
  readonly signal?: AbortSignal;
}

function sleep<T>(time: VirtualTime, ms?: number, value?: T, {signal}: Abortable = {}): Promise<T | undefined> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      cancel();
      reject(new DOMException('The operation was aborted', {name: 'AbortError', cause: signal?.reason}));
    };
    const cancel = time.after(toUs(ms), () => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, {once: true});
  });
}

async function* ticks<T>(
  time: VirtualTime,
  ms?: number,
  value?: T,
  options?: Abortable,
): AsyncGenerator<T | undefined> {
  for (;;) yield await sleep(time, ms, value, options);
}

const TIMER_PROMISES: VirtualFunctions = {
  setTimeout: sleep,
  setImmediate: (time, value?: unknown, options?: Abortable) => sleep(time, 0, value, options),
  setInterval: ticks,
};

/** process.hrtime() and process.hrtime.bigint(), in nanoseconds. */
const hrtime = (time: VirtualTime, [seconds, nanos]: readonly [number, number] = [0, 0]): [number, number] => {
  const passed = time.nowUs() * 1000 - (seconds * 1e9 + nanos);
  return [Math.floor(passed / 1e9), passed % 1e9];
};

const instant = (time: VirtualTime): Temporal.Instant =>
  new Temporal.Instant(BigInt(EPOCH_MS * 1000 + time.nowUs()) * 1000n);

const zoned = (time: VirtualTime, zone: Temporal.TimeZoneLike = Temporal.Now.timeZoneId()): Temporal.ZonedDateTime =>
  instant(time).toZonedDateTimeISO(zone);

const TEMPORAL_NOW: VirtualFunctions = {
  instant,
  zonedDateTimeISO: zoned,
  plainDateTimeISO: (time, zone?: Temporal.TimeZoneLike) => zoned(time, zone).toPlainDateTime(),
  plainDateISO: (time, zone?: Temporal.TimeZoneLike) => zoned(time, zone).toPlainDate(),
  plainTimeISO: (time, zone?: Temporal.TimeZoneLike) => zoned(time, zone).toPlainTime(),
};

/** Does nothing if everything is in place. Fake timers of a test runner put the real functions back when they end. */
function install(): void {
  replace(globalThis, TIMERS);
  replace(timers, TIMERS, realTimers);
  replace(timersPromises, TIMER_PROMISES, realTimerPromises);
  replace(timersPromises.scheduler, {wait: sleep, yield: (time) => sleep(time)});
  for (const name of ['clearTimeout', 'clearInterval', 'clearImmediate']) {
    const clear = (real: AnyFunction) => (timer: never) =>
      (timer as unknown) instanceof VirtualTimer ? (timer as VirtualTimer).close() : real(timer);
    replaceOne(globalThis, name, globalThis, clear);
    replaceOne(timers, name, realTimers, clear);
  }
  replace(AbortSignal, {
    timeout: (time, ms: number) => {
      const controller = new AbortController();
      const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
      time.after(toUs(ms), () => controller.abort(reason));
      return controller.signal;
    },
  });
  replace(performance, {now: (time) => time.nowUs() / 1000});
  replace(process.hrtime, {bigint: (time) => BigInt(time.nowUs()) * 1000n});
  replace(process, {hrtime});
  // Node can be built without it, and the contexts of some test runners lack it.
  if ('Temporal' in globalThis) replace(Temporal.Now, TEMPORAL_NOW);
  for (const [owner, functions] of randomFunctions()) replace(owner, functions);
  if (!ours.has(Date)) installDate();
  installForVitest();
  // `import {setTimeout} from 'node:timers'` sees the new functions, too.
  if (!isSynced) syncBuiltinESMExports();
  isSynced = true;
}

/** The same class, so that `instanceof Date` holds for dates from everywhere. */
function installDate(): void {
  const real = globalThis.Date;
  const now = (): number => {
    const time = scope.getStore();
    return time === undefined ? real.now() : nowMs(time);
  };
  globalThis.Date = new Proxy(real, {
    construct: (target, given, made) => Reflect.construct(target, given.length === 0 ? [now()] : given, made),
    apply: () => new real(now()).toString(),
    get: (target, name, from) => (name === 'now' ? now : Reflect.get(target, name, from)),
  });
  ours.add(globalThis.Date);
  real.prototype.constructor = globalThis.Date;
}

/** The frames of vi.waitFor(), vi.waitUntil() and expect.poll(). */
const POLLING_OF_VITEST = /\b(waitFor|waitUntil|promise) \(.*vitest/;

/**
 * vitest keeps its own copies of the real timers, and polls with them. Inside a case it would then wait in real time,
 * while virtual time stands still. Its other uses of these copies, such as the timeout of a test, must stay real.
 */
function installForVitest(): void {
  const key = Object.getOwnPropertySymbols(globalThis).find(({description}) => description === 'vitest:SAFE_TIMERS');
  const copies: unknown = key && Reflect.get(globalThis, key);
  if (typeof copies !== 'object' || copies === null || ours.has(copies)) return;
  ours.add(copies);
  for (const name of ['setTimeout', 'setInterval', 'clearTimeout', 'clearInterval']) {
    const real: unknown = Reflect.get(copies, name);
    const isPolling = (): boolean => scope.getStore() !== undefined && POLLING_OF_VITEST.test(new Error().stack ?? '');
    Object.defineProperty(copies, name, {get: () => (isPolling() ? Reflect.get(timers, name) : real)});
  }
}
