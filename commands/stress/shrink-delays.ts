// commands/stress/shrink-delays.ts: the fewest and shortest delays with which a test still fails in the same way.
import {partsByHalves, withoutPart} from '../../base/halves.ts';
import {kindOf, type TestFailure} from '../../scenarios/go-test/read-output.ts';
import {type Delay, NOTHING_SLOW, type Slowness} from '../../scenarios/go-test/stress-plan.ts';
import {DELAY_US_MIN} from './draw-delays.ts';
import type {Trial} from './trial.ts';

/** A length counts as the shortest if one that is this much shorter passes. */
const PRECISION = 1.15;
/** A removal shifts what comes after it, so the last few delays also get other seeds. */
const OTHER_SEEDS = {count: 2, delaysMax: 4} as const;

export interface Failing {
  readonly slowness: Slowness;
  readonly seed: number;
  readonly trial: Trial;
  readonly failure: TestFailure;
}

export interface Shrinking {
  /** Undefined: the command is ending. */
  run(slowness: Slowness, seed: number): Promise<Trial | undefined>;
  isOver(): boolean;
}

/** Only the delays that have acted before the failure, and only as often as they have. */
const madeIn = ({made}: Trial): Delay[] => made.map(({delay, timesUs}) => ({...delay, times: timesUs.length}));

/** Whole milliseconds read better. */
const rounded = (us: number): number => (us >= 3_000 ? Math.round(us / 1_000) * 1_000 : Math.round(us / 100) * 100);

class Shrinker {
  best: Failing;
  private readonly shrinking: Shrinking;

  constructor(first: Failing, shrinking: Shrinking) {
    this.best = first;
    this.shrinking = shrinking;
  }

  async shrink(): Promise<void> {
    await this.accepts({delays: madeIn(this.best.trial)});
    if (await this.accepts(NOTHING_SLOW)) return;
    for (const key of ['syncUs', 'socketUs'] as const) if (this.best.slowness[key] > 0) await this.accepts({[key]: 0});
    await this.removeDelays();
    for (const key of ['syncUs', 'socketUs'] as const) {
      if (this.best.slowness[key] > 0 && !(await this.accepts({[key]: 0})))
        await this.shorten(this.best.slowness[key], (us) => ({[key]: us}));
    }
    for (const {place} of this.best.slowness.delays) await this.simplify(place);
  }

  private async removeDelays(): Promise<void> {
    const delaysOf = (): readonly Delay[] => this.best.slowness.delays;
    for (const part of partsByHalves(() => delaysOf().length, {isOver: this.shrinking.isOver})) {
      const otherSeeds = delaysOf().length <= OTHER_SEEDS.delaysMax ? OTHER_SEEDS.count : 0;
      await this.accepts({delays: withoutPart(delaysOf(), part)}, otherSeeds);
    }
  }

  private async simplify(place: string): Promise<void> {
    const present = (): Delay | undefined => this.best.slowness.delays.find((one) => one.place === place);
    const changed = (change: Partial<Delay>): Partial<Slowness> => ({
      delays: this.best.slowness.delays.map((one) => (one.place === place ? {...one, ...change} : one)),
    });
    // Which of the goroutines in a row must be late?
    for (let delay = present(); delay !== undefined && delay.times > 1; delay = present()) {
      const times = delay.times >> 1;
      const later = {hit: delay.hit + delay.times - times, times};
      if (!((await this.accepts(changed({times}))) || (await this.accepts(changed(later))))) break;
    }
    const {us = 0, fromUs = 0} = present() ?? {};
    // A count from the start means the same in another build, and a time does not.
    if (fromUs > 0) await this.accepts(changed({fromUs: 0, hit: 1}));
    await this.shorten(us, (shorter) => changed({us: shorter}));
  }

  private async shorten(fromUs: number, changed: (us: number) => Partial<Slowness>): Promise<void> {
    if (fromUs <= DELAY_US_MIN || (await this.accepts(changed(DELAY_US_MIN)))) return;
    for (let [passesUs, failsUs] = [DELAY_US_MIN, fromUs]; failsUs > passesUs * PRECISION;) {
      const us = rounded(Math.sqrt(passesUs * failsUs));
      if (us <= passesUs || us >= failsUs) return;
      if (await this.accepts(changed(us))) failsUs = us;
      else passesUs = us;
    }
  }

  private async accepts(change: Partial<Slowness>, otherSeeds = 0): Promise<boolean> {
    const {best, shrinking} = this;
    const slowness = {...best.slowness, ...change};
    for (let seed = best.seed; seed <= best.seed + otherSeeds && !shrinking.isOver(); seed++) {
      const trial = await shrinking.run(slowness, seed);
      if (trial?.result.kind !== 'failed' || kindOf(trial.result.failure) !== kindOf(best.failure)) continue;
      this.best = {slowness, seed, trial, failure: trial.result.failure};
      return true;
    }
    return false;
  }
}

export async function shrinkDelays(first: Failing, shrinking: Shrinking): Promise<Failing> {
  const shrinker = new Shrinker(first, shrinking);
  await shrinker.shrink();
  return shrinker.best;
}
