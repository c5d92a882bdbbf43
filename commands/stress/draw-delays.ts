// commands/stress/draw-delays.ts: what is slow in each seed of a test. Short delays come first. Places near the test are
// preferred, and so are those that have not had a delay of that length yet. One run has many, because a run is expensive, and
// shrinking finds the few that matter.
import {Random} from '../../base/random.ts';
import {type Delay, NOTHING_SLOW, type Slowness} from '../../scenarios/go-test/stress-plan.ts';
import type {ReachedPlace} from './places.ts';

/** Any test fails on a machine that is slow enough. These are the limits of one delay, and of all in a run. */
export const DELAY_US_MAX = 500_000;
export const ALL_DELAYS_US_MAX = 2_000_000;
/** The longest delay of each level. Seed 2^n is the first that can have level n, or an earlier one if runs are expensive. */
const LEVELS_US = [1_000, 4_000, 16_000, 60_000, 200_000, DELAY_US_MAX] as const;
/** Go needs about that long to hand the other goroutines to another thread. */
export const DELAY_US_MIN = 200;
/** Of a run that starts a cluster and sends a few requests. */
const USUAL_EVENT_COUNT = 2_000;
const DELAYS_MAX = 80;
const TIMES_MAX = 20;
const UNSEEN_PASSES_MAX = 30;
/** Each operation pays these, so they stay below the heartbeats of etcd's tests in most runs. */
const SYNC_US_MAX = 100_000;
const SOCKET_US_MAX = 20_000;
/** A failure ends the test, so a known one would hide the others. */
const WEIGHT_OF_KNOWN_CAUSE = 0.02;

export interface Draws {
  /** Seeds must be asked for in their order. */
  slownessOf(seed: number): Slowness;
  /** These delays have explained a failure. */
  explained(delays: readonly Delay[]): void;
}

const fraction = (random: Random): number => (random.below(2 ** 24) + 1) / 2 ** 24;
/** Each order of magnitude is equally likely. */
const between = (random: Random, low: number, high: number): number =>
  Math.round(low * (high / low) ** fraction(random));

export class DelayDraws implements Draws {
  private readonly places: readonly ReachedPlace[];
  /** For each level, how often each place has been chosen. */
  private readonly tried = LEVELS_US.map(() => new Map<ReachedPlace, number>());
  private readonly causes = new Set<string>();
  private readonly cost: number;

  /** `eventCount`: of a run without delays. */
  constructor(places: readonly ReachedPlace[], eventCount: number) {
    this.places = places;
    this.cost = Math.max(1, eventCount / USUAL_EVENT_COUNT);
  }

  explained(delays: readonly Delay[]): void {
    for (const {place} of delays) this.causes.add(place);
  }

  slownessOf(seed: number): Slowness {
    const random = Random.fromSeed(`delays ${seed}`);
    const highest = Math.min(LEVELS_US.length - 1, Math.floor(Math.log2(1 + Math.max(0, seed - 1) * this.cost)));
    const level = Math.max(random.below(highest + 1), random.below(highest + 1));
    const longestUs = LEVELS_US[level] as number;
    const slow = (usMax: number): number =>
      random.below(6) === 0 ? between(random, DELAY_US_MIN, Math.min(usMax, longestUs)) : 0;
    const share = between(random, 20, 300) / 1_000;
    const count = Math.min(DELAYS_MAX, Math.ceil(share * this.places.length));
    const tried = this.tried[level] as Map<ReachedPlace, number>;
    const delays: Delay[] = [];
    let leftUs = ALL_DELAYS_US_MAX;
    for (const place of this.inDrawnOrder(random, tried).slice(0, count)) {
      const us = between(random, Math.max(DELAY_US_MIN, longestUs / 4), longestUs);
      if (us > leftUs) break;
      const times = random.below(4) === 0 ? Math.min(between(random, 2, TIMES_MAX), Math.ceil(leftUs / us / 4)) : 1;
      leftUs -= us * times;
      delays.push({function: place.function, place: place.place, ...this.momentAt(place, random), times, us});
      tried.set(place, (tried.get(place) ?? 0) + 1);
    }
    return {...NOTHING_SLOW, delays, syncUs: slow(SYNC_US_MAX), socketUs: slow(SOCKET_US_MAX)};
  }

  /** A weighted sample without replacement (Efraimidis and Spirakis). A place that is passed often has more to try. */
  private inDrawnOrder(random: Random, tried: ReadonlyMap<ReachedPlace, number>): ReachedPlace[] {
    const keyed = this.places.map((one) => {
      const passCount = one.passes.reduce((sum, {count}) => sum + count, 0);
      const novelty = 1 / (1 + (tried.get(one) ?? 0) / Math.sqrt(passCount)) ** 2;
      const weight = one.weight * novelty * (this.causes.has(one.place) ? WEIGHT_OF_KNOWN_CAUSE : 1);
      return {one, key: Math.log(fraction(random)) / weight};
    });
    return keyed.sort((a, b) => b.key - a.key).map(({one}) => one);
  }

  private momentAt({passes}: ReachedPlace, random: Random): Pick<Delay, 'fromUs' | 'hit'> {
    const {fromUs, count, isFull} = random.pick(passes);
    const isUnseen = isFull && random.below(3) === 0;
    return {fromUs, hit: isUnseen ? between(random, count, UNSEEN_PASSES_MAX) : 1 + random.below(count)};
  }
}

/**
 * The delays of a record, for another build. A fix moves lines and adds locks, so every other seed puts each delay at
 * another place of its function.
 */
export class RecordedDraws implements Draws {
  private readonly recorded: Slowness;
  private readonly firstSeed: number;
  private readonly places: readonly ReachedPlace[];

  constructor(recorded: Slowness, firstSeed: number, places: readonly ReachedPlace[]) {
    this.recorded = recorded;
    this.firstSeed = firstSeed;
    this.places = places;
  }

  explained(): void {}

  isMoved(seed: number): boolean {
    return (seed - this.firstSeed) % 2 !== 0;
  }

  slownessOf(seed: number): Slowness {
    const {delays, syncUs, socketUs} = this.recorded;
    const turn = Math.abs(seed - this.firstSeed) >> 1;
    const random = Random.fromSeed(`moved ${seed}`);
    const moved = (delay: Delay): Delay => {
      const others = this.places.filter((one) => one.function === delay.function);
      // With several delays, taking the places in turn would try only a few of their combinations.
      const other = others[delays.length === 1 ? turn % others.length : random.below(Math.max(1, others.length))];
      return {...delay, place: other?.place ?? delay.place};
    };
    return {delays: this.isMoved(seed) ? delays.map(moved) : delays, syncUs, socketUs};
  }
}
