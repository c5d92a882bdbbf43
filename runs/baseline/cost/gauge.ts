// runs/baseline/cost/gauge.ts: reads the meters of one cluster around an action, and removes what the action has not caused.

import type {Env} from '../../../base/env/env.ts';
import {type Fiber, sleepUs} from '../../../base/env/fiber.ts';
import type {Meters, Reading} from '../../../cluster/probes/experiments/meters.ts';
import {SETTLE_US} from '../../../cluster/probes/experiments/trial.ts';
import {SYMBOLS} from '../../../history/etcd-symbols.ts';
import {
  amountOf,
  type Collected,
  type Cost,
  goroutineChange,
  memoryChange,
  onlyMore,
  type Stack,
  without,
  withoutStacks,
  workBetween,
} from './amounts.ts';
import {FLOORS} from './differences.ts';
import {SlowTimers} from './slow-timers.ts';

/** A multiple of etcd's frequent timers. So each window has equally many heartbeats, commits and looks for expired leases. */
const PERIOD_US = 500_000;
/** Each of the timers with which members ask each other for their versions and their health fires twice in so many. */
const SLOW_TIMERS_PERIODS = 21;
/** To find a period in which none of them fires. */
const IDLE_TRIES_MAX = 4;
/** After a response. etcd's loops run every 100 ms, so one of these comes between any two of their rounds. */
const COLLECTIONS_US = [0, 90_000, 180_000];
/** Until a member has closed the connection of that request. */
const AFTER_COLLECTION_US = 2_000;

/** Since 3.6, each hundredth entry causes a snapshot in memory, whatever its request is. etcd: memorySnapshotCount. */
const OF_SNAPSHOTS = SYMBOLS.snapshotInMemory.pattern;

const bytesOf = (cost: Cost): number => cost.allocatedBytes?.total ?? 0;

export class Gauge {
  private readonly meters: Meters;
  private readonly env: Env;
  private readonly countsSnapshots: boolean;
  private slowTimers = new SlowTimers([]);
  private ofCollection: Cost = {};
  private idle: Cost = {};
  /** Undefined: what actions leave is not measured. */
  private before: Collected | undefined;

  constructor(meters: Meters, env: Env, countsSnapshots: boolean) {
    this.countsSnapshots = countsSnapshots;
    this.meters = meters;
    this.env = env;
  }

  /** Once for each cluster, while nothing else happens. */
  *calibrate(): Fiber<void> {
    const periods: Cost[] = [];
    while (periods.length < SLOW_TIMERS_PERIODS) periods.push(yield* this.during(this.sleep(PERIOD_US)));
    this.slowTimers = new SlowTimers(periods);
    yield* this.collect();
    this.ofCollection = this.counted(yield* this.during(this.collect()));
  }

  /** After the past of an experiment. Returns what the members do in a period without requests. */
  *prepare(collects: boolean): Fiber<Cost> {
    yield* this.sleep(2 * SETTLE_US);
    let idle = yield* this.during(this.sleep(PERIOD_US));
    for (let count = 1; count < IDLE_TRIES_MAX && this.slowTimers.haveFiredIn(idle); count++)
      idle = yield* this.during(this.sleep(PERIOD_US));
    this.idle = idle;
    this.before = collects ? yield* this.collected() : undefined;
    return this.slowTimers.withNoise(this.counted(idle), [idle]);
  }

  /** Directly before an action. */
  open(): Reading {
    this.meters.record(true);
    return this.meters.read();
  }

  /** Directly after it. */
  *close(start: Reading): Fiber<Cost> {
    const {meters, before} = this;
    const responseUs = meters.nowUs - start.atUs;
    const collections = before === undefined ? [] : yield* this.collections();
    const periodCount = Math.ceil((responseUs + 2 * SETTLE_US) / PERIOD_US);
    yield* this.sleep(start.atUs + periodCount * PERIOD_US - meters.nowUs);
    meters.record(false);
    const whole = this.workSince(start);
    const work = without(this.counted(whole), this.counted(this.idle), periodCount);
    return {
      ...this.slowTimers.withNoise(without(work, this.ofCollection, collections.length), [whole, this.idle]),
      responseUs: {total: responseUs},
      ...(before && (yield* this.remains(before, collections))),
    };
  }

  *collected(): Fiber<Collected> {
    const goroutines = this.meters.goroutines();
    yield* this.collect();
    return {...this.meters.read(), goroutines};
  }

  /** A collection costs more CPU time than most actions, so a later one is skipped unless much has been allocated since. */
  private *collections(): Fiber<Reading[]> {
    const {meters} = this;
    const fromUs = meters.nowUs;
    const all: Reading[] = [];
    for (const afterUs of COLLECTIONS_US) {
      yield* this.sleep(fromUs + afterUs - meters.nowUs);
      const last = all.at(-1);
      if (last !== undefined && bytesOf(this.counted(this.workSince(last))) < FLOORS.remainingBytes) continue;
      yield* this.collect();
      all.push(meters.read());
    }
    return all;
  }

  /** Memory that stays only until the next round of a loop counts too, because a busy cluster holds it all the time. */
  private *remains(before: Collected, collections: readonly Reading[]): Fiber<Cost> {
    const memories = collections.map((one) => amountOf(onlyMore(memoryChange(before, one))));
    const remainingBytes = memories.reduce((most, one) => (one.total > most.total ? one : most));
    // What is freed later would be subtracted from the next action.
    const hasLeft = (memories.at(-1)?.total ?? 0) >= FLOORS.remainingBytes;
    const after = hasLeft ? yield* this.collected() : {...this.meters.read(), goroutines: this.meters.goroutines()};
    this.before = after;
    yield* this.sleep(AFTER_COLLECTION_US);
    const remainingGoroutines = amountOf(onlyMore(goroutineChange(before, after)));
    return this.counted({remainingBytes, remainingGoroutines});
  }

  private *collect(): Fiber<void> {
    yield* this.meters.collect();
    yield* this.sleep(AFTER_COLLECTION_US);
  }

  private counted(cost: Cost): Cost {
    const isOfSnapshot = (stack: Stack): boolean => stack.some(({name}) => OF_SNAPSHOTS.test(name));
    return withoutStacks(cost, (stack) => this.slowTimers.has(stack) || (!this.countsSnapshots && isOfSnapshot(stack)));
  }

  private workSince(start: Reading): Cost {
    return workBetween(start, this.meters.read());
  }

  private *during(fiber: Fiber<void>): Fiber<Cost> {
    const start = this.open();
    yield* fiber;
    this.meters.record(false);
    return this.workSince(start);
  }

  private sleep(us: number): Fiber<void> {
    return sleepUs(this.env.clock, Math.max(1, us));
  }
}
